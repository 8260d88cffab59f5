/** `trustmonitor monitors deleted|restore` */
import { DeletedMonitorResource, RESTORABLE_DAYS, RestoreResult } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { ago, instant, plural } from '@trustmonitor/cli-base/output/words';
import { connectToChange } from '../../platform/ask-first.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { findNamed, noSuch } from '../../platform/names/match.ts';
import { mayBeId } from '../../platform/names/resolve.ts';

const listDeleted = (api: ApiClient, q?: string) =>
  api.list('/v1/deleted-monitors', DeletedMonitorResource, q ? { q } : {});

export function deletedCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('deleted'))
    .description(`list the monitors that were deleted in the last ${RESTORABLE_DAYS} days`)
    .argument('[search]', 'a part of the id, name, group or target')
    .action(async (search: string | undefined, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const all = await listDeleted(await connectApi(options, settings), search);
      if (options.json === true) terminal.json(all);
      else if (all.length > 0) printDeleted(all, { settings, terminal });
      else {
        const which = search ? 'that matches ' : '';
        terminal.say(`No monitor ${which}was deleted in the last ${RESTORABLE_DAYS} days.`);
      }
    });
}

function printDeleted(
  all: readonly DeletedMonitorResource[],
  { settings, terminal }: Pick<Context, 'settings' | 'terminal'>,
): void {
  const nowMs = Date.now();
  terminal.table(all, [
    { title: 'MONITOR', cell: ({ id }) => id },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'DELETED', cell: ({ deletedAt }) => ago(deletedAt, nowMs) },
    {
      title: 'RESTORABLE UNTIL',
      cell: (one) => (one.obstacle === null ? instant(one.restorableUntil) : '-'),
    },
    { title: 'TARGET', cell: ({ target }) => target },
  ]);
  for (const { id, obstacle } of all.filter((one) => one.obstacle !== null))
    terminal.print(terminal.paint('yellow', printable(`${id} cannot be restored. ${obstacle}`)));
  terminal.say(`To restore one: ${settings.commandName} monitors restore MONITOR`);
}

const STATES = { restore: 'is restored', unchanged: 'is not deleted', refused: 'is not restored' };

export function restoreCommand(context: Context): Command {
  const { terminal } = context;
  return withApiData(new Command('restore'))
    .description('restore deleted monitors, with their secrets')
    .argument('<deleted...>', 'their ids or names')
    .action(async (texts: string[], _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectToChange(options, context);
      const ids = await findIds(api, texts);
      const result = await api.post('/v1/deleted-monitors/restore', RestoreResult, { ids });
      const refused = result.monitors.filter(({ change }) => change === 'refused').length;
      if (refused > 0) context.exitCode = EXIT.failed;
      if (options.json === true) {
        terminal.json(result);
        return;
      }
      for (const { id, change, notes } of result.monitors)
        terminal.print(printable([`${id} ${STATES[change]}.`, ...notes].join(' ')));
      const rest = refused === 0 ? '' : `; ${refused} refused`;
      if (result.monitors.length > 1)
        terminal.say(`Restored ${plural(result.restored, 'monitor')}${rest}.`);
    });
}

/** An id that is not listed is passed on, so that the server says why. */
async function findIds(api: ApiClient, texts: readonly string[]): Promise<string[]> {
  const all = await listDeleted(api);
  const listed = new Set(all.map(({ id }) => id));
  const ids: string[] = [];
  for (const text of texts) {
    // `restore shop`, run twice, must not go on to another monitor whose name is shop.
    const isId =
      listed.has(text) || (mayBeId('monitor', text) && !(await api.lacks(`/v1/monitors/${text}`)));
    const id = isId ? text : findNamed(all, text, 'deleted monitor')?.id;
    if (id === undefined && !mayBeId('monitor', text))
      throw noSuch('deleted monitor', text, all, '`trustmonitor monitors deleted` lists them');
    ids.push(id ?? text);
  }
  return ids;
}
