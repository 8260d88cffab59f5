/** `trustmonitor personal-channels` */
import { PERSONAL_CHANNEL_KIND, type FiledPersonalChannel } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';

const VIEW: View<FiledPersonalChannel> = {
  kind: PERSONAL_CHANNEL_KIND,
  examples: {
    add: ['ada-mail person=ada@example.com by=mail to=ada@example.com'],
    edit: ['ada-mail after=5m'],
  },
  columns: [
    { title: 'CHANNEL', cell: ({ id }) => id },
    { title: 'PERSON', cell: ({ person }) => person },
    { title: 'BY', cell: ({ by, channel }) => channel?.type ?? by },
    { title: 'AFTER', cell: ({ after = '' }) => String(after) },
  ],
};

export const command = (context: Context): Command => resourceCommand(VIEW, context);
