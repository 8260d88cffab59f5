/** `trustmonitor agents function`, and its `connect` and `disconnect` */
import { route } from '@trustmonitor/client';
import { BorrowedPlacesResource, FunctionResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi, withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { createCommand } from './create.ts';
import { connectToChange } from '../../../platform/ask-first.ts';

export function functionCommand(context: Context): Command {
  const { terminal, settings } = context;
  const apiOf = (command: Command) =>
    connectToChange(command.optsWithGlobals<ApiDataOptions>(), { settings, terminal });
  const connect = withApi(new Command('connect'))
    .description('start asking a deployed function')
    .argument('<name>', 'its name')
    .argument('<address>', 'the URL that its deployment printed')
    .action(async (agent: string, url: string, _own: unknown, command: Command) => {
      const api = await apiOf(command);
      await api.put(route('/v1/functions/{agent}', { agent }), FunctionResource, { url });
      terminal.say(`${agent} verifies failures and recoveries from now on.`);
    });
  const disconnect = withApi(new Command('disconnect'))
    .description('stop asking a function')
    .argument('<name>', 'its name')
    .action(async (agent: string, _own: unknown, command: Command) => {
      await (await apiOf(command)).delete(route('/v1/functions/{agent}', { agent }));
      terminal.say(
        `${agent} is not asked any more. "${settings.commandName} keys revoke" ends its key.`,
      );
    });
  return withApiData(new Command('function'))
    .description('list function agents, which verify failures and recoveries')
    .action(async (_own: unknown, command: Command) => {
      const api = await apiOf(command);
      const { functions } = await api.get('/v1/borrowed-places', BorrowedPlacesResource);
      if (command.optsWithGlobals<ApiDataOptions>().json === true) terminal.json(functions);
      else printFunctions(functions, context);
    })
    .addCommand(createCommand(context, 'lambda'))
    .addCommand(createCommand(context, 'workers'))
    .addCommand(connect)
    .addCommand(disconnect);
}

function printFunctions(functions: readonly FunctionResource[], { terminal }: Context): void {
  terminal.table(functions, [
    { title: 'FUNCTION', cell: ({ agent }) => agent },
    { title: 'VOTING GROUP', cell: ({ group }) => group },
    { title: 'URL', cell: ({ url }) => url ?? { text: 'not connected', colour: 'yellow' } },
    { title: 'LAST PROBLEM', cell: ({ lastProblem }) => lastProblem ?? '-' },
  ]);
}
