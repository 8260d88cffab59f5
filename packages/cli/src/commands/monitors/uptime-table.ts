/** `trustmonitor uptime` */
import { route } from '@trustmonitor/client';
import { formatSpan, UPTIME_CSV, UptimeOverview, type MonitorUptime } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { withPeriod, type PeriodOptions } from '../../platform/input/period.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { printCsv } from '../../platform/output/csv.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant, percent } from '@trustmonitor/cli-base/output/words';

interface Options extends ApiDataOptions, PeriodOptions {
  readonly group?: string;
}

const COLUMNS: Column<MonitorUptime>[] = [
  { title: 'MONITOR', cell: ({ monitor }) => monitor },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'UPTIME', cell: ({ uptime }) => percent(uptime) },
  { title: 'DOWN', cell: ({ downMs }) => formatSpan(downMs) },
  { title: 'MEASURED', cell: ({ measuredMs }) => formatSpan(measuredMs) },
];

export function command({ terminal, settings }: Context): Command {
  return withPeriod(withApiData(new Command('uptime')))
    .option('--group <name>', 'only the monitors of this group')
    .action(async (options: Options) => {
      const query = { ...periodQuery(options), group: options.group };
      const api = await connectApi(options, settings);
      const overview = await api.get(route('/v1/uptime', query), UptimeOverview);
      // The worst first, and those without a measurement last.
      const rows = overview.data.toSorted((a, b) => (a.uptime ?? 2) - (b.uptime ?? 2));
      if (options.json === true) terminal.json(overview);
      else if (options.csv === true) printCsv(terminal, UPTIME_CSV, rows);
      else if (rows.length === 0) terminal.say('No monitor matches.');
      else {
        terminal.table(rows, COLUMNS);
        terminal.say(`From ${instant(overview.from)} to ${instant(overview.to)}.`);
      }
    });
}
