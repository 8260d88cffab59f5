/**
 * The agent process: `node dist/main.js`, configured by `TM_*` variables.
 *
 * Exit codes: 0 stopped by SIGTERM or SIGINT; 1 startup failure or internal error; 2 invalid
 * settings. A second signal exits immediately.
 */
import { text } from 'node:stream/consumers';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { startWatchdog } from '@trustmonitor/timeouts';
import { openLogOutput } from '@trustmonitor/tracing';
import { pino } from 'pino';
import { startAgent } from './agent.ts';
import { runBanHelper } from './ban-helper/command.ts';
import { readSettings } from './config.ts';
import { messageOf } from './errors.ts';
import { joinNetwork } from './membership/join.ts';

const EXIT_FAULT = 1;
const EXIT_USAGE = 2;

/** Longer than all shutdown timeouts together. */
const STOP_LIMIT_MS = 10_000;

if (process.argv[2] === 'join') await runAndExit(joinFromInput);
if (process.argv[2] === 'ban-helper') await runAndExit(runBanHelper);

const config = await readSettings(process.env).catch((error: unknown) =>
  fail('trustmonitor agent', error, EXIT_USAGE),
);
const log = pino({ level: config.logLevel, base: { agent: config.agent } }, openLogOutput());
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

try {
  await runUntilStopped();
  process.exit(0);
} catch (error) {
  log.fatal({ err: error, ...adviceOf(error) }, 'agent cannot run');
  process.exit(EXIT_FAULT);
}

async function runUntilStopped(): Promise<void> {
  const agent = await Promise.race([startAgent(config, log), stopRequested]);
  // Stopped before connecting to the broker: there is nothing to finish.
  if (typeof agent === 'string') return;
  const signal = await stopRequested;
  log.info({ signal }, 'agent stops');
  setTimeout(() => {
    log.fatal('the agent did not stop in time');
    process.exit(EXIT_FAULT);
  }, STOP_LIMIT_MS).unref();
  await agent.stop();
}

async function runAndExit(command: (args: readonly string[]) => Promise<void>): Promise<never> {
  try {
    await command(process.argv.slice(3));
    process.exit(0);
  } catch (error) {
    return fail('trustmonitor', error, EXIT_FAULT);
  }
}

/** `main.js join URL NAME FOLDER < TOKEN`, for the installer, which has no CLI. Prints the region. */
async function joinFromInput([apiUrl = '', agent = '', dataDirectory = '']: readonly string[]) {
  const token = (await text(process.stdin)).trim();
  const { region } = await joinNetwork({ apiUrl, token, agent, dataDirectory });
  process.stdout.write(`${region}\n`);
}

/** For errors before the logger exists. */
function fail(program: string, error: unknown, exitCode: number): never {
  const { hint } = adviceOf(error);
  process.stderr.write(`${program}: ${messageOf(error)}\n`);
  if (hint !== undefined) process.stderr.write(`${hint}\n`);
  process.exit(exitCode);
}

function adviceOf(error: unknown): { code?: string; hint?: string | undefined } {
  return isTrustMonitorError(error) ? { code: error.code, hint: error.hint } : {};
}
