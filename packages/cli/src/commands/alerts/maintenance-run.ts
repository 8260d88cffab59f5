/** `trustmonitor maintenance run`: a window for as long as a command runs and its monitors recover. */
import { setTimeout as pause } from 'node:timers/promises';
import { route } from '@trustmonitor/client';
import {
  ERROR_CATALOGUE,
  formatTimestamp,
  isSelected,
  isTrustMonitorError,
  MaintenanceResource,
  MonitorResource,
  parseDuration,
  RequestedCheck,
  type Selector,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import type { ExitCode } from '../../platform/exit.ts';
import { withApi } from '../../platform/input/options.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import type { Terminal } from '../../platform/output/terminal.ts';
import { runProgram, SIGNALS } from '../deployments/rollout/user-command.ts';
import {
  drawWindowId,
  noMonitors,
  readCovered,
  requireMatch,
  withCovered,
  type CoveredOptions,
} from './maintenance-window.ts';

interface Options extends ApiOptions, CoveredOptions {
  readonly for: string;
  readonly wait: string;
  readonly reason: string;
  readonly counted?: boolean;
}

const POLL_MS = 1_000;
/** A monitor with a long interval would otherwise recover only at its next check. */
const CHECK_AGAIN_MS = 10_000;

const HELP = `
It holds the monitors' alerts while the command runs, and then until each has passed a new
check. A monitor that is still down at a limit is notified. The exit code is the command's,
and the command runs even if the server is unavailable.

Example:
  $ trustmonitor maintenance run --monitor Shop -- ./deploy.sh`;

export function runCommand(context: Context): Command {
  const command = withCovered(new Command('run'))
    .description('hold alerts while a command runs, and until the monitors are up again')
    .argument('<command...>', 'the command, after --')
    .option('--wait <duration>', 'the limit for the monitors to be up afterwards', '5m')
    .option('--for <duration>', 'the limit for the whole window', '1h')
    .option('--reason <text>', 'public description', 'Planned work')
    .option('--counted', 'its time counts in uptime figures');
  return withApi(command)
    .addHelpText('after', HELP)
    .action(async (words: string[], options: Options) => {
      context.exitCode = (await run(words, options, context)) as ExitCode;
    });
}

async function run(words: string[], options: Options, context: Context): Promise<number> {
  const { terminal, settings } = context;
  const selector = readCovered(options);
  if (selector === undefined) throw noMonitors();
  const [limitMs, waitMs] = [
    parseDuration(options.for, '--for'),
    parseDuration(options.wait, '--wait'),
  ];
  const api = await connectApi(options, settings);
  const nowMs = Date.now();
  const window = {
    id: drawWindowId(nowMs),
    selector,
    reason: options.reason,
    from: formatTimestamp(nowMs),
    until: formatTimestamp(nowMs + limitMs),
    ...(options.counted === true && { uptime: 'counted' as const }),
  };
  try {
    await requireMatch(api, window);
    await api.post('/v1/maintenance', MaintenanceResource, window);
  } catch (error) {
    // The command may be the fix for an outage. A wrong token or name is better found before it.
    if (!isTemporary(error)) throw error;
    terminal.say(`No alerts are held, and the command runs anyway: ${(error as Error).message}`);
    return runProgram(words, terminal);
  }
  terminal.say(`Alerts are held by the maintenance window ${window.id}.`);
  const code = await runProgram(words, terminal);
  await finish(api, window, Math.min(waitMs, nowMs + limitMs - Date.now()), terminal);
  return code;
}

/** Never throws, so that the command's exit code is passed on. */
async function finish(
  api: ApiClient,
  { id, selector, until }: { id: string; selector: Selector; until: string },
  waitMs: number,
  terminal: Terminal,
): Promise<void> {
  if (waitMs <= 0 && Date.now() >= Date.parse(until)) {
    terminal.say(`The command outlasted --for, so alerts have been sent again since ${until}.`);
    return;
  }
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  const limit = setTimeout(abort, waitMs);
  for (const signal of SIGNALS) process.on(signal, abort);
  try {
    terminal.progress('Waiting for the monitors to be up...');
    const left = await awaitRecovery(api, selector, stop.signal, terminal);
    await api
      .post(route('/v1/maintenance/{id}/end', { id }), MaintenanceResource)
      .catch((error: unknown) => {
        if (!isTrustMonitorError(error, 'maintenance.idle')) throw error;
      });
    const state =
      left === null
        ? ''
        : left.length === 0
          ? 'The monitors are up. '
          : `Not up yet: ${left.join(', ')}. `;
    terminal.say(`${state}${id} has ended, and alerts are sent again.`);
  } catch (error) {
    terminal.say(`${id} could not be ended, and lasts until ${until}: ${(error as Error).message}`);
    terminal.say(`End it with: trustmonitor maintenance end ${id}`);
  } finally {
    clearTimeout(limit);
    for (const signal of SIGNALS) process.off(signal, abort);
  }
}

/** Returns the names of the monitors that are not up when `signal` aborts; null if they could not be read. */
async function awaitRecovery(
  api: ApiClient,
  selector: Selector,
  signal: AbortSignal,
  terminal: Terminal,
): Promise<string[] | null> {
  const since = formatTimestamp(Date.now());
  let left: MonitorResource[] | null = null;
  let askedAt = -Infinity;
  do {
    try {
      left ??= (await api.monitors()).filter((one) => one.enabled && isSelected(one, selector));
      const asks = performance.now() - askedAt >= CHECK_AGAIN_MS;
      if (asks) askedAt = performance.now();
      for (const monitor of left) {
        if (signal.aborted) break;
        if (await isUp(api, monitor, since)) left = left.filter((one) => one !== monitor);
        else if (asks) await requestCheck(api, monitor);
      }
      if (left.length === 0) break;
    } catch (error) {
      if (!isTemporary(error)) {
        terminal.say(
          `The monitors cannot be read, so this waits for --wait: ${(error as Error).message}`,
        );
        await pause(2 ** 31 - 1, undefined, { signal }).catch(() => undefined);
      }
    }
    await pause(POLL_MS, undefined, { signal }).catch(() => undefined);
  } while (!signal.aborted);
  return left?.map(({ name }) => name) ?? null;
}

/** An outage that the command caused may not be confirmed yet, so only a check after `since` counts. */
async function isUp(
  api: ApiClient,
  { id, check }: MonitorResource,
  since: string,
): Promise<boolean> {
  const { openIncident } = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
  if (openIncident !== null) return false;
  // Heartbeats and composites have no check to run.
  if ('heartbeat' in check) return true;
  const [round] = await api.rounds(id, { limit: 1 });
  const works = round?.verdict === 'up' || round?.verdict === 'degraded';
  return works && round.openedAt >= since;
}

/** A token that may not ask for a check waits for the monitor's next one. */
async function requestCheck(api: ApiClient, { id }: MonitorResource): Promise<void> {
  await api
    .post(route('/v1/monitors/{id}/check', { id }), RequestedCheck)
    .catch((error: unknown) => {
      if (!isTrustMonitorError(error)) throw error;
    });
}

function isTemporary(error: unknown): boolean {
  if (!isTrustMonitorError(error)) return false;
  const { http } = ERROR_CATALOGUE[error.code];
  return http === 429 || http >= 500;
}
