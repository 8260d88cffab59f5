/** Answers the agents' keepalives, and passes on what they report. */
import { onBeat, type Bus } from '@trustmonitor/bus';
import {
  formatTimestamp,
  type BeatReply,
  type Keepalive,
  type LastResortOrders,
  type LastResortReport,
  type OverdueProbe,
  type ServerMove,
} from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import type { KeyRings } from '../keys/keyrings.ts';
import type { Credentials } from './credentials.ts';
import type { Revocations } from './revocations.ts';
import type { AgentRoster } from './roster.ts';

export interface KeepaliveDeps extends Pick<TaskDeps, 'clock' | 'log'> {
  readonly roster: Pick<AgentRoster, 'note' | 'isOutdated'>;
  readonly repeaters: { note(keepalive: Keepalive, nowMs: number): void };
  readonly revocations: Pick<Revocations, 'statusOf'>;
  readonly bus: Bus;
  /** Agents measure their clock skew against this coordinator. */
  readonly me: { readonly id: string };
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly credentials: Pick<Credentials, 'forKeepalive'> | null;
  readonly drains: { readonly agents: ReadonlySet<string> };
  /** Null unless the server has former names. */
  readonly move: ServerMove | null;
  /** Called with each keepalive of an enrolled agent, and the time when it came. */
  readonly onKeepalive: (keepalive: Keepalive, nowMs: number) => void;
  /** Called with each keepalive of an agent that was never in the key ring. */
  readonly onStranger: (keepalive: Keepalive) => void;
  /** Called when an enrolled agent lacks the definitions of these monitors. */
  readonly onMissingChecks: (agent: string, monitors: readonly string[]) => void;
  /** Called when an enrolled agent says that probes are overdue. */
  readonly onOverdue: (probes: readonly OverdueProbe[]) => void;
  /** Called with an enrolled agent's votes on jobs that are `unrecorded`. */
  readonly onUnrecordedVotes: (keepalive: Keepalive) => void;
  /** Returns an enrolled agent's new orders for the last-resort alert, if any. */
  readonly lastResortOrders: (
    agent: string,
    report: LastResortReport,
  ) => LastResortOrders | undefined;
}

/** Returns a function that stops answering. */
export function answerKeepalives(deps: KeepaliveDeps): () => void {
  const subscription = onBeat(
    deps.bus,
    (keepalive) => answer(keepalive, deps),
    (subject, error) => deps.log.warn({ subject, err: error }, 'malformed keepalive'),
  );
  return () => subscription.unsubscribe();
}

function answer(keepalive: Keepalive, deps: KeepaliveDeps): BeatReply {
  const { me, roster, revocations, drains, keyRings, move, clock, onStranger } = deps;
  const { agent } = keepalive;
  const nowMs = clock();
  const status = revocations.statusOf(keepalive);
  if (status !== 'revoked') roster.note(keepalive, nowMs);
  const isInRing = keyRings.ring.hasAgent(agent);
  const mayWork = status !== 'revoked' && isInRing && !roster.isOutdated(agent);
  // An agent names the failures of a gap only until it is answered, and after a start its status is still `unknown`.
  if (mayWork) deps.repeaters.note(keepalive, nowMs);
  // Unsigned results are sent once, and every status is `unknown` for a moment after a change of the key ring.
  if (status !== 'revoked' && isInRing && keepalive.unrecordedResults !== undefined)
    deps.onUnrecordedVotes(keepalive);
  if (status === 'unknown' && !isInRing) onStranger(keepalive);
  return {
    v: 1,
    receivedAt: formatTimestamp(nowMs),
    coordinator: me.id,
    ...(keepalive.repeats && { repeats: true }),
    // An agent that joined after a restored backup is not in the key ring, so its votes are refused.
    // Unless it is drained, it takes its region's jobs all the same.
    drained: !mayWork || drains.agents.has(agent),
    ...(status === 'enrolled' && answerEnrolled(keepalive, nowMs, deps)),
    ...(keyRings.ring.isPrivate(keepalive.region) && { private: true }),
    ...(move && { move }),
  };
}

function answerEnrolled(
  keepalive: Keepalive,
  nowMs: number,
  deps: KeepaliveDeps,
): Pick<BeatReply, 'credential' | 'lastResort'> {
  const { credentials, onKeepalive, onMissingChecks, lastResortOrders } = deps;
  const { agent, missingChecks, lastResort: report } = keepalive;
  onKeepalive(keepalive, nowMs);
  if (missingChecks !== undefined) onMissingChecks(agent, missingChecks);
  if (keepalive.overdue !== undefined) deps.onOverdue(keepalive.overdue);
  const credential = credentials?.forKeepalive(keepalive);
  const lastResort = report && lastResortOrders(agent, report);
  return { ...(lastResort && { lastResort }), ...(credential !== undefined && { credential }) };
}
