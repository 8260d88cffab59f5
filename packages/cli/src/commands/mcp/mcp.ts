/** `trustmonitor mcp` */
import { Command, InvalidArgumentError } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi } from '../../platform/input/options.ts';
import { ACTIONS, type Action } from './tool.ts';

const HELP = `
Examples:
  trustmonitor mcp --url https://monitor.example --token-file token
  trustmonitor mcp --allow check,acknowledge,silence

An assistant starts this command and talks to it on stdin and stdout. Without --allow it can only
read and plan, whatever the token allows. See docs/mcp.md.
`;

export function command(context: Context): Command {
  return withApi(new Command('mcp'))
    .option(
      '--allow <actions>',
      `also offer these, separated by commas: ${ACTIONS.join(', ')}`,
      actions,
    )
    .addHelpText('after', HELP)
    .action(async (options: ApiOptions & { readonly allow?: readonly Action[] }, self: Command) => {
      const { serveTools } = await import('./server.ts');
      await serveTools({
        version: self.parent?.version() ?? '',
        allowed: options.allow ?? [],
        connect: () => connectApi(options, context.settings),
      });
    });
}

function actions(text: string, before: readonly Action[] = []): Action[] {
  const named = text.split(',').map((name) => {
    const action = ACTIONS.find((one) => one === name.trim());
    if (action !== undefined) return action;
    throw new InvalidArgumentError(`It must be some of ${ACTIONS.join(', ')}.`);
  });
  return [...before, ...named];
}
