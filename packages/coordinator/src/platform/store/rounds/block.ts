/**
 * Packs one monitor's rounds and results for one hour into a few kB.
 *
 *     rounds   one JSON text each: the id's random part, time deltas, verdict, votes
 *     results  one JSON text each with arrival details, plus the signed text
 *
 * Texts are arranged by `columns.ts`, then compressed with brotli, which every supported Node.js
 * has. Steady rounds differ only in their ids, their times and the target's response.
 *
 * Each of the two is a frame (`frame.ts`) with the bits of its coded columns.
 */
import { formatTimestamp, uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { StoredRound, UnpackedResult } from './stored-round.ts';
import type { BitWriter } from '../blocks/bits.ts';
import { fromColumns, toColumns, type Shorthand } from '../blocks/columns.ts';
import { packColumns, unpackColumns } from '../blocks/frame.ts';

export interface PackedResult extends Omit<UnpackedResult, 'batch'> {
  /** The batch's log index, or its hex digest if there is no log. */
  readonly batch: number | string;
}

export interface PackedHour {
  readonly rounds: Buffer;
  readonly results: Buffer;
}

/** A separator that cannot occur in JSON text. */
const BETWEEN = '\u0001';
const HOUR_MS = 3_600_000;

/** `rounds` must be sorted by id, and `results` must follow the same order. */
export async function packHour(
  rounds: readonly StoredRound[],
  results: readonly PackedResult[],
): Promise<PackedHour> {
  const [packedRounds, packedResults] = await Promise.all([
    packColumns((bits) => toColumns(roundTexts(rounds), [], bits)),
    packColumns((bits) => resultsText(rounds, results, bits)),
  ]);
  return { rounds: packedRounds, results: packedResults };
}

interface RoundText extends Omit<StoredRound, 'id' | 'monitor' | 'openedAtMs' | 'closedAtMs'> {
  /** Milliseconds since the previous round, or since the epoch for the first. */
  readonly after: number;
  /** The part of the id after its timestamp. */
  readonly rest: string;
  /** Milliseconds from the id's time, and from the opening. */
  readonly opened: number;
  readonly closed: number;
}

function roundTexts(rounds: readonly StoredRound[]): string[] {
  let before = 0;
  return rounds.map((round) => {
    const { id, openedAtMs, closedAtMs, revision, verdict, required, members, votes } = round;
    const bornAt = uuid7Time(id);
    const text: RoundText = {
      after: bornAt - before,
      rest: id.slice(14).replaceAll('-', ''),
      opened: openedAtMs - bornAt,
      closed: closedAtMs - openedAtMs,
      revision,
      verdict,
      required,
      members,
      votes,
    };
    before = bornAt;
    return JSON.stringify(text);
  });
}

export async function unpackRounds(monitor: string, packed: Buffer): Promise<StoredRound[]> {
  let bornAt = 0;
  const { text: columns, bits } = await unpackColumns(packed);
  return fromColumns(columns, [], bits).map((text) => {
    const { after, rest, opened, closed, ...same } = JSON.parse(text) as RoundText;
    bornAt += after;
    const openedAtMs = bornAt + opened;
    return {
      id: idOf(bornAt, rest),
      monitor,
      openedAtMs,
      closedAtMs: openedAtMs + closed,
      ...same,
    };
  });
}

function idOf(bornAtMs: number, rest: string): Uuid7 {
  const time = bornAtMs.toString(16).padStart(12, '0');
  return [
    ...[time.slice(0, 8), time.slice(8)],
    ...[rest.slice(0, 4), rest.slice(4, 8), rest.slice(8)],
  ].join('-');
}

/** Round position, batch (as a delta from the previous one), index, counted, arrival delay. */
type Arrival = [
  round: number,
  batch: number | string,
  index: number,
  counted: 0 | 1,
  after: number,
];

function resultsText(
  rounds: readonly StoredRound[],
  results: readonly PackedResult[],
  bits: BitWriter,
): string {
  const places = new Map(rounds.map(({ id }, place) => [id, place]));
  let before = 0;
  const arrivals = results.map(({ round, batch, index, counted, receivedAtMs }) => {
    const arrival: Arrival = [
      places.get(round) ?? -1,
      typeof batch === 'number' ? batch - before : batch,
      index,
      counted ? 1 : 0,
      receivedAtMs - uuid7Time(round),
    ];
    if (typeof batch === 'number') before = batch;
    return JSON.stringify(arrival);
  });
  const arrived = toColumns(arrivals, [], bits);
  const leaves = toColumns(
    results.map(({ leaf }) => leaf),
    results.map(({ round }) => withinRound(round)),
    bits,
  );
  return arrived + BETWEEN + leaves;
}

/** The results of a block whose rounds are `rounds`, in the order that they were packed in. */
export async function unpackResults(
  rounds: readonly StoredRound[],
  packed: Buffer,
): Promise<PackedResult[]> {
  const { text: both, bits } = await unpackColumns(packed);
  const [arrived = '', columns = ''] = both.split(BETWEEN);
  const arrivals = fromColumns(arrived, [], bits).map((text) => JSON.parse(text) as Arrival);
  const ids = arrivals.map(([place]) => rounds[place]?.id ?? '');
  const leaves = fromColumns(
    columns,
    ids.map((id) => withinRound(id)),
    bits,
  );
  let before = 0;
  return arrivals.map(([, batch, index, counted, after], i) => {
    const round = ids[i] ?? '';
    if (typeof batch === 'number') before += batch;
    return {
      round,
      leaf: leaves[i] ?? '',
      batch: typeof batch === 'number' ? before : batch,
      index,
      counted: counted === 1,
      receivedAtMs: uuid7Time(round) + after,
    };
  });
}

const TIME = /^"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"$/;
const TIME_LENGTH = 26;
const HTTP_DATE_LENGTH = 31;

/**
 * Abbreviates the round's id, nearby times and the `date` header, the only differences in most steady
 * results.
 */
function withinRound(round: Uuid7): Shorthand {
  const id = `"${round}"`;
  const bornAt = uuid7Time(round);
  const second = Math.floor(bornAt / 1_000);
  const httpDate = (after: number): string =>
    `"${new Date((second + after) * 1_000).toUTCString()}"`;
  return {
    shorten: (value) => {
      if (value === id) return '#';
      if (value.length === HTTP_DATE_LENGTH && value.endsWith(' GMT"')) {
        const after = Date.parse(value.slice(1, -1)) / 1_000 - second;
        return Math.abs(after) < HOUR_MS / 1_000 && httpDate(after) === value ? `~${after}` : value;
      }
      if (value.length !== TIME_LENGTH || !TIME.test(value)) return value;
      const after = Date.parse(value.slice(1, -1)) - bornAt;
      const isNear = Math.abs(after) < HOUR_MS && `"${formatTimestamp(bornAt + after)}"` === value;
      return isNear ? `+${after}` : value;
    },
    restore: (written) => {
      if (written === '#') return id;
      if (written.startsWith('~')) return httpDate(Number(written.slice(1)));
      if (!written.startsWith('+')) return written;
      return `"${formatTimestamp(bornAt + Number(written.slice(1)))}"`;
    },
  };
}
