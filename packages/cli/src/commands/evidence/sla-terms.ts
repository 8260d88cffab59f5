/** The flags and lines that `sla` and `slas` share. */
import {
  DAY_MS,
  SLA_RESULT_DAYS,
  TrustMonitorError,
  type NamedSlaResource,
  type Sla,
  type SlaResource,
} from '@trustmonitor/protocol';
import { type Command, InvalidArgumentError } from 'commander';
import { instant } from '@trustmonitor/cli-base/output/words';
import type { Fields } from '../../platform/verbs/view.ts';

export interface TermFlags {
  readonly credit?: Sla['credits'];
  readonly minCoverage?: number;
  readonly keepResults?: boolean;
  readonly timezone?: string;
  readonly statusPage?: string;
  readonly channel?: string;
  readonly to?: string[];
}

export function withTerms(verb: Command): Command {
  return verb
    .option('--credit <uptime=credit...>', 'in per cent: 99.9=10 gives 10 below 99.9', addCredit)
    .option(
      '--min-coverage <percent>',
      'count what is not measured below this share as down',
      percentOf,
    )
    .option(
      '--keep-results',
      `keep all results for ${SLA_RESULT_DAYS} days, so that a month can be audited`,
    )
    .option('--no-keep-results', 'stop keeping them longer')
    .option('--timezone <zone>', 'whose months are reported (default: UTC)')
    .option('--status-page <status-page>', 'address the report to the owner of this status page')
    .option('--to <address...>', 'email the report to these addresses')
    .option('--channel <channel>', 'email channel whose server sends it');
}

export function readTerms(flags: TermFlags): Fields {
  const { credit: credits, minCoverage, keepResults, timezone, statusPage, channel, to } = flags;
  return { credits, minCoverage, keepResults, timezone, statusPage, email: { channel, to } };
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

export function requireWholeEmail(fields: Fields): Fields {
  const { channel, to } = (fields['email'] ?? {}) as TermFlags;
  if ((channel === undefined) === (to === undefined)) return fields;
  throw new TrustMonitorError('config.invalid', 'an email needs both --to and --channel', {
    where: to === undefined ? '--to' : '--channel',
    hint: 'such as --to billing@example.com --channel mail',
  });
}

/** `own` follows the terms. */
export function listSlaFacts(
  { spec, next, deliveries }: SlaResource | NamedSlaResource,
  own: readonly { name: string; text: string }[],
) {
  const credits = (spec.credits ?? []).map(({ below, credit }) => `${credit} % below ${below} %`);
  return [
    { name: 'Credits', text: credits.join(', ') || 'none' },
    {
      name: 'Minimum coverage',
      text: spec.minCoverage === undefined ? 'none' : `${spec.minCoverage} %`,
    },
    ...own,
    { name: 'Time zone', text: spec.timezone ?? 'UTC' },
    ...(spec.statusPage === undefined ? [] : [{ name: 'Status page', text: spec.statusPage }]),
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
}
