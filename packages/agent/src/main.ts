/**
 * The agent process, configured by `TM_*` variables. With `several JSON` it runs one agent
 * for each object in that list, whose variables are added to those of the process.
 *
 * Exit codes: 0 stopped by SIGTERM or SIGINT; 1 startup failure or internal error; 2 invalid
 * settings. A second signal exits immediately.
 */
import { trustMachineAuthorities } from '@trustmonitor/outbound';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { certificateProblem, isEphemeral, isTrustMonitorError } from '@trustmonitor/protocol';
import { startWatchdog } from '@trustmonitor/timeouts';
import { openLogOutput } from '@trustmonitor/tracing';
import { pino, type Logger } from 'pino';
import { startAgent } from './agent.ts';
import { runBanHelper } from './ban-helper/command.ts';
import { readSettings, type AgentConfig, type Environment } from './config.ts';
import { messageOf } from './errors.ts';
import { Installation } from './installation.ts';
import { joinAtStart } from './membership/join-at-start.ts';
import { joinNetwork, resumeMembership } from './membership/join.ts';
import { readSources } from './traffic/settings.ts';
import { raisePriority } from './vitals/priority.ts';

const EXIT_FAULT = 1;
const EXIT_USAGE = 2;
/** Of `join`: the install script then tries the machine's own authorities. */
const EXIT_UNTRUSTED = 3;

/** Longer than all shutdown timeouts together. */
const STOP_LIMIT_MS = 10_000;
/** Agents learn of a new address together, and must not all pause together. */
const MOVE_WITHIN_MS = 10_000;

// Every intended end sets its own code.
process.exitCode = EXIT_FAULT;
void main();

async function main(): Promise<void> {
  if (process.argv[2] === 'join') await runAndExit(joinFromInput);
  if (process.argv[2] === 'ban-helper') await runAndExit(runBanHelper);

  const environments =
    process.argv[2] === 'several'
      ? (JSON.parse(process.argv[3] ?? '') as Environment[]).map((own) => ({
          ...process.env,
          ...own,
        }))
      : [process.env];
  const agents = await Promise.all(
    environments.map(async (env) => ({ env, config: await prepare(env) })),
  ).catch((error: unknown) => fail('trustmonitor agent', error, EXIT_USAGE));
  const output = openLogOutput();
  startWatchdog({ env: process.env });

  /** Resolves at the first signal; the second one ends the process. */
  const stopRequested = new Promise<NodeJS.Signals>((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) {
      process.once(signal, () => {
        process.once(signal, () => process.exit(EXIT_FAULT));
        resolve(signal);
      });
    }
  });

  await Promise.all(
    agents.map(({ env, config }) => {
      const log = pino({ level: config.logLevel, base: { agent: config.agent } }, output);
      return run(env, config, log, stopRequested);
    }),
  );
  process.exit(0);
}

async function prepare(env: Environment): Promise<AgentConfig> {
  await joinAtStart(env, (line) => process.stderr.write(`trustmonitor agent: ${line}\n`));
  return readSettings(env);
}

async function run(
  env: Environment,
  config: AgentConfig,
  log: Logger,
  stopRequested: Promise<NodeJS.Signals>,
): Promise<void> {
  try {
    for (let now = config; await runUntilStopped(now, log, stopRequested);) {
      const next = await Promise.race([prepare(env), stopRequested]);
      if (typeof next === 'string') return;
      now = next;
    }
  } catch (error) {
    if (isTrustMonitorError(error, 'agent.running')) fail('trustmonitor agent', error, EXIT_FAULT);
    log.fatal({ err: error, ...adviceOf(error) }, 'agent cannot run');
    process.exit(EXIT_FAULT);
  }
}

/** True if it must start again: at the server's new address, or in another slot of its token. */
async function runUntilStopped(
  settings: AgentConfig,
  log: Logger,
  stopRequested: Promise<NodeJS.Signals>,
): Promise<boolean> {
  let onMoved = (): void => undefined;
  const moved = new Promise<void>((resolve) => (onMoved = resolve));
  const installation = Installation.find(process.argv[1] ?? '', settings.dataDirectory);
  const options = { onMoved, installation, ...(isEphemeral(settings) && { onRefused: onMoved }) };
  // Now, so that reading them stalls no probe.
  trustMachineAuthorities();
  const agent = await Promise.race([startAgent(settings, log, options), stopRequested]);
  // Stopped before connecting to the broker: there is nothing to finish.
  if (typeof agent === 'string') return false;
  raisePriority(await readSources(settings.trafficFile, settings.dataDirectory));
  const ownTurn = moved.then(() => sleep(Math.random() * MOVE_WITHIN_MS, null));
  const signal = await Promise.race([stopRequested, ownTurn]);
  log.info({ signal }, 'agent stops');
  const limit = setTimeout(() => {
    log.fatal('the agent did not stop in time');
    process.exit(EXIT_FAULT);
  }, STOP_LIMIT_MS).unref();
  await agent.stop();
  clearTimeout(limit);
  return signal === null;
}

async function runAndExit(command: (args: readonly string[]) => Promise<void>): Promise<never> {
  try {
    await command(process.argv.slice(3));
    process.exit(0);
  } catch (error) {
    return fail(
      'trustmonitor',
      error,
      certificateProblem(error) === null ? EXIT_FAULT : EXIT_UNTRUSTED,
    );
  }
}

/** `main.js join URL NAME FOLDER < TOKEN`, for the installer, which has no CLI. Prints the region. */
async function joinFromInput([apiUrl = '', agent = '', dataDirectory = '']: readonly string[]) {
  const token = (await text(process.stdin)).trim();
  const onWarning = (warning: string): void => void process.stderr.write(`${warning}\n`);
  const options = { apiUrl, token, agent, dataDirectory, onWarning };
  const kept = await resumeMembership(options);
  if (kept !== null) {
    process.stderr.write(
      `${kept.agent} has joined ${kept.region} before: it keeps its keys, and the token is not used.\n`,
    );
  }
  const { region } = kept ?? (await joinNetwork(options));
  process.stdout.write(`${region}\n`);
}

/** In plain text, for the person who typed the command. */
function fail(program: string, error: unknown, exitCode: number): never {
  const { code, hint } = adviceOf(error);
  process.stderr.write(`${program}: ${messageOf(error)}\n`);
  if (hint !== undefined) process.stderr.write(`${hint}\n`);
  if (code !== undefined) process.stderr.write(`code: ${code}\n`);
  process.exit(exitCode);
}

function adviceOf(error: unknown): { code?: string; hint?: string | undefined } {
  return isTrustMonitorError(error) ? { code: error.code, hint: error.hint } : {};
}
