/** `trustmonitor schema` */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { publishedSchema } from '@trustmonitor/import/monitors-file';

const HELP = `
Example:
  trustmonitor schema > trustmonitor.schema.json

Editors that read "# yaml-language-server: $schema=trustmonitor.schema.json" in the first line of
a monitors file then complete and check it while you write.
`;

export function command(context: Context): Command {
  return new Command('schema').addHelpText('after', HELP).action(() => {
    context.terminal.json(publishedSchema);
  });
}
