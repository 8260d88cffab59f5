/**
 * The form of an hour's minutes until that hour is rolled up, and they go into its block (`rollup-block.ts`).
 *
 * Monitors that are checked together share a sheet, which has one row for each minute. So a minute costs no row and no
 * index entry of a monitor's own. A monitor's text in that row has these lines, with tabs between the fields:
 *
 *     the number of rounds with each verdict
 *     for each region: its name, up, down, abstain, slow, total latency, failures, buckets, counts, measurements,
 *     and the longest times if there are any
 *
 * The hour's row in `rollup_due` names the sheet. Without that row, nobody reads the monitor's texts.
 */
import type { Verdict } from '@trustmonitor/protocol';
import { plainArray } from '../arrays.ts';
import { formatLongest, parseLongest } from './longest.ts';
import {
  buildVerdictRow,
  VERDICTS,
  type RegionRow,
  type RegionSums,
  type VerdictRow,
} from './rollup-rows.ts';

export interface MinuteSums {
  readonly verdicts: Readonly<Record<Verdict, number>>;
  readonly regions: readonly RegionSums[];
}

export function formatMinute({ verdicts, regions }: MinuteSums): string {
  const lines = regions.map((one) => [
    ...[one.region, one.up, one.down, one.abstain, one.slow, one.totalUs],
    ...[toJson(one.failures), plainArray(one.buckets), plainArray(one.counts)],
    toJson(one.measurements),
    ...(one.longest === undefined ? [] : [formatLongest(one.longest)]),
  ]);
  const counts = VERDICTS.map((verdict) => verdicts[verdict]);
  return [counts, ...lines].map((fields) => fields.join('\t')).join('\n');
}

export function parseVerdicts(atMs: number, text: string): VerdictRow {
  const counts = text.split(/[\t\n]/, VERDICTS.length);
  return buildVerdictRow(atMs, (_, place) => Number(counts[place] ?? 0));
}

export function parseRegions(atMs: number, text: string): RegionRow[] {
  const [, ...lines] = text.split('\n');
  return lines.map((line) => {
    const [region = '', up, down, abstain, slow, totalUs, ...lists] = line.split('\t');
    return {
      atMs,
      region,
      up: Number(up),
      down: Number(down),
      abstain: Number(abstain),
      slow: Number(slow),
      failures: fromJson<number>(lists[0]),
      totalUs: Number(totalUs),
      buckets: fromArray(lists[1]),
      counts: fromArray(lists[2]),
      measurements: fromJson(lists[3]),
      ...parseLongest(lists[4]),
    };
  });
}

const toJson = (value: object | null | undefined): string => (value ? JSON.stringify(value) : '');
const fromJson = <T>(text = '') => (text === '' ? null : (JSON.parse(text) as Record<string, T>));
const fromArray = (text = '') => JSON.parse(`[${text.slice(1, -1)}]`) as number[];
