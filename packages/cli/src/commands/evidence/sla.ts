/** `trustmonitor sla set|show|remove`: a signed report for each month, with the credit that is due. */
import { route } from '@trustmonitor/client';
import {
  DAY_MS,
  isTrustMonitorError,
  MonitorResource,
  SLA_RESULT_DAYS,
  SlaResource,
  SlaRetention,
  TrustMonitorError,
  type Sla,
} from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import {
  withApi,
  withApiData,
  type ApiDataOptions,
  type JsonOption,
} from '../../platform/input/options.ts';
import { instant, megabytes } from '../../platform/output/words.ts';

interface SetOptions extends ApiDataOptions {
  readonly credit?: Sla['credits'];
  readonly minCoverage?: number;
  readonly agreed?: (number | 'current')[];
  readonly keepResults?: boolean;
  readonly timezone?: string;
  readonly statusPage?: string;
  readonly channel?: string;
  readonly to?: string[];
}

const pathOf = (monitor: string) => route('/v1/monitors/{id}/sla', { id: monitor });

export function command(context: Context): Command {
  const set = withApiData(new Command('set'))
    .description("sign a report each month; replaces the monitor's terms and recipients")
    .argument('<monitor>', 'id of the monitor')
    .option('--credit <uptime=credit...>', 'in per cent: 99.9=10 gives 10 below 99.9', addCredit)
    .option(
      '--min-coverage <percent>',
      'count what is not measured below this share as down',
      percentOf,
    )
    .option('--agreed <revision...>', 'revisions whose rule was agreed, or "current"', addRevision)
    .option(
      '--keep-results',
      `keep all results for ${SLA_RESULT_DAYS} days, so that a month can be audited`,
    )
    .option('--no-keep-results', 'stop keeping them longer')
    .option('--timezone <zone>', 'whose months are reported (default: UTC)')
    .option('--status-page <id>', 'give the report the name, logo and colour of this status page')
    .option('--to <address...>', 'email the report to these addresses')
    .option('--channel <id>', 'email channel whose server sends it')
    .action(async (monitor: string, options: SetOptions) => {
      const sla = slaOf(options);
      const api = await connectApi(options, context.settings);
      if (options.minCoverage !== undefined) sla.minCoverage = options.minCoverage;
      if (options.keepResults !== undefined) sla.keepResults = options.keepResults;
      if (options.timezone !== undefined) sla.timezone = options.timezone;
      if (options.statusPage !== undefined) sla.statusPage = options.statusPage;
      if (options.agreed !== undefined) {
        const { revision } = await api.get(
          route('/v1/monitors/{id}', { id: monitor }),
          MonitorResource,
        );
        const numbers = options.agreed.map((one) => (one === 'current' ? revision : one));
        sla.agreedRevisions = [...new Set(numbers)];
      }
      const stored = await api.put(pathOf(monitor), SlaResource, sla);
      print(stored, await readRetention(api, monitor), options, context);
    });
  const show = withApiData(new Command('show'))
    .description('show the credits, the next report and what was sent')
    .argument('<monitor>', 'id of the monitor')
    .action(async (monitor: string, options: ApiDataOptions) => {
      const api = await connectApi(options, context.settings);
      const stored = await api.get(pathOf(monitor), SlaResource);
      print(stored, await readRetention(api, monitor), options, context);
    });
  const remove = withApi(new Command('remove'))
    .description('stop the monthly reports; signed ones are kept')
    .argument('<monitor>', 'id of the monitor')
    .action(async (monitor: string, options: ApiOptions) => {
      await (await connectApi(options, context.settings)).delete(pathOf(monitor));
      context.terminal.say(`${monitor} gets no more monthly reports.`);
    });
  return new Command('sla').addCommand(set).addCommand(show).addCommand(remove);
}

function addCredit(text: string, earlier: Sla['credits'] | undefined): Sla['credits'] {
  const [, below, credit] = /^(\d+(?:\.\d{1,4})?)%?=(\d+(?:\.\d{1,4})?)%?$/.exec(text) ?? [];
  if (below === undefined) throw new InvalidArgumentError('Write uptime=credit, such as 99.9=10.');
  return [...(earlier ?? []), { below: Number(below), credit: Number(credit) }];
}

function percentOf(text: string): number {
  if (/^\d+(?:\.\d{1,4})?%?$/.test(text)) return Number.parseFloat(text);
  throw new InvalidArgumentError('Write a percentage, such as 99.');
}

function addRevision(text: string, earlier: SetOptions['agreed']): SetOptions['agreed'] {
  if (text !== 'current' && !/^[1-9]\d{0,8}$/.test(text)) {
    throw new InvalidArgumentError('Write the number of a revision, or current.');
  }
  return [...(earlier ?? []), text === 'current' ? text : Number(text)];
}

function slaOf({ credit: credits = [], channel, to }: SetOptions): Sla {
  if (channel === undefined && to === undefined) return { credits };
  if (channel !== undefined && to !== undefined) return { credits, email: { channel, to } };
  throw new TrustMonitorError('config.invalid', 'an email needs both --to and --channel', {
    where: to === undefined ? '--to' : '--channel',
    hint: 'such as --to billing@example.com --channel mail',
  });
}

/** Null from a server before 0.8.0. */
async function readRetention(
  api: Awaited<ReturnType<typeof connectApi>>,
  id: string,
): Promise<SlaRetention | null> {
  try {
    return await api.get(route('/v1/monitors/{id}/sla/retention', { id }), SlaRetention);
  } catch (error) {
    if (isTrustMonitorError(error, 'not_found')) return null;
    throw error;
  }
}

function describeRetention(
  { keepResults }: Sla,
  { defaultDays, keptDays, extraBytes }: SlaRetention,
): string {
  const enough = `${keptDays} days, enough to audit a whole month`;
  if (defaultDays === keptDays) return enough;
  const offer = `${enough}, in about ${megabytes(extraBytes)} more disk space`;
  return keepResults === true ? offer : `${defaultDays} days; --keep-results makes it ${offer}`;
}

function print(
  sla: SlaResource,
  retention: SlaRetention | null,
  { json }: JsonOption,
  { terminal }: Context,
): void {
  if (json === true) {
    terminal.json(sla);
    return;
  }
  const { spec, next, deliveries } = sla;
  const credits = spec.credits.map(({ below, credit }) => `${credit} % below ${below} %`);
  const facts = [
    { name: 'Credits', text: credits.join(', ') || 'none' },
    {
      name: 'Minimum coverage',
      text: spec.minCoverage === undefined ? 'none' : `${spec.minCoverage} %`,
    },
    { name: 'Agreed revisions', text: spec.agreedRevisions?.join(', ') ?? 'any' },
    { name: 'Time zone', text: spec.timezone ?? 'UTC' },
    ...(spec.statusPage === undefined ? [] : [{ name: 'Status page', text: spec.statusPage }]),
    ...(retention === null
      ? []
      : [{ name: 'Results kept', text: describeRetention(spec, retention) }]),
    { name: 'Recipients', text: spec.email?.to.join(', ') ?? 'none' },
    { name: 'Next report', text: `${instant(next.from)} to ${instant(next.to)}` },
    ...(next.error === null ? [] : [{ name: 'Error', text: next.error }]),
    ...deliveries.map(({ from, recipient, sentAt, error }) => ({
      // East of Greenwich, a month begins on the day before.
      name: new Date(Date.parse(from) + (spec.timezone === undefined ? 0 : DAY_MS))
        .toISOString()
        .slice(0, 7),
      text: `${recipient}: ${sentAt === null ? `not sent (${error ?? 'queued'})` : `sent ${instant(sentAt)}`}`,
    })),
  ];
  terminal.facts(facts);
}
