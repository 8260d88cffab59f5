/** `trustmonitor console` */
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import { localPaths, type ApiOptions } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import { isStackStarting } from '../../platform/data-folder/starting.ts';
import { withApi } from '../../platform/input/options.ts';
import { until } from '../../platform/until.ts';

/** A first start creates a database, which takes minutes on a slow disk. */
const START_LIMIT_MS = 300_000;

export function command(context: Context): Command {
  return withApi(new Command('console')).action(async (options: ApiOptions) => {
    if ((options.url ?? context.settings.apiUrl) === null) await waitForStart(options, context);
    const api = await connectApi(options, context.settings);
    context.terminal.print(await api.signInLink());
  });
}

async function waitForStart(options: ApiOptions, { settings, terminal }: Context): Promise<void> {
  const isStarting = () => isStackStarting(localPaths(options, settings), settings);
  if (!(await isStarting())) return;
  terminal.say('Waiting for TrustMonitor to start…');
  await until(async () => ((await isStarting()) ? null : true), { withinMs: START_LIMIT_MS });
}
