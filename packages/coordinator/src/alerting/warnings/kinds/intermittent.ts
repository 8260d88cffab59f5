/** Many requests fail, although the monitor is not down. The engine runs the test, because it schedules the rounds. */
import type { Result } from '@trustmonitor/protocol';
import { reasonIn } from '../../../messages/reason.ts';
import { findFailingAddresses } from '../../../messages/sightings.ts';
import { warningKind, type SeenRound, type WarningDetails } from '../kind.ts';
import { describeFailingAddresses, isLasting } from './address-words.ts';

/** The requests since the first failure. */
interface Requests {
  readonly all: number;
  readonly failed: number;
  readonly regions: readonly string[];
  readonly lastReason: string;
  /** They are those since an incident, and few have failed. */
  readonly isAftermath?: true;
  /** Of the last failure, or the last round of that incident. */
  readonly failedAtMs?: number;
}

const NO_REQUESTS: Requests = { all: 0, failed: 0, regions: [], lastReason: '' };

/**
 * The engine takes many rounds to forget the failures at the edges of an incident. Their warning is held for ten minutes
 * after it, and would then read as a relapse. So it ends after a shorter time without a failure, unless many have followed.
 */
const AFTERMATH = { quietMs: 300_000, opensAtFailures: 3, endsAtFailures: 10 };

export const INTERMITTENT = warningKind<Requests>({
  name: 'intermittent',
  stored: (memory) => (memory?.isAftermath ? { ...NO_REQUESTS, isAftermath: true } : undefined),
  judge: (seen, before = NO_REQUESTS) => {
    const { state, round, open } = seen;
    if (state.intermittent === undefined) return { problems: [] };
    // The requests of an outage would distort the share.
    if (state.incident !== null)
      return { memory: { ...NO_REQUESTS, isAftermath: true, failedAtMs: round.closedAt } };
    const memory = added(before, seen);
    if (!state.intermittent.on) return { memory, problems: [] };
    if (memory.isAftermath && !hasOutlasted(memory, seen))
      return { memory, problems: [], resolution: 'its failures ended with its incident' };
    // After a restart or an incident, the stored words say more than the few requests since.
    if (open.length > 0 && memory.failed < 4) return { memory };
    return { memory, problems: [describe(memory, seen)] };
  },
});

function hasOutlasted({ failed, failedAtMs = 0 }: Requests, { round, open }: SeenRound): boolean {
  const isQuiet = round.closedAt - failedAtMs >= AFTERMATH.quietMs;
  return !isQuiet && (open.length > 0 || failed >= AFTERMATH.opensAtFailures);
}

function describe(requests: Requests, { monitor, tallies }: SeenRound): WarningDetails {
  const { all, failed, regions, lastReason } = requests;
  const addresses = findFailingAddresses(tallies);
  if (addresses !== undefined && isLasting(addresses))
    return { ...describeFailingAddresses(monitor.name, addresses), regions };
  return {
    summary: `${monitor.name} fails intermittently`,
    reason:
      failed === 0
        ? 'Requests fail and succeed by turns'
        : `${failed} of the last ${all} requests failed, the latest with: ${lastReason}`,
    advice: 'Look for one failing replica, exhausted connections or a process that restarts.',
    regions,
    // The figures are written again whenever the requests have grown by a fifth.
    wording: String(Math.floor(4 * Math.log2(all))),
  };
}

function added(before: Requests, { results, round }: SeenRound): Requests {
  // Results after an agent's vote are clues, not requests of the check.
  const isRequest = ({ agent, attempt }: Result): boolean =>
    results.some((vote) => vote.final && vote.agent === agent && vote.attempt >= attempt);
  const measured = results.filter((result) => result.outcome !== 'abstain' && isRequest(result));
  const failed = measured.filter(({ outcome }) => outcome === 'down');
  const last = failed.at(-1);
  return {
    all: before.all + measured.length,
    failed: before.failed + failed.length,
    regions: [...new Set([...before.regions, ...failed.map(({ region }) => region)])].toSorted(),
    lastReason: (last && reasonIn(last)) ?? before.lastReason,
    failedAtMs: last === undefined ? (before.failedAtMs ?? round.closedAt) : round.closedAt,
    ...(before.isAftermath && before.failed < AFTERMATH.endsAtFailures && { isAftermath: true }),
  };
}
