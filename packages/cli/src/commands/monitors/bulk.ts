/** `trustmonitor monitors pause|resume|delete`, which take several monitors at once. */
import {
  BulkResult,
  isEverything,
  isTrustMonitorError,
  MONITOR_KIND,
  RESTORABLE_DAYS,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  filterMonitors,
  withFilter,
  type FilterOptions,
} from '../../platform/input/monitor-filter.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { hasSelector, selectorOf } from '../../platform/input/selector.ts';
import { plural } from '@trustmonitor/cli-base/output/words';

const ACTIONS = {
  pause: ['paused', 'Paused', 'stop checking monitors, and close their open incidents'],
  resume: ['running', 'Resumed', 'check paused monitors again'],
  delete: [
    'deleted',
    'Deleted',
    `delete monitors; they can be restored for ${RESTORABLE_DAYS} days`,
  ],
} as const;
type Action = keyof typeof ACTIONS;

interface Options extends ApiDataOptions {
  readonly all?: boolean;
  readonly dryRun?: boolean;
}

/** Each costs a request. */
const MAX_WARNINGS = 10;
const MONITORS_HELP = 'their ids or names; all of them change, or none';

export function deleteCommand(context: Context): Command {
  return withApiData(new Command('delete'))
    .description(ACTIONS.delete[2])
    .argument('<monitors...>', MONITORS_HELP)
    .action(async (ids: string[], _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      await change('delete', ids, await connectToChange(options, context), options, context);
    });
}

export function switchCommand(action: 'pause' | 'resume', context: Context): Command {
  return withApiData(withFilter(new Command(action)))
    .description(ACTIONS[action][2])
    .argument('[monitors...]', MONITORS_HELP)
    .option('--all', 'every monitor')
    .option('--dry-run', 'say what it would do, and change nothing')
    .addHelpText(
      'after',
      `
All selectors must match.

Examples:
  $ trustmonitor monitors ${action} "Bakery website"
  $ trustmonitor monitors ${action} --group shop --label env=staging`,
    )
    .action(async (named: string[], _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<Options & FilterOptions>();
      requireOneChoice(action, named, options);
      const api = await connectToChange(options, context);
      const ids = named.length > 0 ? named : await selectIds(api, options);
      await change(action, ids, api, options, context);
    });
}

/** A variable that is not set, or a lone `*`, must not select every monitor. */
function requireOneChoice(
  action: Action,
  named: readonly string[],
  options: Options & FilterOptions,
): void {
  const [isSelecting, hasState] = [hasSelector(options), options.state.length > 0];
  const ways = [named.length > 0, isSelecting || hasState, options.all === true];
  const count = ways.filter(Boolean).length;
  const hint = `name monitors, or select them with --monitor, --group, --label or --state, or ${action} every one with --all`;
  const refuse = (message: string) => new TrustMonitorError('input.invalid', message, { hint });
  if (count === 0) throw refuse(`no monitor to ${action} is named`);
  if (count > 1) throw refuse('names, selectors and --all cannot be combined');
  if (isSelecting && !hasState && options.label.length === 0 && isEverything(selectorOf(options)))
    throw refuse('this selects every monitor, which needs --all');
}

async function selectIds(api: ApiClient, options: FilterOptions): Promise<string[]> {
  const ids = filterMonitors(await api.monitors(), options).map(({ id }) => id);
  if (ids.length > 0) return ids;
  throw new TrustMonitorError('not_found', 'no monitor matches, so nothing was changed', {
    hint: '`trustmonitor monitors` lists them with their states and groups',
  });
}

async function change(
  action: Action,
  ids: readonly string[],
  api: ApiClient,
  { json, dryRun }: Options,
  { settings, terminal }: Context,
): Promise<void> {
  const [state, done] = ACTIONS[action];
  const { foreseeUndoing } = await import('../../platform/verbs/effects.ts');
  const notes = await Promise.all(
    ids
      .slice(0, action === 'resume' ? 0 : MAX_WARNINGS)
      .map((id) => foreseeUndoing(api, MONITOR_KIND, id)),
  );
  const result = await api
    .post('/v1/bulk', BulkResult, {
      action,
      ids: [...new Set(ids)],
      // `delete` takes no selector: each monitor was named, as in a deletion of one.
      ...(action === 'delete' && { includeOwned: true }),
      ...(dryRun && { dryRun }),
    })
    .catch(withoutPlace);
  const { monitors, matched, changed } = result;
  if (json === true) terminal.json(result);
  else {
    const verb = dryRun ? 'would be' : 'is';
    for (const one of monitors)
      terminal.print(`${one.id} ${one.change === 'unchanged' ? 'is already' : verb} ${state}.`);
    const rest = matched === changed ? '' : `; ${matched - changed} already ${state}`;
    const total = `${dryRun ? `Would ${action}` : done} ${plural(changed, 'monitor')}${rest}.`;
    if (matched > 1) terminal.say(total);
    if (action === 'delete' && !dryRun) {
      const named = monitors.map(({ id }) => id).join(' ');
      terminal.say(
        `To undo it within ${RESTORABLE_DAYS} days: ${settings.commandName} monitors restore ${named}`,
      );
    }
  }
  for (const note of notes.flat()) terminal.say(note);
  if (dryRun) terminal.say('This was a dry run: nothing was changed.');
}

/** The message names the monitor, and its place in the request means nothing on the command line. */
function withoutPlace(error: unknown): never {
  if (!isTrustMonitorError(error) || !error.where?.startsWith('/ids/')) throw error;
  const { code, parts, fields, hint } = error;
  throw new TrustMonitorError(code, parts, { fields, hint, cause: error });
}
