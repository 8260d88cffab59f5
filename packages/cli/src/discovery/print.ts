/** `--print`: what is deployed now, as a monitors file. */
import { validateMonitor } from '@trustmonitor/probes/validate';
import { MONITOR_KIND } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { printSecretNames } from '../platform/monitors-file/secret-names.ts';
import { exportFile, yamlOf } from '../platform/monitors-file/write.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { plural } from '@trustmonitor/cli-base/output/words';
import { originOf, type Source } from './source.ts';
import { findMonitors } from './wanted.ts';

export async function printMonitors(
  source: Source,
  { all, owner }: { readonly all: boolean; readonly owner: string | undefined },
  context: Context,
): Promise<void> {
  const { terminal } = context;
  const { objects } = await source.read(true);
  const choice = { prefix: source.prefix, all, stored: new Map() };
  const { wanted, problems, notes } = findMonitors(objects, choice);
  const monitors = wanted.map(({ input }) => validateMonitor(input, {}).monitor);
  const options = { owner: owner ?? null, keepsSecrets: false };
  const { document, secrets } = exportFile(new Map([[MONITOR_KIND, monitors]]), options);
  terminal.print(yamlOf(document).trimEnd());

  const lines = [...problems, ...notes].map(({ object, text }) => `${originOf(object)}: ${text}`);
  for (const line of new Set(lines)) terminal.say(printable(line));
  terminal.say(`Found ${plural(monitors.length, 'monitor')}.`);
  if (monitors.length === 0 && !all) {
    terminal.say(`Set ${source.prefix}discover to true on what to monitor, or give --all.`);
  }
  printSecretNames('Set these', secrets, terminal);
  if (problems.length > 0) context.exitCode = EXIT.usage;
}
