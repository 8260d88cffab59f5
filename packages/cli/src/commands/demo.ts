/** `trustmonitor demo break|slow|wrong|mend|status` */
import { Command, Option } from 'commander';
import { action, type Context } from '../context.ts';
import { controlOf } from '../demo-target/control-client.ts';
import { describeState, type DemoMode, type DemoState } from '../demo-target/modes.ts';
import { dataOption, jsonOption, type JsonOption } from '../input/options.ts';

interface Options extends JsonOption {
  readonly data?: string;
  readonly hard?: boolean;
  readonly region?: string[];
}

interface Trouble {
  readonly name: string;
  readonly what: string;
  readonly modeFor: (options: Options) => DemoMode;
}

/** What can be done to the demo target. */
const TROUBLES: readonly Trouble[] = [
  {
    name: 'break',
    what: 'make the demo target answer 503',
    modeFor: ({ hard }) => (hard === true ? 'closed' : 'broken'),
  },
  {
    name: 'slow',
    what: 'make it respond too slowly for its monitor',
    modeFor: () => 'slow',
  },
  {
    name: 'wrong',
    what: 'make it lose orders while still returning 200',
    modeFor: () => 'wrong',
  },
  { name: 'mend', what: 'make it answer as it should', modeFor: () => 'ok' },
];

export function command(context: Context): Command {
  const demo = new Command('demo');
  for (const trouble of TROUBLES) demo.addCommand(troubleCommand(trouble, context));
  return demo.addCommand(statusCommand(context));
}

function troubleCommand({ name, what, modeFor }: Trouble, context: Context): Command {
  const command = new Command(name)
    .description(what)
    .option(...dataOption)
    .option(...jsonOption);
  if (name === 'break') {
    const hard = new Option('--hard', 'refuse connections (of everybody) instead');
    command.addOption(hard.conflicts('region'));
  }
  if (name !== 'mend') command.option('--region <name...>', 'only for agents in these regions');
  return command.action(
    action(context, async (options: Options) => {
      const control = await controlOf(options.data, context.settings);
      const state = { mode: modeFor(options), regions: options.region ?? [] };
      print(await control.set(state), control.url, options, context);
      return undefined;
    }),
  );
}

function statusCommand(context: Context): Command {
  return new Command('status')
    .description('control the demo target')
    .option(...dataOption)
    .option(...jsonOption)
    .action(
      action(context, async (options: Options) => {
        const control = await controlOf(options.data, context.settings);
        print(await control.get(), control.url, options, context);
        return undefined;
      }),
    );
}

function print(state: DemoState, url: string, { json }: Options, { terminal }: Context): void {
  if (json === true) terminal.json({ url, ...state });
  else terminal.print(`The demo target ${url} ${describeState(state)}.`);
}
