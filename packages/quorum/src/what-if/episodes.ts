/** Puts real and replayed incidents side by side, and says where the replay can be trusted. */
import type { EditReplay, IncidentTimes, PresentReplay, ReplayedIncident } from './replay-past.ts';

/** Incidents that overlap in time, in reality or in any replay. */
export interface Episode<Real extends IncidentTimes> extends EditReplay {
  readonly from: number;
  /** Infinity if one of its incidents is open at the end. */
  readonly until: number;
  readonly real: readonly Real[];
  /** The present settings open and resolve the real incidents, and no others. */
  readonly isReproduced: boolean;
}

/** Covers the pacing of rounds, held votes, and the extra round of the fleet's brake, none of which is stored. */
const SAME_TIME_MS = 3_000;

/** Oldest first. */
export function listEpisodes<Real extends IncidentTimes>(
  real: readonly Real[],
  { incidents: present }: PresentReplay,
  { best, worst }: EditReplay,
): Episode<Real>[] {
  const spans: { from: number; until: number }[] = [];
  const all = [...real, ...present, ...best, ...worst].toSorted((a, b) => a.failedAt - b.failedAt);
  for (const { failedAt, resolvedAt } of all) {
    const [last, until] = [spans.at(-1), resolvedAt ?? Infinity];
    if (last === undefined || failedAt > last.until) spans.push({ from: failedAt, until });
    else last.until = Math.max(last.until, until);
  }
  return spans.map(({ from, until }) => {
    const within = <T extends IncidentTimes>(some: readonly T[]): T[] =>
      some.filter(({ failedAt }) => from <= failedAt && failedAt <= until);
    const isReproduced = areSame(within(real), within(present));
    return {
      from,
      until,
      real: within(real),
      isReproduced,
      best: within(best),
      worst: within(worst),
    };
  });
}

function areSame(real: readonly IncidentTimes[], replayed: readonly ReplayedIncident[]): boolean {
  const isSame = (
    { openedAt, resolvedAt }: IncidentTimes,
    other: ReplayedIncident | undefined,
  ): boolean => {
    if (other === undefined) return false;
    // When a target hangs, earlier days decide how soon the other regions are asked: see `late-answers.ts`.
    const [first] = other.steps[0]?.rounds ?? [];
    const hungMs = first === undefined ? 0 : first.closedAt - first.openedAt;
    if (Math.abs(openedAt - other.openedAt) > SAME_TIME_MS + hungMs) return false;
    if (resolvedAt === null || other.resolvedAt === null) return resolvedAt === other.resolvedAt;
    return Math.abs(resolvedAt - other.resolvedAt) <= SAME_TIME_MS;
  };
  return real.length === replayed.length && real.every((one, i) => isSame(one, replayed[i]));
}
