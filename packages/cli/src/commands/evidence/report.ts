/** `trustmonitor report --monitor M --month M`, or with `--group`, or with `--from` and `--to` */
import { route } from '@trustmonitor/client';
import { ReportList, TrustMonitorError } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../platform/input/options.ts';
import { readEnd, timeOf } from '../../platform/input/times.ts';
import { refuseTerminal, writeOutput } from '../../platform/output/write-output.ts';
import { warnOn, whenWitnessed, warnOfUnvouched, smallOption } from './evidence.ts';

interface Options extends ApiOptions {
  readonly monitor?: string;
  readonly group?: string;
  readonly client?: string;
  readonly month?: string;
  readonly from?: string;
  readonly to?: string;
  readonly timezone?: string;
  readonly statusPage?: string;
  readonly format?: 'json' | 'pdf' | 'cosign';
  readonly out?: string;
}

export function command(context: Context): Command {
  return withApi(new Command('report'))
    .option('--monitor <monitor>', 'id or name of the monitor')
    .addOption(new Option('--group <name>', 'one PDF for all its monitors').conflicts('monitor'))
    .addOption(
      new Option('--client <client>', 'the same for a client, also a removed one').conflicts([
        'monitor',
        'group',
      ]),
    )
    .addOption(new Option('--month <month>', 'a month (2026-01)').conflicts(['from', 'to']))
    .option('--from <time>', 'a day (2026-01-31, UTC) or a time (2026-01-31T12:00:00Z)')
    .option('--to <time>', 'the end, in the same forms; a date includes that day')
    .option('--timezone <zone>', "of the month and the PDF's times (default: UTC)")
    .option('--status-page <status-page>', 'address the PDF to the owner of this status page')
    .addOption(
      new Option(
        '--format <format>',
        'the signed file (default for a monitor), a PDF with it attached, or a Sigstore bundle',
      ).choices(['json', 'pdf', 'cosign']),
    )
    .addOption(smallOption())
    .option('-o, --out <file>', 'write to a file ("-" is stdout, a terminal too)')
    .addHelpText(
      'after',
      '\nThe file is checked offline by `verify`, like the evidence of an incident.\n',
    )
    .action(async (options: Options) => {
      const { monitor, group, client, month, from, to, timezone, statusPage, out } = options;
      requireSubject(options);
      const whole =
        client === undefined ? `--group ${JSON.stringify(group)}` : `--client ${client}`;
      const what = monitor === undefined ? whole : `--monitor ${monitor}`;
      const asked = periodOf(options);
      const when = month === undefined ? `--from ${from} --to ${to}` : `--month ${month}`;
      refuseTerminal(out, `${context.settings.commandName} report ${what} ${when}`, context);
      const api = await connectApi(options, context.settings);
      // A running month grows, and each retry would sign another report.
      const period =
        'month' in asked
          ? await whenWitnessed(
              () =>
                api.get(
                  route('/v1/reports', { monitor, group, client, timezone, ...asked }),
                  ReportList,
                ),
              context,
            )
          : asked;
      const query = { from: period.from, to: period.to, timezone, statusPage };
      const format = options.format === 'json' ? undefined : options.format;
      const path =
        monitor === undefined
          ? route('/v1/reports/pdf', { group, client, ...query })
          : route('/v1/monitors/{id}/report', { id: monitor, ...query, format });
      const file = await whenWitnessed(() => api.bytes(path, warnOn(context)), context);
      await writeOutput(out, file, context);
      await warnOfUnvouched(api, context);
    });
}

function requireSubject({ monitor, group, client, format = 'pdf' }: Options): void {
  if ((monitor ?? group ?? client) === undefined)
    throw new TrustMonitorError('config.invalid', 'a report needs --monitor or --group', {
      where: '--monitor',
      hint: 'such as --monitor checkout, --group Bakery or --client bakery',
    });
  if (monitor === undefined && format !== 'pdf')
    throw new TrustMonitorError('config.invalid', 'the report of a group is a PDF', {
      where: '--format',
      hint: 'leave out --format: the PDF has the signed file of each monitor attached',
    });
}

function periodOf({ month, from, to }: Options): { month: string } | { from: string; to: string } {
  if (month !== undefined) return { month };
  if (from !== undefined && to !== undefined)
    return { from: timeOf(from, '--from'), to: readEnd(to) };
  throw new TrustMonitorError('config.invalid', 'a report needs --month, or both --from and --to', {
    where: from === undefined ? '--from' : '--to',
    hint: 'such as --month 2026-01',
  });
}
