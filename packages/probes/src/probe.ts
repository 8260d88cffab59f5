/** The probe function type, with its input and output. */
import type {
  Assertion,
  Bounds,
  Capture,
  CheckDefinition,
  Failure,
  Finding,
  HttpProxy,
  Judged,
  Measurement,
  Observation,
  Phases,
  ProbedValue,
  Secrets,
  Step,
  Vote,
  Warning,
} from '@trustmonitor/protocol';
import type { Browsers } from './browser/pool.ts';
import type { AddressBook } from './address-book.ts';
import type { Guard } from './guard.ts';
import type { PluginHost } from './plugins/host.ts';

/**
 * Returns the most milliseconds that this process can have added to an attempt since the last call. A handshake or a
 * lookup has round trips that the attempt does not see.
 */
export type DelayMeter = (isHandshake: boolean) => number;

export interface ProbeContext extends Judged {
  /**
   * By `performance.now()`. If this leaves less than the check's full timeout, timing out is an
   * abstention (`job_late`).
   */
  readonly deadlineAt: number;
  /** Start of the timeout, if part of the attempt ran earlier. */
  readonly beganAt?: number;
  /** Aborted when the agent stops: the attempt ends at once, as an abstention. */
  readonly signal: AbortSignal;
  /** Without a meter, an attempt notices only long stalls of this process. */
  readonly startMeter?: () => DelayMeter;
  /** Decides which addresses this agent may connect to. */
  readonly guard: Guard;
  readonly resolver?: ResolverSettings;
  readonly resolverWatch?: ResolverWatch;
  readonly helloWatch?: HelloWatch;
  /** Set if addresses are checked separately. */
  readonly pins?: Pins;
  /** Without it, every check prefers the first address in the DNS answer. */
  readonly turns?: AddressTurns | undefined;
  /** Set while a check runs with `turns`. */
  readonly choice?: AddressChoice;
  /** W3C trace context, sent if the check enables it. */
  readonly traceparent?: string;
  /** Sent to targets, whose owners can identify the region by it. */
  readonly userAgent?: string;
  /** The programs that `type: plugin` may run; none without them. */
  readonly pluginHost?: PluginHost;
  /** The sockets of Docker or Podman that `type: docker` may use; none without them. */
  readonly containerSockets?: readonly string[];
  /** For `type: browser`; none without them. */
  readonly browsers?: Browsers;
  /** Values for the definition's `secretRef`s. They never appear in an attempt. */
  readonly secrets?: Secrets;
  /** The monitor's `warn` lines. Each that fails is a warning of an attempt that is up. */
  readonly warn?: readonly Assertion[];
  /** What to read from the response. It never changes the outcome. */
  readonly values?: readonly ProbedValue[] | undefined;
  /** Whether to list what else could be read. */
  readonly listsFields?: boolean | undefined;
  /** Set for the steps of a journey, whose waiting would count as its latency. */
  readonly isStep?: true;
  /** Called before a request goes out that must not be repeated, such as an order. */
  readonly forbidRetry?: () => void;
  /** Random values by step and name. Retries keep them, so that an idempotency key holds. */
  readonly drawn?: Map<string, string | number>;
  /** Whether a failed attempt collects `clues` about the cause from the response. */
  readonly investigate?: boolean;
}

/** The one address that an attempt uses for each host. */
export interface Pins {
  /** Tells this attempt from those at the other addresses, in every round. */
  readonly key: string;
  find(host: string): string | undefined;
  /** Call before each request, since a redirect may lead to a host without a pin. Throws as a lookup does. */
  choose(host: string): Promise<void>;
}

/** What a check needs to take the addresses of a name in turn. */
export interface AddressTurns {
  /** The same for all checks of a monitor. */
  readonly book: AddressBook;
  /** No verdict waits for the check, so it may be the trial of another address. */
  readonly isRoutine: boolean;
  /** A 503 may be the answer to our own requests. */
  readonly isCrowded: boolean;
  /** Whether others answer this agent in the family of an address that has not. Never rejects. */
  isWayOpen(address: string, failure: Failure, beganAt: number): Promise<boolean>;
}

/** Chooses among the addresses of a host, and follows which of them an attempt uses. */
export interface AddressChoice {
  order(host: string, addresses: readonly string[]): readonly string[];
  tries(address: string): void;
}

/** Applies the retry policy. The last attempt is final. */
export type RunOne = (check: CheckDefinition, context: ProbeContext) => Promise<Attempt[]>;

export interface ResolverSettings {
  /** Name servers, `address` or `address:port`. Default: the system's. */
  readonly servers?: readonly string[];
  /** The system's by default; null for none. */
  readonly hostsFile?: string | null;
  /** Port of authoritative name servers; 53 except in tests. */
  readonly authorityPort?: number;
}

/** `absent`: the name does not exist, or has no such record. `silent`: no name server responded. */
export type LookupOutcome = 'found' | 'absent' | 'refused' | 'silent' | 'error';

/** Follows what the agent's own resolver answers to checks. */
export interface ResolverWatch {
  /** While it is, each name is asked for once, so that its fault does not multiply the queries. */
  readonly isFailing: boolean;
  /** `type` is that of an address that was found. */
  note(name: string, outcome: LookupOutcome, beganAt: number, type: 'A' | 'AAAA' | null): void;
}

/** A server that was sent a TLS hello. */
export interface TlsServer {
  /** Its address, or behind a proxy its name. */
  readonly host: string;
  readonly port: number;
  /** The name to send (SNI). */
  readonly name: string;
  readonly via?: { readonly proxy: HttpProxy; readonly secrets: Secrets };
}

/** Knows whether the agent's own network lets the large hello of browsers through. */
export interface HelloWatch {
  /** While it does not, checks send the plain one. */
  isBlocked(server: TlsServer): boolean;
  notePass(server: TlsServer, beganAt: number): void;
  /** Call when only the plain hello passes. True if that is the agent's fault. Never rejects. */
  judge(server: TlsServer, beganAt: number, withinMs: number): Promise<boolean>;
}

/** A monitor's values. They are private, so the caller decides which result has them. */
export interface ReadValues {
  readonly measurements: readonly Measurement[];
  readonly findings: readonly Finding[];
}

/** What one attempt saw. `outcome` is a vote only when the attempt is the job's last. */
export interface Attempt {
  readonly startedAtMs: number;
  readonly durationMs: number;
  readonly phases: Phases;
  /** The least and the most that the target took. Absent if there is no doubt. */
  readonly bounds?: Bounds;
  /** The same for each of `steps`. */
  readonly stepBounds?: readonly Bounds[];
  /** `abstain` when the failure is not the target's or its resolver's. */
  readonly outcome: Vote;
  readonly failure: Failure | null;
  /** As far as the attempt got; null when it did not even get an address. */
  readonly response: Observation | null;
  /** In the order in which they were seen, each once. */
  readonly warnings: readonly Warning[];
  /** The check's timeout, or less if the deadline was nearer. */
  readonly timeoutMs: number;
  /** Of the last TLS handshake, unless the agent's network has decided it. */
  readonly keyExchange?: string | undefined;
  readonly steps?: readonly Step[];
  readonly findings?: readonly Finding[];
  readonly measurements?: readonly Measurement[];
  /** Present if values were asked for, and there was a response. */
  readonly values?: ReadValues;
  /**
   * Clues about the cause from a failed response. They quote the body; the caller decides what may be
   * published.
   */
  readonly clues?: readonly Finding[];
  /** What a browser saw of a failure. The findings hold only its digests. */
  readonly capture?: Pick<Capture, 'screenshot' | 'log'>;
}

/**
 * Probes once, over a fresh connection. Never throws: whatever the target does is a failure of the
 * attempt, and a bug is the failure `internal_error`, which abstains.
 */
export type Probe<C extends CheckDefinition> = (
  check: C,
  context: ProbeContext,
) => Promise<Attempt>;
