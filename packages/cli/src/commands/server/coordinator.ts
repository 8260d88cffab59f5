/** `trustmonitor coordinator`: runs only the coordinator, for custom deployments. */
import { Command } from 'commander';
import type { Context } from '../../platform/context.ts';
import { coordinatorScript, runScript } from '../../supervisor/stack/scripts.ts';

export function command(context: Context): Command {
  return new Command('coordinator').action(async () => {
    context.exitCode = await runScript(coordinatorScript(), context.settings.environment);
  });
}
