/** `trustmonitor context` */
import { Command } from 'commander';
import { chooseLogin, readLogins, writeLogins } from '@trustmonitor/cli-base/api/logins';
import type { Context } from '@trustmonitor/cli-base/context';
import { jsonOption, type JsonOption } from '../../platform/input/options.ts';
import { mentionPrecedence } from './saved.ts';

export function command(context: Context): Command {
  const { settings, terminal } = context;
  return new Command('context')
    .argument('[context]', 'make this one the current context')
    .option(...jsonOption)
    .action(async (name: string | undefined, { json = false }: JsonOption) => {
      const logins = await readLogins(settings);
      const current = chooseLogin(logins, name);
      if (current !== logins[0])
        await writeLogins(settings, [current, ...logins.filter((one) => one !== current)]);
      const rows = logins
        .map((one) => ({ name: one.name, url: one.url, isCurrent: one === current }))
        .toSorted((a, b) => a.name.localeCompare(b.name));
      if (json) terminal.json(rows);
      else
        terminal.table(rows, [
          { title: 'NAME', cell: (row) => row.name },
          { title: 'SERVER', cell: ({ url }) => url },
          { title: 'CURRENT', cell: ({ isCurrent }) => (isCurrent ? 'yes' : '') },
        ]);
      mentionPrecedence(current.name, context);
    });
}
