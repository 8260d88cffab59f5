/** `trustmonitor monitors pause|resume|delete`, which take several monitors at once. */
import {
  BulkResult,
  isTrustMonitorError,
  MONITOR_KIND,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '../../platform/context.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';

const ACTIONS = {
  pause: ['paused', 'stop checking monitors, and close their open incidents'],
  resume: ['running', 'check paused monitors again'],
  delete: ['deleted', 'delete monitors; their history stays'],
} as const;

/** Each costs a request. */
const MAX_WARNINGS = 10;

export function bulkCommand(action: keyof typeof ACTIONS, context: Context): Command {
  const [state, description] = ACTIONS[action];
  return withApiData(new Command(action))
    .description(description)
    .argument('<monitors...>', 'their ids; all of them change, or none')
    .action(async (ids: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectToChange(options, context);
      const { foreseeUndoing } = await import('../../platform/verbs/effects.ts');
      const notes = await Promise.all(
        ids
          .slice(0, action === 'resume' ? 0 : MAX_WARNINGS)
          .map((id) => foreseeUndoing(api, MONITOR_KIND, id)),
      );
      const result = await api
        .post('/v1/bulk', BulkResult, { action, ids: [...new Set(ids)] })
        .catch(withoutPointer);
      if (options.json === true) context.terminal.json(result);
      else for (const { id } of result.monitors) context.terminal.print(`${id} is ${state}.`);
      for (const note of notes.flat()) context.terminal.say(note);
    });
}

/** The message names the monitor, and its place in the request means nothing on the command line. */
function withoutPointer(error: unknown): never {
  if (!isTrustMonitorError(error) || !error.where?.startsWith('/ids/')) throw error;
  const { code, message, fields, hint } = error;
  throw new TrustMonitorError(code, message, { fields, hint, cause: error });
}
