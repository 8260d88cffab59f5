/** `trustmonitor coordinator`: runs only the coordinator, for custom deployments. */
import { Command } from 'commander';
import { action, type Context } from '../context.ts';
import { coordinatorScript, runProcess } from '../stack/scripts.ts';

export function command(context: Context): Command {
  return new Command('coordinator').action(
    action(context, () => runProcess(coordinatorScript(), context.settings.environment)),
  );
}
