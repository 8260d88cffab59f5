/** The columns of each list as CSV. The API, the command line and the console write the same files. */
import type { CsvColumns } from '../values/csv.ts';
import { percentOf } from '../values/percent.ts';
import type { MonitorUptime } from './uptime.ts';

const seconds = (ms: number | undefined): number => Math.round((ms ?? 0) / 1_000);

const millis = (us: number | null | undefined): number | null =>
  typeof us === 'number' ? us / 1_000 : null;

export const UPTIME_CSV: CsvColumns<MonitorUptime> = {
  monitor: ({ monitor }) => monitor,
  name: ({ name }) => name,
  group: ({ group }) => group,
  'uptime (%)': ({ uptime }) => (uptime === null ? null : percentOf(uptime, 4)),
  'down (s)': ({ downMs }) => seconds(downMs),
  'measured (s)': ({ measuredMs }) => seconds(measuredMs),
  'not measured (s)': ({ unmeasuredMs }) => seconds(unmeasuredMs),
  'corrected (s)': ({ correctedMs }) => seconds(correctedMs),
  'state now': ({ state }) => state,
  'latest response time (ms)': ({ latencyUs }) => millis(latencyUs),
};
