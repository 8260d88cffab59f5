/** Sends the coordinator keepalives, which also measure its clock. */
import { requestBeat, ServerSearch, type Bus } from '@trustmonitor/bus';
import {
  MAX_BEAT_PLUGINS,
  AGENT_ABILITIES,
  formatTimestamp,
  parseTimestamp,
  type Keepalive,
  type CheckType,
  type OverdueProbe,
  type ServerMove,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { publicAddresses } from './vitals/addresses.ts';
import type { AgentConfig } from './config.ts';
import type { DiagnosticsReporter } from './diagnostics/reporter.ts';
import type { Unrecorded } from './report/unrecorded.ts';
import type { Drained } from './jobs/drained.ts';
import type { LastResort } from './last-resort/last-resort.ts';
import type { Credential } from './membership/credential.ts';
import type { ProbeGuard } from './membership/probe-guard.ts';
import { AGENT_VERSION } from './version.ts';
import type { NetworkClock } from './vitals/clock.ts';
import type { OwnClock } from './vitals/own-clock.ts';
import type { Repeats } from './jobs/repeats.ts';

export interface KeepaliveOptions {
  readonly bus: Bus;
  readonly config: Pick<AgentConfig, 'network' | 'agent' | 'region'>;
  readonly intervalMs: number;
  readonly clock: NetworkClock;
  readonly ownClock: Pick<OwnClock, 'now' | 'stepMs' | 'compare'>;
  readonly state: () => Pick<Keepalive, 'queued' | 'spooledBatches' | 'loopDelayUs' | 'shortages'>;
  readonly diagnostics: DiagnosticsReporter;
  /** Check types that cannot run here. */
  readonly unsupported: readonly CheckType[];
  /** Names of the programs that checks of type `plugin` can run here. */
  readonly plugins: readonly string[];
  /** Why browser checks cannot run here; null if they can. */
  readonly noBrowser: string | null;
  readonly credential: Pick<Credential, 'claims' | 'take' | 'noteAnswered'>;
  readonly drained: Pick<Drained, 'now' | 'update'>;
  readonly guard: Pick<ProbeGuard, 'follow'>;
  readonly lastResort: Pick<LastResort, 'report' | 'noteAnswer'>;
  readonly repeats: Pick<Repeats, 'report' | 'noteAnswer' | 'noteSilence'>;
  /** Called when a coordinator answers after none did. */
  readonly onCoordinatorBack: () => void;
  readonly onMove?: (move: ServerMove) => void;
  readonly log: Logger;
}

export interface Keepalives {
  /** By this time, coordinators tell this process from the agent's others. */
  readonly startedAt: string;
  /** Resolves when the first keepalive is answered or times out. */
  readonly first: Promise<void>;
  /** Sends an extra keepalive that names monitors whose definitions are missing. */
  readonly requestChecks: (monitors: readonly string[]) => void;
  /** Sends an extra keepalive that names probes without a result. */
  readonly reportOverdue: (probes: readonly OverdueProbe[]) => void;
  /** Sends an extra keepalive with votes that are not stored. */
  readonly sendVotes: (votes: Unrecorded) => void;
  readonly sendKeepalive: () => void;
  stop(): void;
}

const TIMEOUT_MS = 1_500;
/** Longer than coordinators wait before they leave a broker, so that the two do not pass each other. */
const LEAVE_BROKER_AFTER_MS = 20_000;
/** A line is logged whenever the skew crosses this limit. */
const SKEW_LIMIT_MS = 1_000;

export function startKeepalives(options: KeepaliveOptions): Keepalives {
  const startedAt = formatTimestamp(options.ownClock.now());
  const report = reporter(options);

  async function beat(): Promise<void> {
    const sentAt = performance.now();
    try {
      const request = { ...compose(options, startedAt), ...options.diagnostics.take() };
      const reply = await requestBeat(options.bus, request, TIMEOUT_MS);
      const receivedAt = performance.now();
      const { coordinator } = reply;
      options.clock.measured(sentAt, receivedAt, parseTimestamp(reply.receivedAt), coordinator);
      report(true);
      void options.ownClock.compare(parseTimestamp(reply.receivedAt));
      options.repeats.noteAnswer(request.repeats, reply);
      options.credential.noteAnswered();
      options.lastResort.noteAnswer(reply.receivedAt, reply.lastResort);
      options.drained.update(reply.drained);
      if (reply.move !== undefined) options.onMove?.(reply.move);
      if (reply.credential !== undefined) await options.credential.take(reply.credential);
      const followed = options.guard.follow(reply.private === true);
      // Only a private region's first checks depend on it.
      if (reply.private === true) await followed;
    } catch {
      // No coordinator, no broker, or a malformed reply.
      report(false);
      options.repeats.noteSilence();
      options.diagnostics.repeat();
    }
  }

  const requestChecks = (monitors: readonly string[]) =>
    sendExtra({ missingChecks: [...monitors] });
  const sendVotes = (votes: Unrecorded) => sendExtra(votes);

  function sendExtra(extra: Pick<Keepalive, 'missingChecks' | 'overdue'> | Unrecorded): void {
    const request = { ...compose(options, startedAt), ...extra };
    // If it is lost, the rounds ask other regions.
    requestBeat(options.bus, request, TIMEOUT_MS).catch(() => undefined);
  }

  const first = beat();
  const timer = setInterval(() => void beat(), options.intervalMs);
  return {
    startedAt,
    first,
    requestChecks,
    reportOverdue: (probes) => sendExtra({ overdue: [...probes] }),
    sendVotes,
    sendKeepalive: () => void beat(),
    stop: () => clearInterval(timer),
  };
}

function compose(options: KeepaliveOptions, startedAt: string): Keepalive {
  const { network, agent, region } = options.config;
  const { claims } = options.credential;
  const { stepMs } = options.ownClock;
  return {
    v: 1,
    network,
    agent,
    region,
    version: AGENT_VERSION,
    sentAt: formatTimestamp(Date.now()),
    startedAt,
    skewMs: options.clock.skewMs(),
    ...(stepMs === 0 ? {} : { stepMs }),
    ...options.state(),
    drained: options.drained.now,
    lastResort: options.lastResort.report,
    repeats: options.repeats.report(),
    directJobs: true,
    shortJobs: true,
    unrecorded: [],
    laterChecks: [...AGENT_ABILITIES],
    ...(options.unsupported.length === 0 ? {} : { unsupported: [...options.unsupported] }),
    plugins: [...options.plugins].slice(0, MAX_BEAT_PLUGINS),
    noBrowser: options.noBrowser,
    addresses: publicAddresses(options.bus.address),
    ...(claims === undefined ? {} : { credential: claims }),
  };
}

/** Logs changes of reachability and skew, calls `onCoordinatorBack`, and leaves a broker over which none answers. */
function reporter({ bus, clock, onCoordinatorBack, log }: KeepaliveOptions) {
  const search = new ServerSearch(bus, LEAVE_BROKER_AFTER_MS);
  let wasAnswered: boolean | null = null;
  let skewed = false;
  return (answered: boolean): void => {
    if (answered !== wasAnswered) {
      if (answered) log.info('the coordinator answers');
      else log.warn('no coordinator answers keepalives');
      if (answered && wasAnswered === false) onCoordinatorBack();
      wasAnswered = answered;
    }
    if (search.note(answered)) log.warn({ server: bus.server }, 'trying another broker');
    const skewMs = clock.skewMs() ?? 0;
    if (Math.abs(skewMs) > SKEW_LIMIT_MS !== skewed) {
      skewed = !skewed;
      if (skewed) log.warn({ skewMs }, 'this clock is off; deadlines are corrected for it');
      else log.info({ skewMs }, 'this clock agrees with the coordinator');
    }
  };
}
