/** `trustmonitor server run` */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { parseEnvFile } from '@trustmonitor/cli-base/data-folder/env-file';
import { readSettingsText } from '@trustmonitor/supervisor/server/settings-file';
import { launcherScript, runScript } from '@trustmonitor/supervisor/stack/scripts';

/** `server` without its other commands, whose code a running server would hold. */
export const command = (context: Context): Command =>
  new Command('server').addCommand(runCommand(context));

export function runCommand(context: Context): Command {
  return new Command('run')
    .description('run the server in the foreground, with server.env as its environment')
    .option('--settings <file>', 'read this server.env first')
    .action(async ({ settings: file }: { settings?: string }) => {
      if (file === undefined)
        return (await import('@trustmonitor/supervisor/run-server')).runServer(context);
      // In a new process, because Node.js reads some of the settings when it starts.
      const { values } = parseEnvFile(await readSettingsText({ settings: file, scope: 'folder' }));
      const env = { ...context.settings.environment, ...Object.fromEntries(values) };
      context.exitCode = await runScript(launcherScript(), env, ['server', 'run']);
    });
}
