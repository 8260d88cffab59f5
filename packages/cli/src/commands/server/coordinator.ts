/** `trustmonitor coordinator`: runs only the coordinator, for custom deployments. */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { coordinatorScript, runScript } from '@trustmonitor/supervisor/stack/scripts';

export function command(context: Context): Command {
  return new Command('coordinator').action(async () => {
    context.exitCode = await runScript(coordinatorScript(), context.settings.environment);
  });
}
