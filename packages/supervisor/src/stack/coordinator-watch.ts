/**
 * A coordinator notifies of every other part that fails, but not of itself. After any failure, this watches the
 * coordinators' ports, and has the channels notified if none is open a minute later.
 *
 *     idle --a part fails--> watching --a coordinator has listened for 20 s--> idle
 *     watching --a minute has passed, and none listens--> notifying, until every channel has accepted
 */
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { CoordinatorDown } from '@trustmonitor/coordinator/for-commands';
import { setTimeout as pause } from 'node:timers/promises';
import { withChores } from './chores/open.ts';
import { urlOf, type HttpAddress } from './http-address.ts';
import { readTail } from './log-tail.ts';
import type { Runtime } from './runtime.ts';
import { BACKOFF } from './supervise.ts';

/** As for gaps: a restart within a minute sends nothing. */
const NOTIFY_AFTER_MS = 60_000;
const RETRY_MS = 30_000;
const POLL_MS = 2_000;
/** The coordinator's words: see its `await-database.ts`. */
const WAITING = 'waiting for the database';

export interface WatchedCoordinators {
  readonly addresses: readonly HttpAddress[];
  readonly publicUrl: string;
}

export function watchCoordinators(coordinators: WatchedCoordinators, runtime: Runtime): void {
  /** The newest line about each part, by its first word; null while idle. */
  let failures: Map<string, string> | null = null;
  runtime.onFailure = (line) => {
    const isIdle = failures === null;
    failures ??= new Map();
    failures.set(line.split(' ', 1).join(), line);
    if (!isIdle) return;
    watch(coordinators, failures, runtime)
      // It rejects only when the stack stops.
      .catch(() => undefined)
      .finally(() => (failures = null));
  };
}

/** A coordinator that waits for its database at the start does not exit, so only its log tells. Call before it starts. */
export async function reportWaiting(logFile: string, runtime: Runtime): Promise<void> {
  const from = (await stat(logFile).catch(() => null))?.size ?? 0;
  const follow = async (): Promise<void> => {
    while (!runtime.hasStarted) {
      const lines = await readTail(logFile, from);
      if (lines.some((line) => line.includes(WAITING))) {
        runtime.say(`the coordinator is ${WAITING}, and keeps trying`, lines);
        runtime.onFailure?.(`coordinator is ${WAITING}`);
        return;
      }
      await pause(POLL_MS, undefined, { signal: runtime.signal, ref: false });
    }
  };
  // It rejects only when the stack stops.
  follow().catch(() => undefined);
}

async function watch(
  coordinators: WatchedCoordinators,
  failures: ReadonlyMap<string, string>,
  runtime: Runtime,
): Promise<void> {
  const { signal } = runtime;
  let closedAt = performance.now();
  let lost: { readonly sinceMs: number; notifyAt: number } | null = null;
  for (;;) {
    await pause(POLL_MS, undefined, { signal });
    const now = performance.now();
    if ((await Promise.all(coordinators.addresses.map(isListening))).includes(true)) {
      if (now - closedAt >= BACKOFF.stableAfterMs) return;
      // It may have sent the recovery, so the next loss is news again.
      if (lost?.notifyAt === Infinity) lost = null;
      continue;
    }
    closedAt = now;
    lost ??= { sinceMs: Date.now(), notifyAt: now + NOTIFY_AFTER_MS };
    if (now < lost.notifyAt) continue;
    const isDone = await notify(coordinators, lost.sinceMs, [...failures.values()], runtime);
    lost.notifyAt = isDone ? Infinity : performance.now() + RETRY_MS;
  }
}

/** Returns whether no channel is left to try again. */
async function notify(
  { publicUrl: apiUrl }: WatchedCoordinators,
  sinceMs: number,
  failures: readonly string[],
  runtime: Runtime,
): Promise<boolean> {
  try {
    const { notified, failed } = await notifyChannels({ apiUrl, sinceMs, failures }, runtime);
    const to = notified.join(', ') || 'no channel';
    runtime.say(`no coordinator has run for a minute; notified ${to}`, failed);
    return failed.length === 0;
  } catch (error) {
    runtime.signal.throwIfAborted();
    runtime.say('no coordinator has run for a minute, and the channels cannot be notified', [
      String(error),
    ]);
    return false;
  }
}

export const findStateFile = ({ root }: Runtime['paths'], coordinator: string): string =>
  join(root, `${coordinator}.state`);

/** The notice goes to the state file of the first coordinator, which sends the recovery. */
export function notifyChannels(
  down: Pick<CoordinatorDown, 'apiUrl' | 'sinceMs' | 'failures'>,
  runtime: Pick<Runtime, 'paths' | 'settings' | 'signal'>,
) {
  const { paths, settings } = runtime;
  const files = {
    stateFile: findStateFile(paths, 'coordinator'),
    channelsFile: paths.channelsFile,
    secretKeyFile: settings.environment['TM_SECRET_KEY_FILE'] || paths.secretKeyFile,
  };
  return withChores(runtime, (chores) => chores.notifyCoordinatorDown({ ...files, ...down }));
}

/** A coordinator opens its port last, when everything else in it runs. */
async function isListening(address: HttpAddress): Promise<boolean> {
  const host = new URL(urlOf(address)).hostname.replaceAll(/[[\]]/g, '');
  const socket = connect({ host, port: address.port });
  return once(socket, 'connect', { signal: AbortSignal.timeout(POLL_MS) })
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
