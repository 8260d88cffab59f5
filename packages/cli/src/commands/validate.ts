/** `trustmonitor validate PATH` */
import { betterAsWarnings } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '../context.ts';
import { EXIT } from '../exit.ts';
import { jsonOption, type JsonOption } from '../input/options.ts';
import { loadMonitors, type LoadedMonitors } from '../monitors-file/load.ts';
import { plural } from '../output/words.ts';
import { reportFaults } from './apply/send.ts';

const HELP = `
Examples:
  trustmonitor validate monitors.yaml
  trustmonitor validate monitors/ --json | jq -r '.faults[] | "\\(.file):\\(.line) \\(.what)"'

Every error is shown with file, line and column. No server is needed, and secrets need not be set:
a value such as { secret: "\${API_TOKEN}" } is checked without its variable, as in a pull request's build.
`;

export function command(context: Context): Command {
  return new Command('validate')
    .argument('<path>', 'file, or folder of *.yaml files')
    .option(...jsonOption)
    .addHelpText('after', HELP)
    .action(async (path: string, options: JsonOption) => {
      const { terminal, settings } = context;
      const result = await loadMonitors(path, settings.environment, { allowUnset: true });
      const faults = result.ok ? [] : result.faults;
      const unsetSecrets = result.ok ? result.loaded.unsetSecrets : [];
      const hints = result.ok ? hintsFor(result.loaded) : [];
      if (options.json === true)
        terminal.json({
          valid: result.ok,
          faults,
          unsetSecrets,
          ...(hints.length > 0 && { hints }),
        });
      else if (result.ok) printValid(path, result.loaded, context);
      else reportFaults(faults, terminal);
      if (options.json !== true) for (const hint of hints) terminal.say(hint);
      if (!result.ok) context.exitCode = EXIT.usage;
    });
}

function hintsFor({ body: { defaults, monitors } }: LoadedMonitors): string[] {
  const texts = [defaults, ...monitors].flatMap(({ assertions }) => betterAsWarnings(assertions));
  return [...new Set(texts)].map(
    (text) =>
      `Hint: under assertions, "${text}" opens an incident and costs uptime. ` +
      'To be warned instead, move it to warn (docs/warnings.md).',
  );
}

function printValid(
  path: string,
  { body, unsetSecrets }: LoadedMonitors,
  { terminal }: Context,
): void {
  const found = [plural(body.monitors.length, 'monitor'), plural(body.channels.length, 'channel')];
  terminal.say(`${path} is valid: ${found.join(', ')}.`);
  if (unsetSecrets.length === 0) return;
  terminal.say(`To plan or apply it, set (or NAME_FILE): ${unsetSecrets.join(', ')}.`);
}
