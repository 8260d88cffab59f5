/** `trustmonitor dora --service S` */
import { DoraMetrics, formatSpan } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { periodQuery } from '../../platform/input/times.ts';
import { instant, percent, plural } from '@trustmonitor/cli-base/output/words';

interface Options extends ApiDataOptions {
  readonly service: string;
  readonly from?: string;
  readonly to?: string;
  readonly window?: string;
}

export function command(context: Context): Command {
  return withApiData(new Command('dora'))
    .requiredOption('-s, --service <name>', 'the service')
    .option('--from <time>', 'a day, or a time in UTC (30 days before the end)')
    .option('--to <time>', 'the end; a date includes that day (now)')
    .option('--window <duration>', 'how long an incident follows a deployment (1h)')
    .action(async (options: Options) => {
      const { service, window } = options;
      const api = await connectApi(options, context.settings);
      const query = { service, ...periodQuery(options), window };
      const metrics = await api.get('/v1/dora', DoraMetrics, query);
      if (options.json === true) context.terminal.json(metrics);
      else printMetrics(metrics, context);
    });
}

type Measure = DoraMetrics['leadTime' | 'deploymentFrequency' | 'changeFailureRate'];

const ROWS = [
  ['Deployment frequency', 'deploymentFrequency'],
  ['Lead time for changes', 'leadTime'],
  ['Change failure rate', 'changeFailureRate'],
  ['Failed deployment recovery', 'failedDeploymentRecovery'],
  ['Time to restore service', 'timeToRestore'],
] as const;

function printMetrics(metrics: DoraMetrics, { terminal }: Context): void {
  const { service, from, to, monitors, failures } = metrics;
  const rows = ROWS.map(([name, key]) => ({ name, measure: metrics[key] }));
  terminal.print(
    `${service}, ${instant(from)} to ${instant(to)}, ${plural(monitors.length, 'monitor')}\n`,
  );
  terminal.table(rows, [
    { title: 'METRIC', cell: ({ name }) => name },
    { title: 'VALUE', align: 'right', cell: ({ measure }) => valueOf(measure) },
    { title: 'N', align: 'right', cell: ({ measure }) => String(measure.n) },
    { title: 'DEFINITION', cell: ({ measure }) => measure.reason ?? measure.definition },
  ]);
  if (failures.length === 0) return;
  terminal.print('');
  terminal.table(failures, [
    { title: 'FAILED DEPLOYMENT', cell: ({ version }) => version },
    { title: 'DEPLOYED', cell: ({ deployedAt }) => instant(deployedAt) },
    { title: 'WHY', cell: whyOf },
  ]);
}

function whyOf({ outcome, incident }: DoraMetrics['failures'][number]): string {
  const outcomes = outcome === 'succeeded' ? [] : [outcome.replace('_', ' ')];
  const followed = incident === null ? [] : [`followed by incident ${incident}`];
  return [...outcomes, ...followed].join(', ');
}

function valueOf({ value, unit }: Measure): string {
  if (value === null) return '-';
  switch (unit) {
    case 'per_day':
      return `${value.toFixed(2)} a day`;
    case 'ratio':
      return percent(value, 1);
    case 'ms':
      return formatSpan(value);
  }
}
