/** `trustmonitor monitors key-exchanges` */
import { KeyExchangeResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';

const COLUMNS: Column<KeyExchangeResource>[] = [
  { title: 'MONITOR', cell: ({ monitor }) => monitor },
  {
    title: 'POST-QUANTUM',
    cell({ postQuantum }) {
      if (postQuantum === null) return 'unknown';
      return postQuantum ? { text: 'yes', colour: 'green' } : { text: 'no', colour: 'yellow' };
    },
  },
  { title: 'KEY EXCHANGE', cell: ({ keyExchange }) => keyExchange ?? '' },
  { title: 'TARGET', cell: ({ target }) => target },
];

export function keyExchangesCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('key-exchanges'))
    .description('list which monitored sites are post-quantum')
    .option('--classic', 'only those that are not, or are unknown')
    .action(async (_own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions & { readonly classic?: true }>();
      const api = await connectApi(options, settings);
      const all = await api.list('/v1/key-exchanges', KeyExchangeResource, {});
      const shown = options.classic ? all.filter(({ postQuantum }) => postQuantum !== true) : all;
      if (options.json === true) terminal.json(shown);
      else if (shown.length > 0) terminal.table(shown, COLUMNS);
      else if (all.length > 0) terminal.say('No monitor has a classic key exchange.');
      else terminal.say('No monitor has passed a check over TLS.');
    });
}
