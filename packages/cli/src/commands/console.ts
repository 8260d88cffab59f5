/** `trustmonitor console` */
import { Command } from 'commander';
import { connectApi } from '../api/client.ts';
import type { ApiOptions } from '../api/locate.ts';
import type { Context } from '../context.ts';
import { withApi } from '../input/options.ts';

export function command(context: Context): Command {
  return withApi(new Command('console')).action(async (options: ApiOptions) => {
    const api = await connectApi(options, context.settings);
    context.terminal.print(await api.signInLink());
  });
}
