/** `trustmonitor console` */
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { waitForStart } from '../../platform/wait-for-start.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../platform/input/options.ts';

export function command(context: Context): Command {
  return withApi(new Command('console')).action(async (options: ApiOptions) => {
    await waitForStart(options, context);
    const api = await connectApi(options, context.settings);
    context.terminal.print(await api.signInLink());
  });
}
