/**
 * Time bars: one fixed grid of cells for all regions and the quorum, so that columns line up in time.
 * A cell without data stays empty and is never interpolated.
 */
import type {
  History,
  QuorumHistory,
  RegionHistory,
  RoundResource,
  Verdict,
  Vote,
} from '@trustmonitor/protocol';
import { isPreset, type Period, type Preset } from './period.ts';
import { duration, plural } from './words.ts';

interface Range {
  readonly step: History['step'];
  readonly stepMs: number;
  readonly cells: number;
}

export const RANGES = {
  '1h': { step: '1m', stepMs: 60_000, cells: 60 },
  '24h': { step: '1h', stepMs: 3_600_000, cells: 24 },
  '7d': { step: '6h', stepMs: 21_600_000, cells: 28 },
  '30d': { step: '1d', stepMs: 86_400_000, cells: 30 },
  '90d': { step: '1d', stepMs: 86_400_000, cells: 90 },
} as const satisfies Record<Preset, Range>;

export const STEP_MS: Readonly<Record<History['step'], number>> = {
  '1m': 60_000,
  '5m': 300_000,
  '15m': 900_000,
  '1h': 3_600_000,
  '6h': 21_600_000,
  '1d': 86_400_000,
};

export interface Grid extends Range {
  /** Start of the first cell, aligned to the step; ms since 1970. */
  readonly fromMs: number;
  /** End of the last cell, which contains `nowMs`. */
  readonly toMs: number;
}

/** The oldest part of a longer period gets no cells: the API gives no more buckets. */
const MAX_DAYS = 1_500;
const MAX_COARSE_CELLS = 90;
/** By default, the rollups of minutes are kept no longer. */
const MINUTES_KEPT_MS = 7 * STEP_MS['1d'];

export function gridOf(range: Period, nowMs: number): Grid {
  if (!isPreset(range)) {
    const steps = Object.keys(STEP_MS) as History['step'][];
    const leastMs = Math.max(
      (range.toMs - range.fromMs) / MAX_COARSE_CELLS,
      range.fromMs < nowMs - MINUTES_KEPT_MS ? STEP_MS['1h'] : 0,
    );
    const step = steps.find((one) => STEP_MS[one] >= leastMs) ?? '1d';
    const stepMs = STEP_MS[step];
    const toMs = Math.ceil(range.toMs / stepMs) * stepMs;
    const cells = Math.min(MAX_DAYS, Math.ceil((toMs - range.fromMs) / stepMs));
    return { step, stepMs, cells, fromMs: toMs - cells * stepMs, toMs };
  }
  const { stepMs, cells } = RANGES[range];
  const toMs = (Math.floor(nowMs / stepMs) + 1) * stepMs;
  return { ...RANGES[range], fromMs: toMs - cells * stepMs, toMs };
}

const MAX_CELLS = 120;

/** The part of `range` since `bornMs`, in the finest step whose cells can still be told apart. */
export function fittedGrid(range: Period, bornMs: number, nowMs: number): Grid {
  if (!isPreset(range)) return gridOf(range, nowMs);
  const spanMs = Math.min(RANGES[range].stepMs * RANGES[range].cells, Math.max(0, nowMs - bornMs));
  const steps = Object.keys(STEP_MS) as History['step'][];
  const step = steps.find((one) => spanMs / STEP_MS[one] <= MAX_CELLS) ?? '1d';
  const stepMs = STEP_MS[step];
  const toMs = (Math.floor(nowMs / stepMs) + 1) * stepMs;
  const most = (RANGES[range].stepMs * RANGES[range].cells) / stepMs;
  const cells = Math.max(1, Math.min(most, Math.ceil((toMs - bornMs) / stepMs)));
  return { step, stepMs, cells, fromMs: toMs - cells * stepMs, toMs };
}

export interface Cell {
  readonly atMs: number;
  /** Null: no data. */
  readonly state: Verdict | 'maintenance' | null;
  /** The tooltip text. */
  readonly words: string;
}

export interface Bars {
  readonly quorum: readonly Cell[];
  readonly regions: readonly { readonly region: string; readonly cells: readonly Cell[] }[];
  /** How much of the grid has a verdict, ms. */
  readonly measuredMs: number;
}

/** A vote received since the history was loaded. */
export interface LiveVote {
  readonly atMs: number;
  readonly region: string;
  readonly vote: Vote;
}

export type RecentRound = Pick<RoundResource, 'openedAt' | 'votes'>;

export const votesOf = (rounds: readonly RecentRound[]): LiveVote[] =>
  rounds.flatMap(({ openedAt, votes }) =>
    votes.map(({ region, vote }) => ({ atMs: Date.parse(openedAt), region, vote })),
  );

/** Later votes are not in its counts yet. */
export const countedToMs = ({ countedTo, to }: History): number => Date.parse(countedTo ?? to);

/** `asked`: regions that get a bar even without data. */
export function barsOf(
  history: History | null,
  grid: Grid,
  live: readonly LiveVote[] = [],
  asked: readonly string[] = [],
): Bars {
  const buckets = new Map((history?.buckets ?? []).map((one) => [Date.parse(one.at), one]));
  const starts = Array.from({ length: grid.cells }, (_, i) => grid.fromMs + i * grid.stepMs);
  const voted = [...(history?.regions ?? []), ...live.map(({ region }) => region)];
  const regions = [...new Set([...asked, ...voted])];
  const votes = live.filter(({ atMs }) => history === null || atMs >= countedToMs(history));
  return {
    quorum: starts.map((atMs) => quorumCell(atMs, buckets.get(atMs)?.quorum ?? null)),
    regions: regions.toSorted().map((region) => {
      const own = votes.filter((one) => one.region === region);
      const cells = starts.map((atMs) => {
        const recent = within(own, atMs, grid).map(({ vote }) => vote);
        return votesCell(atMs, recent, buckets.get(atMs)?.regions[region] ?? NO_VOTES);
      });
      return { region, cells };
    }),
    measuredMs: sum(starts.map((at) => buckets.get(at)?.quorum?.measuredMs ?? 0)),
  };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);

/** A cell shows its worst verdict, so a brief outage is not averaged away. */
const WORST_FIRST = ['down', 'partial', 'degraded', 'up', 'unknown'] as const;

const within = (all: readonly LiveVote[], startMs: number, { stepMs }: Grid): LiveVote[] =>
  all.filter(({ atMs }) => atMs >= startMs && atMs < startMs + stepMs);

export function quorumCell(
  atMs: number,
  quorum: Pick<QuorumHistory, 'timeMs' | 'excludedMs' | 'correctedMs'> | null,
): Cell {
  if (quorum === null) return { atMs, state: null, words: 'no data' };
  const { timeMs, excludedMs = 0, correctedMs = 0 } = quorum;
  const seen = WORST_FIRST.filter((verdict) => timeMs[verdict] > 0);
  const parts = seen.map((verdict) => `${verdict} ${duration(timeMs[verdict])}`);
  if (excludedMs > correctedMs) parts.push(`maintenance ${duration(excludedMs - correctedMs)}`);
  if (correctedMs > 0) parts.push(`corrected ${duration(correctedMs)}`);
  const [worst = null] = seen;
  const isPlanned = excludedMs > 0 && [null, 'up', 'unknown'].includes(worst);
  return { atMs, state: isPlanned ? 'maintenance' : worst, words: parts.join(', ') || 'no data' };
}

type VoteCounts = Pick<RegionHistory, 'up' | 'down' | 'abstain' | 'slow'>;

const NO_VOTES: VoteCounts = { up: 0, down: 0, abstain: 0, slow: 0 };

/** `votes` are added to those that are `rolledUp`. */
export function votesCell(atMs: number, votes: readonly Vote[], rolledUp = NO_VOTES) {
  const count = (vote: Vote) => rolledUp[vote] + votes.filter((one) => one === vote).length;
  const counts = { ...rolledUp, up: count('up'), down: count('down'), abstain: count('abstain') };
  return { atMs, state: stateOfVotes(counts), words: wordsOf(counts) };
}

export function stateOfVotes({ up, down, abstain, slow }: VoteCounts): Verdict | null {
  if (down > 0) return up > 0 ? 'partial' : 'down';
  if (up > 0) return slow > 0 ? 'degraded' : 'up';
  return abstain > 0 ? 'unknown' : null;
}

function wordsOf({ up, down, abstain, slow }: VoteCounts): string {
  const parts = [
    down > 0 ? `${down} down` : '',
    up > 0 ? `${up} up` : '',
    slow > 0 ? `${slow} slow` : '',
    abstain > 0 ? plural(abstain, 'abstention') : '',
  ].filter(Boolean);
  return parts.length === 0 ? 'no data' : parts.join(', ');
}

/** Worse is taller, so that no state relies on colour alone. */
export const BAR_HEIGHTS: Readonly<Record<NonNullable<Cell['state']> | 'none', number>> = {
  up: 0.76,
  degraded: 0.86,
  partial: 0.93,
  down: 1,
  maintenance: 0.56,
  unknown: 0.42,
  none: 0.26,
};

/** The bar's text for screen readers. */
export function spoken(cells: readonly Cell[]): string {
  const counts = new Map<string, number>();
  for (const { state } of cells) {
    const name = state ?? 'no data';
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].map(([name, count]) => `${name} in ${count}`).join(', ');
}

/** The values of all bars at one time. */
export interface Reading {
  /** The cell's index in each bar. */
  readonly index: number;
  readonly atMs: number;
  readonly lines: readonly (Pick<Cell, 'state' | 'words'> & { readonly name: string })[];
}

/** `atMs` is the start of a cell. Falls back to the latest cell if it is null or off the grid. */
export function readingOf({ quorum, regions }: Bars, atMs: number | null): Reading {
  const found = quorum.findIndex((cell) => cell.atMs === atMs);
  const index = found < 0 ? quorum.length - 1 : found;
  const lines = [{ region: 'quorum', cells: quorum }, ...regions].map(({ region, cells }) => {
    const { state = null, words = 'no data' } = cells[index] ?? {};
    return { name: region, state, words };
  });
  return { index, atMs: quorum[index]?.atMs ?? 0, lines };
}
