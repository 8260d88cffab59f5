/** `trustmonitor rotations` */
import { ROTATION_KIND, Rotation } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';

const VIEW: View<Rotation> = {
  kind: ROTATION_KIND,
  examples: {
    add: [
      'primary people=ada@example.com,ben@example.com start=2027-01-04T09:00 every=7d timezone=Europe/Berlin',
    ],
    edit: ['primary every=14d'],
  },
  note: `Its people need accounts (\`users add\`). It gets the alerts that are routed to it,
as by \`routing edit notify=rotation:primary\`.`,
  answers: { read: Rotation, write: Rotation },
  columns: [
    { title: 'ROTATION', cell: ({ id }) => id },
    { title: 'PEOPLE', cell: ({ people }) => people?.join(', ') ?? 'from a calendar' },
    { title: 'TIME ZONE', cell: ({ timezone }) => timezone },
  ],
};

export const command = (context: Context): Command => resourceCommand(VIEW, context);
