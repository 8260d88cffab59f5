/** The one function type of this package, and what goes into it and comes out. */
import type {
  CheckDefinition,
  Failure,
  Finding,
  Measurement,
  Observation,
  Phases,
  Secrets,
  Step,
  Vote,
  Warning,
} from '@trustmonitor/protocol';
import type { Guard } from './guard.ts';
import type { PluginHost } from './plugins/host.ts';

export interface ProbeContext {
  /**
   * `performance.now()` milliseconds: when an answer is of no more use. An attempt that it leaves less
   * than the check's whole timeout abstains where it gets no answer (`job_late`).
   */
  readonly deadlineAt: number;
  /** When the attempt began, where a part of it came before: its timeout runs from then. */
  readonly beganAt?: number;
  /** Aborted when the agent stops: the attempt ends at once, as an abstention. */
  readonly signal: AbortSignal;
  /** Decides which addresses this agent may touch. */
  readonly guard: Guard;
  readonly resolver?: ResolverSettings;
  /** The one address used for `host` in this attempt, if addresses are checked separately. */
  readonly pinned?: { readonly host: string; readonly address: string };
  /** W3C trace context to send along, where the check wants it. */
  readonly traceparent?: string;
  /** Sent to targets, whose owners can identify the region by it. */
  readonly userAgent?: string;
  /** The programs that `type: plugin` may run; none without them. */
  readonly pluginHost?: PluginHost;
  /** Values for the definition's `secretRef`s. They never appear in an attempt. */
  readonly secrets?: Secrets;
  /** Whether a failed attempt collects `clues` about the cause from the response. */
  readonly investigate?: boolean;
}

export interface ResolverSettings {
  /** Name servers, `address` or `address:port`; without them those of the system. */
  readonly servers?: readonly string[];
  /** Default `/etc/hosts`; null for none. */
  readonly hostsFile?: string | null;
  /** Where the name servers of zones listen; 53, but for those of tests. */
  readonly authorityPort?: number;
}

/** What one attempt saw. `outcome` is a vote only when the attempt is the job's last. */
export interface Attempt {
  readonly startedAtMs: number;
  readonly durationMs: number;
  readonly phases: Phases;
  /** `abstain` when the failure is not the target's or its resolver's. */
  readonly outcome: Vote;
  readonly failure: Failure | null;
  /** As far as the attempt got; null when it did not even get an address. */
  readonly response: Observation | null;
  /** In the order in which they were seen, each once. */
  readonly warnings: readonly Warning[];
  /** Time that the attempt was given: the check's timeout, or what the deadline left of it. */
  readonly timeoutMs: number;
  readonly steps?: readonly Step[];
  readonly findings?: readonly Finding[];
  readonly measurements?: readonly Measurement[];
  /**
   * Clues about the cause from a failed response. They quote the body; the caller decides what may be
   * published.
   */
  readonly clues?: readonly Finding[];
}

/**
 * Probes once, over a fresh connection. Never throws: whatever the target does is a failure of the
 * attempt, and a bug is the failure `internal_error`, which abstains.
 */
export type Probe<C extends CheckDefinition> = (
  check: C,
  context: ProbeContext,
) => Promise<Attempt>;
