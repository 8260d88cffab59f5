/** `trustmonitor slas`: one signed report each month for all monitors that a selector matches. */
import { NAMED_SLA_KIND, type NamedSlaResource } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { readSelector, withSelector, type SelectorOptions } from '../../platform/input/selector.ts';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, View } from '../../platform/verbs/view.ts';
import {
  listSlaFacts,
  readTerms,
  requireWholeEmail,
  withTerms,
  type TermFlags,
} from './sla-terms.ts';

const VIEW: View<NamedSlaResource, SelectorOptions & TermFlags> = {
  kind: NAMED_SLA_KIND,
  summaries: {
    show: 'show the monitors, the credits, the next report and what was sent',
    add: 'sign one report of several monitors each month',
    delete: 'stop the monthly reports; signed ones are kept',
  },
  examples: {
    add: ['bakery name=Bakery --group Bakery --credit 99.9=10 99=25'],
    edit: ['bakery --to billing@example.com --channel mail'],
  },
  note: 'The name is the title of its report. Without one, it is named by its id.',
  withFlags: (verb) => withTerms(withSelector(verb)),
  readFlags: (flags) => ({ selector: readSelector(flags), ...readTerms(flags) }),
  complete: (fields) => ({ name: fields['id'], ...requireWholeEmail(fields) }),
  columns: [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'NAME', cell: ({ spec }) => spec.name },
    { title: 'MONITORS', cell: ({ monitors }) => String(monitors.length) },
    { title: 'RECIPIENTS', cell: ({ spec }) => spec.email?.to.join(', ') ?? '' },
    { title: 'ERROR', cell: ({ next }) => next.error ?? '' },
  ],
  printOne: print,
  printAdded: print,
};

export const command = (context: Context): Command => resourceCommand(VIEW, context);

function print(sla: NamedSlaResource, { options, terminal }: Call): void {
  const monitors = { name: 'Monitors', text: sla.monitors.join(', ') || 'none yet' };
  if (options.json === true) terminal.json(sla);
  else terminal.facts([{ name: 'Name', text: sla.spec.name }, ...listSlaFacts(sla, [monitors])]);
}
