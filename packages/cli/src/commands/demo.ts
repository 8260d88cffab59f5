/** `trustmonitor demo break|slow|wrong|restore|status` */
import { Command, Option } from 'commander';
import type { Context } from '../context.ts';
import { controlDemo } from '../demo-target/control-client.ts';
import { describeState, type DemoMode } from '../demo-target/modes.ts';
import { dataOption, jsonOption, type JsonOption } from '../input/options.ts';

interface Options extends JsonOption {
  readonly data?: string;
  readonly hard?: boolean;
  readonly region?: string[];
}

export function command(context: Context): Command {
  const demo = new Command('demo');
  /** Without a mode, the subcommand only reads the state. */
  const add = (name: string, description: string, mode?: DemoMode) =>
    demo
      .command(name)
      .description(description)
      .option(...dataOption)
      .option(...jsonOption)
      .action((options: Options) => run(options.hard === true ? 'closed' : mode, options, context));
  const region = ['--region <name...>', 'only for agents in these regions'] as const;
  add('break', 'make the demo target answer 503', 'broken')
    .addOption(new Option('--hard', 'refuse all connections instead').conflicts('region'))
    .option(...region);
  add('slow', 'make it respond too slowly for its monitor', 'slow').option(...region);
  add('wrong', 'make it lose orders while still returning 200', 'wrong').option(...region);
  add('restore', 'restore normal responses', 'ok').alias('mend');
  add('status', 'show the state of the demo target');
  return demo;
}

async function run(mode: DemoMode | undefined, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { data, json, region: regions = [] } = options;
  const { url, state } = await controlDemo(data, settings, mode ? { mode, regions } : null);
  if (json === true) terminal.json({ url, ...state });
  else terminal.print(`The demo target ${url} ${describeState(state)}.`);
}
