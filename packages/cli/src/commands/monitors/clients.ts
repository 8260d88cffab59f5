/** `trustmonitor clients`: the customers whose monitors, status pages, SLAs and channels are kept apart. */
import { CLIENT_KIND, type ClientResource } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';
import { removeCommand } from './remove-client.ts';

const VIEW: View<ClientResource, { readonly group?: string }> = {
  kind: CLIENT_KIND,
  summaries: { delete: 'delete a client that has nothing left' },
  examples: { add: ['bakery name=Bakery --group Bakery'], edit: ['bakery name="Crumb & Co"'] },
  note: 'The name is the title of its report. Without one, it is named by its id.',
  filters: [['--removed', 'list the removed ones, whose reports stay']],
  withFlags: (verb) => verb.option('--group <name>', 'the group whose monitors it gets'),
  readFlags: ({ group }) => (group === undefined ? {} : { selector: { groups: [group] } }),
  complete: (fields) => ({ name: fields['id'], ...fields }),
  columns: [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'MONITORS', cell: ({ monitors }) => String(monitors.length) },
    { title: 'STATUS PAGES', cell: ({ statusPages }) => statusPages.join(', ') },
    { title: 'SLAS', cell: ({ slas }) => slas.join(', ') },
    { title: 'CHANNELS', cell: ({ channels }) => channels.join(', ') },
  ],
};

export const command = (context: Context): Command =>
  resourceCommand(VIEW, context).addCommand(removeCommand(context));
