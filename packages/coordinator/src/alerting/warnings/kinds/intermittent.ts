/** Many requests fail, although the monitor is not down. The engine runs the test, because it schedules the rounds. */
import type { Result } from '@trustmonitor/protocol';
import { reasonIn } from '../../../messages/reason.ts';
import { warningKind } from '../kind.ts';

/** The requests since the first failure. */
interface Requests {
  readonly all: number;
  readonly failed: number;
  readonly regions: readonly string[];
  readonly lastReason: string;
}

const NO_REQUESTS: Requests = { all: 0, failed: 0, regions: [], lastReason: '' };

export const INTERMITTENT = warningKind<Requests>({
  name: 'intermittent',
  judge: ({ monitor, state, results, open }, before = NO_REQUESTS) => {
    if (state.intermittent === undefined) return { problems: [] };
    // The requests of an outage would distort the share.
    if (state.incident !== null && !state.intermittent.on) return { problems: [] };
    const memory = added(before, results);
    if (!state.intermittent.on) return { memory, problems: [] };
    const { all, failed, regions, lastReason } = memory;
    // After a restart, the stored words say more than the few requests since.
    if (open.length > 0 && failed < 4) return { memory };
    const summary = `${monitor.name} fails intermittently`;
    const latest =
      failed === 0
        ? ''
        : `${failed} of the last ${all} requests failed, the latest with: ${lastReason}`;
    const reason = latest || 'Requests fail and succeed by turns';
    const advice =
      'Look for one failing replica, exhausted connections or a process that restarts.';
    return { memory, problems: [{ summary, reason, advice, regions }] };
  },
});

function added(before: Requests, results: readonly Result[]): Requests {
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
  };
}
