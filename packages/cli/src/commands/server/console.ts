/** `trustmonitor console` */
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import { waitForStart } from '../../platform/wait-for-start.ts';
import type { Context } from '../../platform/context.ts';
import { withApi } from '../../platform/input/options.ts';

export function command(context: Context): Command {
  return withApi(new Command('console')).action(async (options: ApiOptions) => {
    await waitForStart(options, context);
    const api = await connectApi(options, context.settings);
    context.terminal.print(await api.signInLink());
  });
}
