/** `trustmonitor up` */
import { Command, InvalidArgumentError } from 'commander';
import { localPaths } from '@trustmonitor/cli-base/api/locate';
import { keepBackingUp } from '@trustmonitor/supervisor/backup/daily';
import type { Context } from '@trustmonitor/cli-base/context';
import { dataOption } from '../../platform/input/options.ts';
import { openChores } from '@trustmonitor/supervisor/stack/chores/open';
import { awaitEndRequest } from '@trustmonitor/supervisor/stack/demo-end';
import {
  DEFAULT_HTTP_ADDRESS,
  parseHttpAddress,
} from '@trustmonitor/supervisor/stack/http-address';
import { notifyIfFailing } from '@trustmonitor/supervisor/stack/failed-start';
import { requireServerPlatform } from '@trustmonitor/supervisor/stack/require-platform';
import { runStack } from '@trustmonitor/supervisor/stack/runtime';
import { startStack, type StartOptions } from '@trustmonitor/supervisor/stack/start';
import { renderTour } from '@trustmonitor/supervisor/stack/tour';

export function command(context: Context): Command {
  return new Command('up')
    .option('--monitors <path>', 'monitors file or folder to run (instead of the demo)')
    .option('--no-demo', 'run one agent on this machine, and end the demo if it has run')
    .option('--apart', 'run each agent in a process of its own, as the demo does')
    .option(...dataOption)
    .option('--http-addr <host:port>', 'where to serve the API (TM_HTTP_ADDR)')
    .option(
      '--coordinators <count>',
      'number of coordinators that share the monitors, 1 to 4',
      coordinatorCount,
      1,
    )
    .action((options: UpOptions) =>
      notifyIfFailing(localPaths(options, context.settings), context, () => up(options, context)),
    );
}

/** Each needs a PostgreSQL pool and a Node process; more are useless on one machine. */
const MAX_COORDINATORS = 4;

function coordinatorCount(text: string): number {
  const count = /^\d$/.test(text) ? Number(text) : 0;
  if (count >= 1 && count <= MAX_COORDINATORS) return count;
  throw new InvalidArgumentError(`It must be a whole number from 1 to ${MAX_COORDINATORS}.`);
}

/** A short look at the demo needs none. */
const FIRST_BACKUP_AFTER_MS = 600_000;

interface UpOptions {
  readonly monitors?: string;
  readonly demo: boolean;
  readonly apart?: true;
  readonly data?: string;
  readonly httpAddr?: string;
  readonly coordinators: number;
}

async function up(options: UpOptions, context: Context): Promise<void> {
  const { settings } = context;
  requireServerPlatform();
  // Validate the input before starting anything.
  const http = parseHttpAddress(options.httpAddr ?? settings.httpAddress ?? DEFAULT_HTTP_ADDRESS);
  const start: StartOptions = {
    http,
    coordinators: options.coordinators,
    agents: options.demo ? 'demo' : 'own',
    wantsDemo: options.monitors === undefined && options.demo,
    isApart: options.apart === true,
  };
  for (let next: StartOptions | null = start; next !== null;)
    next = await run(next, options, context);
}

/** Runs the stack until it stops. Returns how to start it again, if it stopped to end the demo. */
async function run(
  start: StartOptions,
  options: UpOptions,
  context: Context,
): Promise<StartOptions | null> {
  const { terminal, settings } = context;
  const paths = localPaths(options, settings);
  let next: StartOptions | null = null;
  const { chores, follow, close } = openChores({ settings, terminal, paths });
  try {
    if (options.monitors !== undefined) await chores.loadMonitors(options.monitors);
    await runStack(paths, context, async (runtime) => {
      follow(runtime.signal);
      terminal.say(`TrustMonitor ${settings.version}: everything on this machine\n`);
      const stack = await startStack(start, chores, runtime);
      close();
      terminal.say(renderTour(stack, paths, settings, terminal.paintStderr));
      keepBackingUp(runtime, FIRST_BACKUP_AFTER_MS);
      if (!stack.isDemo) return;
      const restart = (): void => {
        runtime.say('restarting to end the demo');
        next = { ...start, http: stack.http };
        runtime.stop();
      };
      awaitEndRequest(runtime).then(restart, () => undefined);
    });
    return next;
  } finally {
    close();
  }
}
