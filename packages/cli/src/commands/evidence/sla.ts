/** `trustmonitor sla`: a signed report for each month, with the credit that is due. */
import { route } from '@trustmonitor/client';
import {
  MonitorResource,
  type SlaResource,
  SlaRetention,
  type Sla,
  SLA_KIND,
} from '@trustmonitor/protocol';
import { type Command, InvalidArgumentError } from 'commander';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { megabytes } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, Fields, View } from '../../platform/verbs/view.ts';
import {
  listSlaFacts,
  readTerms,
  requireWholeEmail,
  withTerms,
  type TermFlags,
} from './sla-terms.ts';

interface Flags extends TermFlags {
  readonly agreed?: (number | 'current')[];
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
  withFlags: (verb) =>
    withTerms(verb).option(
      '--agreed <revision...>',
      'revisions whose rule was agreed, or "current"',
      addRevision,
    ),
  readFlags,
  complete: (fields) => ({ credits: [], ...requireWholeEmail(fields) }),
  printOne: print,
  printAdded: print,
  printDeleted: ({ id, terminal }) => terminal.say(`${id} gets no more monthly reports.`),
};

export function command(context: Context): Command {
  const list =
    'this SLA belongs to a monitor: run `trustmonitor sla show MONITOR`, or `trustmonitor slas` for those of groups';
  return resourceCommand(VIEW, context, { list });
}

async function readFlags(
  flags: Flags,
  id: string,
  connect: () => Promise<ApiClient>,
): Promise<Fields> {
  const [{ agreed }, fields] = [flags, readTerms(flags)];
  if (agreed === undefined) return fields;
  const { revision } = await (
    await connect()
  ).get(route('/v1/monitors/{id}', { id }), MonitorResource);
  const numbers = agreed.map((one) => (one === 'current' ? revision : one));
  return { ...fields, agreedRevisions: [...new Set(numbers)] };
}

function addRevision(text: string, earlier: Flags['agreed']): Flags['agreed'] {
  if (text !== 'current' && !/^[1-9]\d{0,8}$/.test(text)) {
    throw new InvalidArgumentError('Write the number of a revision, or current.');
  }
  return [...(earlier ?? []), text === 'current' ? text : Number(text)];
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
  const retention = await api.get(route('/v1/monitors/{id}/sla/retention', { id }), SlaRetention);
  const { spec } = sla;
  terminal.facts(
    listSlaFacts(sla, [
      { name: 'Agreed revisions', text: spec.agreedRevisions?.join(', ') ?? 'any' },
      { name: 'Results kept', text: describeRetention(spec, retention) },
    ]),
  );
}
