/** `trustmonitor rounds MONITOR --from 02:00`: each region's checks with their phases. */
import { route } from '@trustmonitor/client';
import {
  CHECKS_CSV,
  MINUTE_MS,
  MonitorPeriod,
  PastCheck,
  type Phase,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { JsonOption } from '../../platform/input/options.ts';
import { chooseLimit, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Column } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { milliseconds } from '@trustmonitor/cli-base/output/words';

export const USUAL_LIMIT = 20;

export interface CheckOptions extends PeriodOptions, JsonOption {
  readonly phases?: true;
  readonly failed?: true;
  readonly slow?: true;
  readonly limit?: number;
}

export const asksForChecks = ({ from, to, csv, phases, failed, slow }: CheckOptions): boolean =>
  [from, to, csv, phases, failed, slow].some((one) => one !== undefined);

const COLOURS = { up: 'green', slow: 'yellow', failed: 'red', unknown: 'dim' } as const;

const PHASES: Readonly<Record<string, Phase>> = {
  DNS: 'resolveUs',
  CONNECT: 'connectUs',
  TLS: 'tlsUs',
  'FIRST BYTE': 'processingUs',
  TRANSFER: 'transferUs',
};

/** In the zone in which `--from 02:00` is read: `2026-01-31 02:16:30+01:00`. */
function formatLocal(at: string): string {
  const date = new Date(at);
  const minutes = -date.getTimezoneOffset();
  const clock = new Date(date.getTime() + minutes * MINUTE_MS).toISOString().slice(0, 19);
  const offset = new Date(Math.abs(minutes) * MINUTE_MS).toISOString().slice(11, 16);
  return clock.replace('T', ' ') + (minutes === 0 ? 'Z' : `${minutes < 0 ? '-' : '+'}${offset}`);
}

const formatTime = (us: number | null = null): string => (us === null ? '-' : milliseconds(us));

const COLUMNS: Column<PastCheck>[] = [
  { title: 'TIME', cell: ({ at }) => formatLocal(at) },
  { title: 'REGION', cell: ({ region }) => region },
  {
    title: 'RESULT',
    cell: ({ result, status }) => ({
      text: status === null ? result : `${result} ${status}`,
      colour: COLOURS[result],
    }),
  },
  { title: 'ADDRESS', cell: ({ address }) => address ?? '-' },
  ...Object.entries(PHASES).map(([title, phase]): Column<PastCheck> => ({
    title,
    cell: ({ phases }) => formatTime(phases?.[phase]),
  })),
  { title: 'TOTAL', cell: ({ latencyUs }) => formatTime(latencyUs) },
  {
    title: 'REASON',
    cell: ({ reason }) => reason ?? '',
  },
];

export async function printChecks(
  api: ApiClient,
  id: string,
  options: CheckOptions,
  terminal: Terminal,
): Promise<void> {
  const period = periodQuery(options);
  const result = (['failed', 'slow'] as const).filter((one) => options[one] === true);
  const path = route('/v1/monitors/{id}/results', { id, ...period, result });
  const checks = await api.list(path, PastCheck, { limit: chooseLimit(options, USUAL_LIMIT) });
  if (options.json === true) terminal.json(checks);
  else if (options.csv === true) printCsv(terminal, CHECKS_CSV, checks);
  else if (checks.length > 0) terminal.table(checks, COLUMNS);
  else terminal.say(`No check of ${id} matches.`);
  if (period.from === undefined) return;
  const shown = await api.get(route('/v1/monitors/{id}/period', { id, ...period }), MonitorPeriod);
  const { headline, detail } = shown.explanation;
  if (options.json !== true && options.csv !== true)
    terminal.say(printable([headline, detail, shown.basis].filter(Boolean).join(' ')));
  else if (shown.from < shown.checksKeptFrom)
    terminal.say(`Checks before ${formatLocal(shown.checksKeptFrom)} are no longer kept.`);
}
