/** The monitor stays degraded: most regions need longer than `degradedAfter`, or a plugin warns. */
import {
  decodeType,
  formatDuration,
  warningsOf,
  wasAgentBusy,
  type Phases,
  type Result,
} from '@trustmonitor/protocol';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { lastingAcrossRestarts } from '../lasting.ts';

export const SLOW = lastingAcrossRestarts({
  name: 'slow',
  // The members of a degraded composite have warned already.
  appliesTo: ({ check }) => decodeType(check) !== 'composite',
  look: (seen) => {
    const { verdict } = seen.round;
    if (verdict === 'degraded') return [problemOf(seen)];
    if (verdict === 'up') return [];
    // An outage interrupts the three minutes, but does not show that the monitor is fast again.
    return seen.open.length === 0 && verdict === 'down' ? [] : undefined;
  },
});

function problemOf({ monitor, round, results }: SeenRound): WarningDetails {
  const regions = round.votes.filter(({ slow }) => slow).map(({ region }) => region);
  const slow = results.filter(({ final, region }) => final && regions.includes(region));
  const plugin = slow.flatMap(warningsOf).find(({ code }) => code === 'plugin_warning');
  if (plugin !== undefined) {
    return { summary: `${monitor.name} is degraded`, reason: plugin.detail, regions };
  }
  const limit = formatDuration(monitor.check.degradedAfterMs ?? 0);
  const times = slow.map(
    (one) => `${round.members.length === 1 ? '' : `${one.region} `}${describeTime(one)}`,
  );
  const reason = `Answers take longer than ${limit}: ${times.toSorted().join(', ')}${namePhase(slow)}`;
  return { summary: `${monitor.name} is slow`, reason, regions };
}

const PHASES: Readonly<Record<Exclude<keyof Phases, 'totalUs'>, string>> = {
  resolveUs: 'looking up the name',
  connectUs: 'connecting',
  tlsUs: 'the TLS handshake',
  processingUs: 'waiting for the answer',
  transferUs: 'the download',
};

/** Names the longest phase, unless more time lies outside all phases. */
function namePhase(slow: readonly Result[]): string {
  const meanUs = (phase: keyof Phases): number =>
    slow.reduce((sum, { phases }) => sum + (phases[phase] ?? 0), 0) / slow.length;
  const all = (Object.keys(PHASES) as (keyof typeof PHASES)[]).map((phase) => ({
    phase,
    us: meanUs(phase),
  }));
  const longest = all.reduce((most, one) => (one.us > most.us ? one : most));
  const outsideUs = all.reduce((rest, { us }) => rest - us, meanUs('totalUs'));
  if (!(longest.us > Math.max(0, outsideUs))) return '';
  const average = slow.length > 1 ? ' on average' : '';
  return `; ${PHASES[longest.phase]} takes ${Math.round(longest.us / 1_000)} ms${average}`;
}

const describeTime = (result: Result): string =>
  `${wasAgentBusy(result) ? 'at least ' : ''}${result.durationMs} ms`;
