/** `trustmonitor maintenance run`: a window for as long as a command runs and its monitors recover. */
import { setTimeout as pause } from 'node:timers/promises';
import { route } from '@trustmonitor/client';
import {
  ERROR_CATALOGUE,
  formatDuration,
  formatTimestamp,
  isProbed,
  isSelected,
  isTrustMonitorError,
  MaintenanceResource,
  MINUTE_MS,
  MonitorResource,
  parseDuration,
  RequestedCheck,
  type Selector,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import type { ExitCode } from '@trustmonitor/cli-base/exit';
import { withApi } from '../../platform/input/options.ts';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { instant, plural } from '@trustmonitor/cli-base/output/words';
import { runProgram, SIGNALS } from '../deployments/rollout/user-command.ts';
import {
  drawWindowId,
  namesNoMonitor,
  noMonitors,
  readCovered,
  readLength,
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

const RENEW_MS = 15_000;
/** As many as a selector can list. */
const MAX_IDS = 64;
const MAX_NAMED = 5;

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

interface Hold {
  readonly api: ApiClient;
  readonly id: string;
  readonly untilMs: number;
  /** As they were before the command. */
  readonly monitors: readonly MonitorResource[];
}

async function run(words: string[], options: Options, context: Context): Promise<number> {
  const { terminal } = context;
  const waitMs = parseDuration(options.wait, '--wait');
  let hold: Hold;
  try {
    hold = await addWindow(options, context);
  } catch (error) {
    // The command may be the fix for an outage. A wrong token or name is better found before it.
    if (!isTemporary(error)) throw error;
    terminal.say(`No alerts are held, and the command runs anyway: ${(error as Error).message}`);
    return runProgram(words, terminal);
  }
  terminal.say(`Alerts are held by the maintenance window ${hold.id}.`);
  const stopRenewing = await keepLease(hold, Math.max(waitMs, MINUTE_MS), terminal);
  try {
    const code = await runProgram(words, terminal);
    await finish(hold, Math.min(waitMs, hold.untilMs - Date.now()), terminal);
    return code;
  } finally {
    stopRenewing();
  }
}

async function addWindow(options: Options, { settings }: Context): Promise<Hold> {
  const selector = readCovered(options);
  if (selector === undefined) throw noMonitors();
  const lengthMs = readLength(options.for);
  const api = await connectApi(options, settings);
  const nowMs = Date.now();
  const window = {
    id: drawWindowId(nowMs),
    selector,
    reason: options.reason,
    from: formatTimestamp(nowMs),
    until: formatTimestamp(nowMs + lengthMs),
    ...(options.counted === true && { uptime: 'counted' as const }),
  };
  await requireMatch(api, window);
  const monitors = (await api.monitors()).filter((one) => isSelected(one, selector));
  const body = { ...window, selector: withIds(selector, monitors) };
  await api.post('/v1/maintenance', MaintenanceResource, body);
  return { api, id: window.id, untilMs: nowMs + lengthMs, monitors };
}

/** Replaces names by ids, because the command may rename a monitor. */
function withIds(selector: Selector, monitors: readonly MonitorResource[]): Selector {
  if (selector.monitors === undefined || selector.monitors.some(namesNoMonitor)) return selector;
  const ids = monitors.map(({ id }) => id);
  return ids.length === 0 || ids.length > MAX_IDS ? selector : { monitors: ids };
}

/** Makes the server end the window if this process is killed. Returns the function that stops the renewals. */
async function keepLease(
  { api, id }: Hold,
  leaseMs: number,
  terminal: Terminal,
): Promise<() => void> {
  const path = route('/v1/maintenance/{id}/lease', { id });
  const renew = () => api.post(path, MaintenanceResource, { duration: formatDuration(leaseMs) });
  await renew().catch((error: unknown) => {
    const why = (error as Error).message;
    terminal.say(`If this process is killed, ${id} may last until the limit of --for: ${why}`);
  });
  // The command may restart the server, so a failed renewal is only repeated.
  const timer = setInterval(() => void renew().catch(() => undefined), RENEW_MS);
  return () => clearInterval(timer);
}

/** Never throws, so that the command's exit code is passed on. */
async function finish(hold: Hold, waitMs: number, terminal: Terminal): Promise<void> {
  const { api, id, untilMs, monitors } = hold;
  if (Date.now() >= untilMs) {
    const since = instant(formatTimestamp(untilMs));
    terminal.say(`The command outlasted --for, so alerts have been sent again since ${since}.`);
    return;
  }
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  const limit = setTimeout(abort, waitMs);
  for (const signal of SIGNALS) process.on(signal, abort);
  try {
    const enabled = monitors.filter((one) => one.enabled);
    if (enabled.length > 0 && waitMs > 0) {
      const until = instant(formatTimestamp(Date.now() + waitMs));
      terminal.say(
        `Waiting for ${nameSome(enabled)} to pass a new check, at most until ${until}. Ctrl-C stops waiting, and ends the window.`,
      );
    }
    const recovery = await awaitRecovery(hold, stop.signal, terminal);
    await api
      .post(route('/v1/maintenance/{id}/end', { id }), MaintenanceResource)
      .catch((error: unknown) => {
        if (!isTrustMonitorError(error, 'maintenance.idle')) throw error;
      });
    terminal.say(`${describe(recovery)}${id} has ended, and alerts are sent again.`);
  } catch (error) {
    terminal.say(`${id} could not be ended: ${(error as Error).message}`);
    terminal.say(`It expires by itself, or end it with: trustmonitor maintenance end ${id}`);
  } finally {
    clearTimeout(limit);
    for (const signal of SIGNALS) process.off(signal, abort);
  }
}

function nameSome(monitors: readonly MonitorResource[]): string {
  const names = monitors.slice(0, MAX_NAMED).map(({ name }) => printable(name));
  const more = monitors.length - names.length;
  return names.join(', ') + (more > 0 ? ` and ${plural(more, 'other monitor')}` : '');
}

/** `unchecked`: paused or deleted. */
type State = 'waiting' | 'up' | 'unchecked';
type Recovery = ReadonlyMap<MonitorResource, State>;

const listIn = (recovery: Recovery, wanted: State): MonitorResource[] =>
  [...recovery].flatMap(([monitor, state]) => (state === wanted ? monitor : []));

function describe(recovery: Recovery): string {
  const [waiting, unchecked] = [listIn(recovery, 'waiting'), listIn(recovery, 'unchecked')];
  const others = unchecked.length > 0 ? 'other ' : '';
  return [
    unchecked.length > 0 ? `Paused or deleted, so not checked: ${nameSome(unchecked)}. ` : '',
    waiting.length > 0 ? `Not up yet: ${nameSome(waiting)}. ` : '',
    waiting.length === 0 && unchecked.length < recovery.size
      ? `The ${others}monitors are up. `
      : '',
  ].join('');
}

/** Returns when no monitor is waited for any more, or `signal` aborts. */
async function awaitRecovery(
  { api, monitors }: Hold,
  signal: AbortSignal,
  terminal: Terminal,
): Promise<Recovery> {
  const since = formatTimestamp(Date.now());
  const recovery = new Map<MonitorResource, State>(monitors.map((one) => [one, 'waiting']));
  let askedAt = -Infinity;
  do {
    try {
      const asks = performance.now() - askedAt >= CHECK_AGAIN_MS;
      if (asks) askedAt = performance.now();
      for (const monitor of listIn(recovery, 'waiting')) {
        if (signal.aborted) break;
        const state = await readState(api, monitor, since);
        recovery.set(monitor, state);
        if (state === 'waiting' && asks) await requestCheck(api, monitor);
      }
      if (listIn(recovery, 'waiting').length === 0) break;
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
  return recovery;
}

/** An outage that the command caused may not be confirmed yet, so only a check after `since` counts. */
async function readState(api: ApiClient, { id }: MonitorResource, since: string): Promise<State> {
  const monitor = await api
    .get(route('/v1/monitors/{id}', { id }), MonitorResource)
    .catch((error: unknown) => {
      if (isTrustMonitorError(error) && ERROR_CATALOGUE[error.code].http === 404) return null;
      throw error;
    });
  if (monitor?.enabled !== true) return 'unchecked';
  if (monitor.openIncident !== null) return 'waiting';
  // Heartbeats and composites have no check to run.
  if (!isProbed(monitor.check)) return 'up';
  const [round] = await api.rounds(id, { limit: 1 });
  const works = round?.verdict === 'up' || round?.verdict === 'degraded';
  return works && round.openedAt >= since ? 'up' : 'waiting';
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
