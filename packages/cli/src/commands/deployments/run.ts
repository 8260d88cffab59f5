/** `trustmonitor deployments run -- COMMAND`: records a rollout before it starts, so that it gets the blame for its own outage. */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { route } from '@trustmonitor/client';
import {
  DeploymentResource,
  ERROR_CATALOGUE,
  MonitorResource,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '../../platform/api/client.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import type { ExitCode } from '../../platform/exit.ts';
import { withApi } from '../../platform/input/options.ts';
import type { Terminal } from '../../platform/output/terminal.ts';
import { lasted } from '../../platform/output/words.ts';

export interface ReleaseOptions extends ApiOptions {
  readonly service: string;
  readonly release: string;
  readonly committed?: string;
}

export const withRelease = (command: Command): Command =>
  command
    .requiredOption('-s, --service <name>', 'the deployed service')
    .requiredOption('-r, --release <version>', 'the version')
    .option('--committed <time>', 'when the change was committed: $(git show -s --format=%cI)');

export function runCommand(context: Context): Command {
  return withApi(withRelease(new Command('run')))
    .description('run a rollout, and record its start, end and outcome')
    .argument('<command...>', 'the rollout, after --')
    .addHelpText(
      'after',
      `
It exits as the command does. If the server is unavailable, the rollout runs all the same.

Example:
  $ trustmonitor deployments run --service checkout --release v1.42.0 -- ./deploy.sh production`,
    )
    .action(async (words: string[], options: ReleaseOptions) => {
      context.exitCode = (await rollOut(words, options, context)) as ExitCode;
    });
}

async function rollOut(
  words: string[],
  options: ReleaseOptions,
  context: Context,
): Promise<number> {
  const { terminal, settings } = context;
  const { service, release: version, committed: committedAt } = options;
  const api = await connectApi(options, settings);
  const release = { service, version, committedAt };
  const deployedAt = new Date().toISOString();
  const started = await api
    .post('/v1/deployments', DeploymentResource, { ...release, outcome: 'running' })
    .catch((error: unknown) => {
      // The rollout may be the fix for an outage. A wrong token or an invalid name is better found before it.
      if (!isTrustMonitorError(error) || !isTemporary(ERROR_CATALOGUE[error.code].http))
        throw error;
      terminal.say(`The start was not recorded, and the rollout goes on: ${error.message}`);
      return null;
    });
  const code = await exitCodeOf(words, terminal);
  const outcome = code === 0 ? 'succeeded' : 'failed';
  const finishedAt = new Date().toISOString();
  try {
    await (started === null
      ? api.post('/v1/deployments', DeploymentResource, {
          ...release,
          outcome,
          deployedAt,
          finishedAt,
        })
      : api.post(route('/v1/deployments/{id}/finish', { id: started.id }), DeploymentResource, {
          outcome,
        }));
    terminal.say(`${service} ${version} ${outcome} after ${lasted(deployedAt, finishedAt, 0)}.`);
    if (await lacksMonitors(api, service)) {
      terminal.say(
        `No monitor has the label service: ${service}, so no incident counts against this deployment. Check the name.`,
      );
    }
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const later =
      started === null
        ? `add --service ${service} --release ${JSON.stringify(version)} --deployed ${deployedAt}`
        : `finish ${started.id}`;
    terminal.say(`The outcome was not recorded: ${error.message}`);
    terminal.say(
      `Record it with: ${settings.commandName} deployments ${later} --outcome ${outcome}`,
    );
  }
  return code;
}

/** False if that is unknown: a job's token need not read monitors. */
async function lacksMonitors(api: ApiClient, service: string): Promise<boolean> {
  try {
    const path = route('/v1/monitors', { label: [`service=${service}`] });
    return (await api.list(path, MonitorResource, { limit: 1 })).length === 0;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    return false;
  }
}

const isTemporary = (status: number): boolean => status === 429 || status >= 500;

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** As shells report them. */
const [CANNOT_RUN, NOT_FOUND, SIGNALLED] = [126, 127, 128];

/** A cancelled job ends the rollout first, so that its outcome is still recorded. */
async function exitCodeOf([program = '', ...args]: string[], terminal: Terminal): Promise<number> {
  // Some tools abort unsafely on a second signal. In a process group of its own, the rollout gets only ours.
  // That would cost it a terminal, though, and Windows has no such groups. There, Ctrl-C reaches it directly.
  const detached = process.platform !== 'win32' && ![0, 1, 2].some((fd) => isatty(fd));
  const forward = (signal: NodeJS.Signals): void => {
    if (detached) signalGroup(child.pid, signal);
    else if (signal !== 'SIGINT') child.kill(signal);
  };
  for (const signal of SIGNALS) process.on(signal, forward);
  const child = spawn(program, args, { stdio: 'inherit', detached });
  const code = await new Promise<number>((resolve) => {
    child.on('exit', (status, signal) =>
      resolve(status ?? SIGNALLED + (signal === null ? 0 : constants.signals[signal])),
    );
    child.on('error', ({ code: errno, message }: NodeJS.ErrnoException) => {
      const isMissing = errno === 'ENOENT';
      terminal.say(`Cannot run ${program}: ${isMissing ? 'there is no such program' : message}`);
      resolve(isMissing ? NOT_FOUND : CANNOT_RUN);
    });
  });
  for (const signal of SIGNALS) process.off(signal, forward);
  return code;
}

function signalGroup(leader: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (leader !== undefined) process.kill(-leader, signal);
  } catch {
    // It has just ended, or runs as another user. Its exit is awaited either way.
  }
}
