/**
 * The agent process: `node dist/main.js`, configured by `TM_*` variables.
 *
 * Exit codes: 0 stopped by SIGTERM or SIGINT; 1 startup failure or internal error; 2 invalid
 * settings. A second signal exits immediately.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { pino, type Logger } from 'pino';
import { startAgent } from './agent.ts';
import { runBanHelper } from './ban-helper/command.ts';
import { readSettings, type AgentConfig } from './config.ts';
import { joinFromInput } from './join-command.ts';

const EXIT_FAULT = 1;
const EXIT_USAGE = 2;

/** Longer than all shutdown timeouts together. */
const STOP_LIMIT_MS = 10_000;

if (process.argv[2] === 'join') await runAndExit(joinFromInput);
if (process.argv[2] === 'ban-helper') await runAndExit(runBanHelper);

const config = await readConfigOrExit();
const log = pino({ level: config.logLevel, base: { agent: config.agent } });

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
  await runUntilStopped(config, log);
  process.exit(0);
} catch (error) {
  log.fatal({ err: error, ...adviceOf(error) }, 'agent cannot run');
  process.exit(EXIT_FAULT);
}

async function runUntilStopped(settings: AgentConfig, logger: Logger): Promise<void> {
  const agent = await Promise.race([startAgent(settings, logger), stopRequested]);
  // Stopped before connecting to the broker: there is nothing to finish.
  if (typeof agent === 'string') return;
  const signal = await stopRequested;
  logger.info({ signal }, 'agent stops');
  setTimeout(() => {
    logger.fatal('the agent did not stop in time');
    process.exit(EXIT_FAULT);
  }, STOP_LIMIT_MS).unref();
  await agent.stop();
}

async function runAndExit(command: (args: readonly string[]) => Promise<void>): Promise<never> {
  try {
    await command(process.argv.slice(3));
    process.exit(0);
  } catch (error) {
    const { hint } = adviceOf(error);
    const message = error instanceof Error ? error.message : String(error);
    process.stderr.write(`trustmonitor: ${message}\n${hint === undefined ? '' : `${hint}\n`}`);
    process.exit(EXIT_FAULT);
  }
}

async function readConfigOrExit(): Promise<AgentConfig> {
  try {
    return await readSettings(process.env);
  } catch (error) {
    // There is no log level yet, and a person reads this.
    const message = error instanceof Error ? error.message : String(error);
    const { hint } = adviceOf(error);
    process.stderr.write(
      `trustmonitor agent: ${message}\n${hint === undefined ? '' : `${hint}\n`}`,
    );
    process.exit(EXIT_USAGE);
  }
}

function adviceOf(error: unknown): { code?: string; hint?: string | undefined } {
  return isTrustMonitorError(error) ? { code: error.code, hint: error.hint } : {};
}
