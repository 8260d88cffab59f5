/** `trustmonitor routing` */
import { ROUTING_KIND } from '@trustmonitor/protocol';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';

const VIEW: View = {
  kind: ROUTING_KIND,
  summaries: { show: 'show the routing; while it is empty, every channel gets every alert' },
  examples: {
    edit: [
      'notify=ops remindEvery=1h',
      'escalate.0.after=10m escalate.0.notify=rotation:primary',
      'routes.0.match.groups=shop routes.0.notify=mail',
    ],
  },
};

export const command = (context: Context): Command => resourceCommand(VIEW, context);
