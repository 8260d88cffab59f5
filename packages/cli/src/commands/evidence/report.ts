/** `trustmonitor report --monitor M --month M`, or with `--from` and `--to` */
import { route } from '@trustmonitor/client';
import { ReportList, TrustMonitorError } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import { withApi } from '../../platform/input/options.ts';
import { timeOf } from '../../platform/input/times.ts';
import { refuseTerminal, writeOutput } from '../../platform/output/write-output.ts';
import { warnOn, whenWitnessed, warnOfUnvouched, SMALL_HELP, noteSmallForm } from './evidence.ts';

interface Options extends ApiOptions {
  readonly monitor: string;
  readonly month?: string;
  readonly from?: string;
  readonly to?: string;
  readonly timezone?: string;
  readonly statusPage?: string;
  readonly format: 'json' | 'pdf' | 'cosign';
  readonly small?: boolean;
  readonly out?: string;
}

export function command(context: Context): Command {
  return withApi(new Command('report'))
    .requiredOption('--monitor <id>', 'id of the monitor')
    .addOption(new Option('--month <month>', 'a month (2026-01)').conflicts(['from', 'to']))
    .option('--from <time>', 'a day (2026-01-31, UTC) or a time (2026-01-31T12:00:00Z)')
    .option('--to <time>', 'the same; the period ends before it')
    .option('--timezone <zone>', "of the month and the PDF's times (default: UTC)")
    .option('--status-page <id>', 'give the PDF the name, logo and colour of this status page')
    .addOption(
      new Option(
        '--format <format>',
        'the signed file, a PDF with it attached, or a Sigstore bundle',
      )
        .choices(['json', 'pdf', 'cosign'])
        .default('json'),
    )
    .option('--small', SMALL_HELP)
    .option('-o, --out <file>', 'write to a file ("-" is stdout, a terminal too)')
    .addHelpText(
      'after',
      '\nThe file is checked offline by `verify`, like the evidence of an incident.\n',
    )
    .action(async (options: Options) => {
      const { monitor, month, from, to, timezone, statusPage, out } = options;
      const asked = periodOf(options);
      const when = month === undefined ? `--from ${from} --to ${to}` : `--month ${month}`;
      refuseTerminal(
        out,
        `${context.settings.commandName} report --monitor ${monitor} ${when}`,
        context,
      );
      const api = await connectApi(options, context.settings);
      // A running month grows, and each retry would sign another report.
      const period =
        'month' in asked
          ? await whenWitnessed(
              () => api.get(route('/v1/reports', { monitor, timezone, ...asked }), ReportList),
              context,
            )
          : asked;
      const query = {
        from: period.from,
        to: period.to,
        timezone,
        statusPage,
        small: options.small,
        format: options.format === 'json' ? undefined : options.format,
      };
      const fetchReport = () =>
        api.bytes(route('/v1/monitors/{id}/report', { id: monitor, ...query }), warnOn(context));
      const file = await whenWitnessed(fetchReport, context);
      await writeOutput(out, file, context);
      noteSmallForm(file, context);
      await warnOfUnvouched(api, context);
    });
}

function periodOf({ month, from, to }: Options): { month: string } | { from: string; to: string } {
  if (month !== undefined) return { month };
  if (from !== undefined && to !== undefined)
    return { from: timeOf(from, '--from'), to: timeOf(to, '--to') };
  throw new TrustMonitorError('config.invalid', 'a report needs --month, or both --from and --to', {
    where: from === undefined ? '--from' : '--to',
    hint: 'such as --month 2026-01',
  });
}
