/** `trustmonitor globalping`, and its `on` and `off` */
import { BorrowedPlacesResource, GlobalpingResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';

export function command(context: Context): Command {
  return withApiData(new Command('globalping'))
    .action(async (options: ApiDataOptions) => {
      const api = await connectApi(options, context.settings);
      const { globalping } = await api.get('/v1/borrowed-places', BorrowedPlacesResource);
      print(globalping, options, context);
    })
    .addCommand(
      switchCommand(context, 'on').description('verify failures and recoveries by Globalping'),
    )
    .addCommand(switchCommand(context, 'off').description('stop asking Globalping'));
}

function switchCommand(context: Context, name: 'on' | 'off'): Command {
  return withApiData(new Command(name)).action(async (_own: unknown, command: Command) => {
    const options = command.optsWithGlobals<ApiDataOptions>();
    const api = await connectApi(options, context.settings);
    const body = { enabled: name === 'on' };
    print(await api.put('/v1/globalping', GlobalpingResource, body), options, context);
  });
}

function print(state: GlobalpingResource, { json }: ApiDataOptions, { terminal }: Context): void {
  if (json === true) terminal.json(state);
  else if (!state.enabled) terminal.print('Globalping is off.');
  else {
    terminal.print(`Globalping is on. Its budget allows ${state.budget} tests now.`);
    terminal.say('The public targets of failing monitors appear in its public measurements.');
    if (state.lastProblem !== null) terminal.print(`The last request failed: ${state.lastProblem}`);
  }
}
