/** Each region's current state, from its latest vote on each monitor. */
import type { Verdict } from '@trustmonitor/protocol';

export interface Seen {
  readonly state: Verdict;
  /** Ms since 1970. */
  readonly atMs: number;
}

/** By region, then by monitor. */
export type Votes = ReadonlyMap<string, ReadonlyMap<string, Seen>>;

export type Cast = readonly [region: string, monitor: string, seen: Seen];

/** Returns the same object if nothing changes; older votes are ignored. Each region's thousands are copied once. */
export function withVotes(votes: Votes, cast: readonly Cast[]): Votes {
  const changed = new Map<string, Map<string, Seen>>();
  for (const [region, monitor, seen] of cast) {
    const known = (changed.get(region) ?? votes.get(region))?.get(monitor);
    if (known !== undefined && known.atMs >= seen.atMs) continue;
    changed.set(region, (changed.get(region) ?? new Map(votes.get(region))).set(monitor, seen));
  }
  return changed.size === 0 ? votes : new Map([...votes, ...changed]);
}

export interface RegionState {
  /** `pending`: it has not voted yet. */
  readonly tone: Verdict | 'pending';
  /** The monitors that it sees as up, out of those it has voted on. */
  readonly up: number;
  readonly voted: number;
  /** The time of its last vote, or null. */
  readonly lastMs: number | null;
}

/** `monitors`: the ids to include; null for all. */
export function stateOfRegion(
  votes: Votes,
  region: string,
  monitors: ReadonlySet<string> | null,
): RegionState {
  const seen = [...(votes.get(region) ?? [])].flatMap(([id, one]) =>
    (monitors?.has(id) ?? true) ? [one] : [],
  );
  const count = (...states: Verdict[]) => seen.filter(({ state }) => states.includes(state)).length;
  const up = count('up', 'degraded');
  const lastMs =
    seen.length === 0 ? null : seen.reduce((last, { atMs }) => Math.max(last, atMs), 0);
  return { tone: toneOf(seen.length, count), up, voted: seen.length, lastMs };
}

function toneOf(voted: number, count: (...states: Verdict[]) => number): RegionState['tone'] {
  const known = voted - count('unknown');
  if (voted === 0) return 'pending';
  if (known === 0) return 'unknown';
  if (count('down') === known) return 'down';
  if (count('down', 'partial') > 0) return 'partial';
  return count('degraded') > 0 ? 'degraded' : 'up';
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

const DIRECTIONS = 8;
const MAX_STEPS = 6;

/** Moves overlapping points apart and leaves the others in place. In pixels. */
export function spread(points: readonly Point[], apart: number): Point[] {
  const placed: Point[] = [];
  for (const point of points) {
    const free = placesAround(point, apart).find((place) =>
      placed.every((other) => Math.hypot(other.x - place.x, other.y - place.y) >= apart - 0.01),
    );
    placed.push(free ?? point);
  }
  return placed;
}

function placesAround({ x, y }: Point, apart: number): Point[] {
  const around = [{ x, y }];
  for (let step = 1; step <= MAX_STEPS; step++) {
    for (let i = 0; i < DIRECTIONS; i++) {
      const angle = (i * 2 * Math.PI) / DIRECTIONS;
      const far = step * apart;
      around.push({ x: x + far * Math.cos(angle), y: y + far * Math.sin(angle) });
    }
  }
  return around;
}
