/** `trustmonitor validate PATH...` */
import { allowAnyStatus, betterAsWarnings, completeMonitor } from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import {
  jsonOption,
  pathsArgument,
  withEnvFile,
  type EnvFileOption,
  type JsonOption,
} from '../../platform/input/options.ts';
import type { LoadedMonitors } from '@trustmonitor/import/monitors-file';
import { listHints } from '../../platform/monitors-file/hints.ts';
import { loadMonitors } from '@trustmonitor/cli-base/monitors-file/load';
import { findRevealed, type Revealed } from '../../platform/monitors-file/revealed.ts';
import { nameFile } from '@trustmonitor/cli-base/read-within';
import { plural } from '@trustmonitor/cli-base/output/words';
import { reportFaults } from '@trustmonitor/cli-base/monitors-file/send';

const HELP = `
Examples:
  trustmonitor validate monitors.yaml
  trustmonitor validate monitors/ --json | jq -r '.faults[] | "\\(.file):\\(.line) \\(.what)"'

Every error is shown with file, line and column. No server is needed, and secrets need not be set:
a value such as { secret: "\${API_TOKEN}" } is checked without its variable, as in a pull request's build.
`;

export function command(context: Context): Command {
  return withEnvFile(new Command('validate'))
    .argument(...pathsArgument)
    .option(...jsonOption)
    .addHelpText('after', HELP)
    .action(async (paths: string[], options: JsonOption & EnvFileOption) => {
      const { terminal, settings } = context;
      const result = await loadMonitors(paths, settings.environment, {
        allowUnset: true,
        envFile: options.envFile,
      });
      const faults = result.ok ? [] : result.faults;
      const unsetSecrets = result.ok ? result.loaded.unsetSecrets : [];
      const revealed = result.ok ? findRevealed(result.loaded) : [];
      const hints = result.ok ? hintsFor(result.loaded) : [];
      if (options.json === true)
        terminal.json({
          valid: result.ok,
          faults,
          unsetSecrets,
          ...(revealed.length > 0 && { revealed }),
          ...(hints.length > 0 && { hints }),
        });
      else if (result.ok) printValid(paths, result.loaded, context);
      else reportFaults(faults, terminal);
      if (options.json !== true)
        for (const line of [...revealed.map(describe), ...hints]) terminal.say(line);
      if (!result.ok) context.exitCode = EXIT.usage;
    });
}

function hintsFor({ body }: LoadedMonitors): string[] {
  const { defaults, monitors } = body;
  const texts = [defaults, ...monitors].flatMap(({ assertions }) => betterAsWarnings(assertions));
  const costly = [...new Set(texts)].map(
    (text) =>
      `Hint: under assertions, "${text}" opens an incident and costs uptime. ` +
      'To be warned instead, move it to warn (docs/warnings.md).',
  );
  const completed = monitors.map((input) => completeMonitor(input, defaults));
  const neverUp = completed
    .filter(({ check }) => !allowAnyStatus(check.assertions))
    .map(
      ({ id }) =>
        `Hint: ${id} can never be up, because no status passes all of its assertions. ` +
        'To accept several, write one such as "status in 200, 204".',
    );
  return [...neverUp, ...listHints(body), ...costly];
}

function describe({ name, kind, monitors: [first = '', ...others] }: Revealed): string {
  const where =
    others.length === 0 ? first : `${first} and ${plural(others.length, 'other monitor')}`;
  return kind === 'variable'
    ? `Evidence of ${where} would show the value of \${${name}}. If it is confidential, send it as { secret: "\${${name}}" }.`
    : `Evidence of ${where} would show ${name}, which looks like a secret. Send it as a header, or list it in publicFields.`;
}

function printValid(
  paths: readonly string[],
  { body, unsetSecrets }: LoadedMonitors,
  { terminal }: Context,
): void {
  const found = [plural(body.monitors.length, 'monitor'), plural(body.channels.length, 'channel')];
  const subject = `${paths.map(nameFile).join(', ')} ${paths.length === 1 ? 'is' : 'are'}`;
  terminal.say(`${subject} valid: ${found.join(', ')}.`);
  if (unsetSecrets.length === 0) return;
  terminal.say(`To apply it, set (or NAME_FILE): ${unsetSecrets.join(', ')}.`);
}
