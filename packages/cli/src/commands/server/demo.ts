/** `trustmonitor demo break|slow|wrong|warn|restore|status|end` */
import { outbound } from '@trustmonitor/outbound';
import { DEMO_ENDING, TrustMonitorError } from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  describeState,
  parseState,
  type DemoMode,
  type DemoState,
} from '@trustmonitor/supervisor/demo-target/modes';
import { readSecret } from '@trustmonitor/supervisor/demo-target/target-files';
import { dataOption, jsonOption, type JsonOption } from '../../platform/input/options.ts';
import { readDemoEnd, requestDemoEnd } from '@trustmonitor/cli-base/data-folder/demo-end';
import { hasDemoAgents } from '@trustmonitor/supervisor/stack/demo-agents';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { readStackFile } from '@trustmonitor/cli-base/data-folder/stack-file';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { until } from '@trustmonitor/cli-base/until';
import { DEMO_MONITOR_ID } from '@trustmonitor/supervisor/stack/demo';

interface Options extends JsonOption {
  readonly data?: string;
  readonly hard?: boolean;
  readonly wait?: boolean;
  readonly script?: boolean;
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
      .action((options: Options) => run(variantIn(options) ?? mode, options, context));
  const region = ['--region <name...>', 'only for agents in these regions'] as const;
  add('break', 'make the demo target return 503', 'broken')
    .addOption(new Option('--hard', 'refuse all connections instead').conflicts('region'))
    .addOption(new Option('--script', 'break only the script of its page /shop').conflicts('hard'))
    .addOption(
      new Option('--wait', 'return once its incident is open').conflicts(['region', 'script']),
    )
    .option(...region);
  add('slow', 'make it respond too slowly for its monitor', 'slow').option(...region);
  add('wrong', 'make it lose orders while still returning 200', 'wrong').option(...region);
  add(
    'warn',
    'make it limit the rate of checks, which is a warning and no outage',
    'limited',
  ).option(...region);
  add('restore', 'restore normal responses', 'ok');
  add('status', 'show the state of the demo target');
  demo
    .command('end')
    .description('remove the demo’s shop, monitors and regions, and keep what you made')
    .option(...dataOption)
    .option(...jsonOption)
    .action((options: Options) => end(options, context));
  return demo;
}

function variantIn({ hard, script }: Options): DemoMode | undefined {
  if (hard === true) return 'closed';
  return script === true ? 'script' : undefined;
}

const END_WITHIN_MS = 600_000;

/** Waits for a running stack to do it. Throws `stack.not_running` for a folder without a demo. */
async function end(options: Options, { terminal, settings }: Context): Promise<void> {
  const paths = pathsOf(options.data ?? settings.dataDirectory);
  if (hasDemoAgents(paths)) await requestDemoEnd(paths);
  else if ((await readDemoEnd(paths)) === null) {
    throw new TrustMonitorError('stack.not_running', `there is no demo in ${paths.root}`, {
      hint: 'name the data folder of the demo with --data',
    });
  }
  if ((await readStackFile(paths)) !== null) {
    terminal.progress('Waiting for the server to restart without the demo...');
    const isOver = async () => ((await readDemoEnd(paths))?.state === 'ending' ? null : true);
    if ((await until(isOver, { withinMs: END_WITHIN_MS })) === null) {
      throw new TrustMonitorError('stack.not_running', 'the demo has not ended in ten minutes', {
        hint: `see the output of \`${settings.commandName} up\`; its next start ends the demo`,
      });
    }
  }
  const { state, notes } = (await readDemoEnd(paths)) ?? DEMO_ENDING;
  if (state === 'failed') {
    throw new TrustMonitorError('input.invalid', notes.join('\n'), {
      hint: 'correct that, and repeat the command',
    });
  }
  const ended = 'The demo has ended. This machine’s own agent now runs your checks.';
  if (options.json === true) terminal.json({ state, notes });
  else if (state === 'ending') terminal.print('The demo ends at the next start.');
  else for (const line of [ended, ...notes]) terminal.print(line);
}

const INCIDENT_WITHIN_MS = 120_000;
const RESPONSE_TIMEOUT_MS = 5_000;

/** Without a mode, only reads the state. Throws `stack.not_running`. */
async function run(mode: DemoMode | undefined, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const paths = pathsOf(options.data ?? settings.dataDirectory);
  const stack = await readStackFile(paths);
  const secret = await readSecret(paths.demoFolder);
  if (stack === null || stack.demo === null || secret === null) {
    const what = stack === null ? 'no stack runs' : 'the stack has no demo target';
    const up = `${settings.commandName} up`;
    const hasEnded = (await readDemoEnd(paths)) !== null;
    throw new TrustMonitorError('stack.not_running', `${what} in ${paths.root}`, {
      where: paths.stackFile,
      hint: hasEnded
        ? `its demo has ended; \`${up} --data NEW-FOLDER\` starts another`
        : `\`${up}\` without --monitors starts one with a demo target`,
    });
  }
  const { url, controlUrl } = stack.demo;
  const next = mode === undefined ? null : { mode, regions: options.region ?? [] };
  const state = await exchange(controlUrl, secret, next);
  if (options.json === true) terminal.json({ url, ...state });
  else terminal.print(`The demo target ${url} ${describeState(state)}.`);
  if (options.wait === true) await awaitIncident(options, context);
}

async function awaitIncident(options: ApiOptions, { settings, terminal }: Context): Promise<void> {
  terminal.progress('Waiting for the regions to confirm the outage...');
  const api = await connectApi(options, settings);
  const findOpen = async () =>
    (await api.incidents({ monitor: DEMO_MONITOR_ID, state: 'open', limit: 1 }))[0] ?? null;
  if ((await until(findOpen, { withinMs: INCIDENT_WITHIN_MS })) === null) {
    throw new TrustMonitorError(
      'not_found',
      `${DEMO_MONITOR_ID} has no incident after two minutes`,
      {
        hint: '`trustmonitor monitors` shows whether it is paused or unknown',
      },
    );
  }
  terminal.say('The regions have confirmed the outage.');
}

async function exchange(url: string, secret: string, state: DemoState | null): Promise<DemoState> {
  const answer = await outbound
    .request(new URL('/state', url), {
      method: state === null ? 'GET' : 'PUT',
      headers: { authorization: `Bearer ${secret}` },
      body: state === null ? null : JSON.stringify(state),
      signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
    })
    .catch((cause: unknown) => {
      throw new TrustMonitorError('api.unreachable', 'the demo target does not answer', {
        where: url,
        hint: 'is the stack still running? its log is in logs/demo-target.log of the data folder',
        cause,
      });
    });
  const text = await answer.body.text();
  const now = answer.ok ? parseState(text) : null;
  if (now !== null) return now;
  throw new TrustMonitorError(
    'internal',
    `the demo target refused the change: it answered ${answer.status} ${text}`,
    { where: url },
  );
}
