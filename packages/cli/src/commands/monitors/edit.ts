/** `trustmonitor monitors add|pause|resume|delete` */
import { BulkResult, MonitorResource, formatDuration } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '../../platform/context.ts';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { selectorOf } from '../../platform/input/selector.ts';
import { targetFrom } from './check/target.ts';

interface AddOptions extends ApiDataOptions {
  readonly id?: string;
  readonly name?: string;
  readonly interval?: string;
  readonly group?: string;
  readonly label?: string[];
  readonly region?: string[];
  readonly assert?: string[];
}

const ACTIONS = [
  ['pause', 'paused', 'stop checking monitors, and close their open incidents'],
  ['resume', 'running', 'check paused monitors again'],
  ['delete', 'deleted', 'delete monitors; their history stays'],
] as const;

export const editCommands = (context: Context): Command[] => [
  addCommand(context),
  ...ACTIONS.map((action) => actionCommand(action, context)),
];

function addCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('add'))
    .description('create a monitor')
    .argument('<target>', 'what to check, such as https://shop.example/ or tcp://db.example:5432')
    .option('--name <name>', 'its name (default: from the target)')
    .option('--id <id>', 'its id (default: from the name)')
    .option('--interval <duration>', 'how often to check')
    .option('--group <name>', 'its group')
    .option('--label <key=value>', 'a label; repeatable', collect)
    .option('--region <region>', 'a region to check from; repeatable', collect)
    .option('--assert <assertion>', 'an assertion (docs/assertions.md); repeatable', collect)
    .action(async (target: string, _options: unknown, command: Command) => {
      // The parent has options of the same names, and consumes them.
      const options = command.optsWithGlobals<AddOptions>();
      const {
        id,
        name,
        interval,
        group,
        label = [],
        region: regions,
        assert: assertions,
      } = options;
      const { labels } = selectorOf({ monitor: [], group: [], label });
      const body = {
        ...targetFrom(target, (line) => terminal.say(line)),
        id,
        name,
        interval,
        group,
        labels,
        regions,
        assertions,
      };
      const api = await connectToChange(options, { settings, terminal });
      const monitor = await api.post('/v1/monitors', MonitorResource, body);
      if (options.json === true) terminal.json(monitor);
      else {
        terminal.print(`Added ${monitor.id}, checked every ${formatDuration(monitor.intervalMs)}.`);
        terminal.say(`See its verdict: ${settings.commandName} monitors show ${monitor.id}`);
      }
    });
}

function actionCommand(
  [action, state, description]: (typeof ACTIONS)[number],
  context: Context,
): Command {
  return withApiData(new Command(action))
    .description(description)
    .argument('<monitors...>', 'their ids; all of them change, or none')
    .action(async (ids: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectToChange(options, context);
      const result = await api.post('/v1/bulk', BulkResult, { action, ids: [...new Set(ids)] });
      if (options.json === true) context.terminal.json(result);
      else for (const { id } of result.monitors) context.terminal.print(`${id} is ${state}.`);
    });
}
