/** The data of charts as CSV (RFC 4180): times in UTC, and an empty field where nothing was measured. */
import { formatCsv } from '@trustmonitor/protocol';
import type { Bars } from './bars.ts';
import type { Lane } from './incident-picture.ts';
import type { Series } from './latency.ts';

const timeOf = (atMs: number): string => new Date(atMs).toISOString();

export const seriesCsv = ({ times, lines }: Series, unit: string): string =>
  formatCsv([
    ['time', ...lines.map(({ name }) => (unit === '' ? name : `${name} (${unit})`))],
    ...times.map((seconds, i) => [
      timeOf(seconds * 1_000),
      ...lines.map(({ values }) => values[i]),
    ]),
  ]);

export const barsCsv = ({ quorum, regions }: Bars): string =>
  formatCsv([
    ['time', 'verdict', ...regions.map(({ region }) => region)],
    ...quorum.map(({ atMs, state }, i) => [
      timeOf(atMs),
      state,
      ...regions.map(({ cells }) => cells[i]?.state),
    ]),
  ]);

export const lanesCsv = (lanes: readonly Lane[]): string =>
  formatCsv([
    ['time', 'region', 'state', 'median (ms)'],
    ...lanes.flatMap(({ region, cells, line }) =>
      cells.map(({ fromMs, toMs, state }) => {
        const us = line.find(({ atMs }) => atMs >= fromMs && atMs < toMs)?.us ?? null;
        return [timeOf(fromMs), region, state, us === null ? null : us / 1_000];
      }),
    ),
  ]);
