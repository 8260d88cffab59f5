/** `trustmonitor channels`, with `test`, `approve` and `deliveries` */
import { route } from '@trustmonitor/client';
import {
  idWithName,
  Channel,
  ChannelSample,
  DeliveryResource,
  SessionResource,
  TrustMonitorError,
  CHANNEL_KIND,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { isConfirmed } from '../../platform/input/confirm.ts';
import { positiveInteger, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';

const VIEW: View<Channel> = {
  kind: CHANNEL_KIND,
  examples: {
    add: [
      'ops type=slack url=https://hooks.slack.com/services/T0/B0/KEY',
      'bakery type=slack url=https://hooks.slack.com/services/T0/B1/KEY only.groups=Bakery',
      'hook type=webhook url=https://example.com/alerts',
      'mail type=email host=smtp.example.com from=alerts@example.com to=ada@example.com',
    ],
    edit: ['ops timezone=Europe/Berlin', 'mail to=ada@example.com,ben@example.com'],
  },
  note: `Every channel gets every alert, unless the routing or a monitor's alerts say
otherwise. One with \`only\` gets just the outages of those monitors, besides all
routing. \`channels test ID\` sends a test message.`,
  none: null,
  columns: [
    { title: 'CHANNEL', cell: idWithName },
    { title: 'TYPE', cell: ({ type, only }) => (only ? `${type}, limited` : type) },
  ],
  async warn({ id, only }, { api, terminal }) {
    if (only === undefined) return;
    const sample = await api.post('/v1/channel-samples', ChannelSample, { only }).catch(() => null);
    if (sample?.monitors === 0)
      terminal.say(`Warning: ${id} matches no monitor, so it gets nothing. Check its only.`);
  },
};

export function command(context: Context): Command {
  return resourceCommand(VIEW, context)
    .addCommand(testCommand(context))
    .addCommand(approveCommand(context))
    .addCommand(deliveriesCommand(context));
}

function testCommand(context: Context): Command {
  return withApiData(new Command('test'))
    .description('send a test message')
    .argument('<channel>', 'its id or name')
    .action(async (id: string, options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const delivery = await api.post(route('/v1/channels/{id}/test', { id }), DeliveryResource);
      if (options.json === true) terminal.json(delivery);
      else if (delivery.state === 'pending')
        terminal.print(
          `${id} has queued the test message. For the outcome, run: ${settings.commandName} channels deliveries ${id}`,
        );
      else if (delivery.lastError === null) terminal.print(`${id} accepted the test message.`);
      else terminal.print(`${id} did not accept the test message: ${delivery.lastError}`);
      if (delivery.lastError !== null) context.exitCode = EXIT.failed;
    });
}

function approveCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('approve'))
    .description('let an email channel carry invitations and reset links')
    .argument('<channel>', 'its id or name')
    .action(async (id: string, options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      const { scopes } = await api.get('/v1/session', SessionResource);
      if (!scopes.includes('admin')) {
        throw new TrustMonitorError('auth.forbidden', 'only an admin can approve a channel', {
          hint: 'Use a token with the scope admin.',
        });
      }
      const path = route('/v1/channels/{id}', { id });
      const channel = await api.get(path, Channel);
      if (channel.type !== 'email') {
        throw new TrustMonitorError('input.invalid', `${id} is not an email channel`, {
          hint: `To see the types, run: ${settings.commandName} channels`,
        });
      }
      if (channel.only !== undefined) {
        throw new TrustMonitorError(
          'input.invalid',
          `${id} is limited, and carries no sign-in mail`,
          {
            hint: 'Approve an email channel without only.',
          },
        );
      }
      // The settings that are shown are those that are written back.
      terminal.say(JSON.stringify(channel, null, 2));
      const question = `Whoever reads mail at ${channel.host} can take over accounts. Approve ${id}?`;
      if (!(await isConfirmed(terminal, question))) {
        throw new TrustMonitorError('input.invalid', 'nothing was approved');
      }
      const approved = await api.put(path, Channel, channel);
      if (options.json === true) terminal.json(approved);
      else terminal.print(`Approved ${id} for sign-in mail.`);
    });
}

function deliveriesCommand(context: Context): Command {
  return withApiData(new Command('deliveries'))
    .description('show the delivery log of a channel, newest first')
    .argument('<channel>', 'its id or name')
    .option('--limit <count>', 'maximum number', positiveInteger, 20)
    .action(async (id: string, options: ApiDataOptions & { readonly limit: number }) => {
      const api = await connectApi(options, context.settings);
      const path = route('/v1/channels/{id}/deliveries', { id });
      const deliveries = await api.list(path, DeliveryResource, { limit: options.limit });
      if (options.json === true) context.terminal.json(deliveries);
      else context.terminal.table(deliveries, DELIVERY_COLUMNS);
    });
}

const COLOURS = { delivered: 'green', pending: 'yellow', given_up: 'red' } as const;

const DELIVERY_COLUMNS: Column<DeliveryResource>[] = [
  { title: 'WRITTEN', cell: ({ createdAt }) => instant(createdAt) },
  { title: 'MESSAGE', cell: ({ type }) => type },
  {
    title: 'STATE',
    cell: ({ state }) => ({ text: state.replace('_', ' '), colour: COLOURS[state] }),
  },
  { title: 'TRIES', cell: ({ attempts }) => String(attempts), align: 'right' },
  { title: 'LAST ERROR', cell: ({ lastError }) => lastError ?? '' },
];
