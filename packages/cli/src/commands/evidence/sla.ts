/** `trustmonitor sla`: a signed report for each month, with the credit that is due. */
import { route } from '@trustmonitor/client';
import {
  DAY_MS,
  isTrustMonitorError,
  MonitorResource,
  SLA_RESULT_DAYS,
  type SlaResource,
  SlaRetention,
  TrustMonitorError,
  type Sla,
  SLA_KIND,
} from '@trustmonitor/protocol';
import { type Command, InvalidArgumentError } from 'commander';
import type { ApiClient } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import { instant, megabytes } from '../../platform/output/words.ts';
import { resourceCommand, setCommand } from '../../platform/verbs/resource.ts';
import type { Call, Fields, View } from '../../platform/verbs/view.ts';

interface Flags {
  readonly credit?: Sla['credits'];
  readonly minCoverage?: number;
  readonly agreed?: (number | 'current')[];
  readonly keepResults?: boolean;
  readonly timezone?: string;
  readonly statusPage?: string;
  readonly channel?: string;
  readonly to?: string[];
}

const VIEW: View<SlaResource, Flags> = {
  kind: { ...SLA_KIND, singular: 'SLA' },
  summaries: {
    show: 'show the credits, the next report and what was sent',
    add: 'sign a report of a monitor each month',
    delete: 'stop the monthly reports; signed ones are kept',
  },
  examples: {
    add: ['shop --credit 99.9=10 99=25'],
    edit: ['shop --to billing@example.com --channel mail'],
  },
  withFlags,
  readFlags,
  complete,
  printOne: print,
  printAdded: print,
  printDeleted: ({ id, terminal }) => terminal.say(`${id} gets no more monthly reports.`),
};

export function command(context: Context): Command {
  const list = 'an SLA belongs to a monitor: run `trustmonitor sla show MONITOR`';
  const sla = resourceCommand(VIEW, context, { list });
  sla.commands.find((verb) => verb.name() === 'delete')?.alias('remove');
  return sla.addCommand(setCommand(VIEW, context), { hidden: true });
}

function withFlags(verb: Command): Command {
  return verb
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
    .option('--channel <id>', 'email channel whose server sends it');
}

async function readFlags(
  flags: Flags,
  id: string,
  connect: () => Promise<ApiClient>,
): Promise<Fields> {
  const {
    credit: credits,
    minCoverage,
    keepResults,
    timezone,
    statusPage,
    agreed,
    channel,
    to,
  } = flags;
  const fields = {
    credits,
    minCoverage,
    keepResults,
    timezone,
    statusPage,
    email: { channel, to },
  };
  if (agreed === undefined) return fields;
  const { revision } = await (
    await connect()
  ).get(route('/v1/monitors/{id}', { id }), MonitorResource);
  const numbers = agreed.map((one) => (one === 'current' ? revision : one));
  return { ...fields, agreedRevisions: [...new Set(numbers)] };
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

function addRevision(text: string, earlier: Flags['agreed']): Flags['agreed'] {
  if (text !== 'current' && !/^[1-9]\d{0,8}$/.test(text)) {
    throw new InvalidArgumentError('Write the number of a revision, or current.');
  }
  return [...(earlier ?? []), text === 'current' ? text : Number(text)];
}

function complete(fields: Fields): Fields {
  const { channel, to } = (fields['email'] ?? {}) as Flags;
  if ((channel === undefined) === (to === undefined)) return { credits: [], ...fields };
  throw new TrustMonitorError('config.invalid', 'an email needs both --to and --channel', {
    where: to === undefined ? '--to' : '--channel',
    hint: 'such as --to billing@example.com --channel mail',
  });
}

/** Null from a server before 0.8.0. */
async function readRetention(api: ApiClient, id: string): Promise<SlaRetention | null> {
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

async function print(sla: SlaResource, { api, id, options, terminal }: Call): Promise<void> {
  if (options.json === true) {
    terminal.json(sla);
    return;
  }
  const retention = await readRetention(api, id);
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
