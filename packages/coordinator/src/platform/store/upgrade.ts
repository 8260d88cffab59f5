/**
 * Taking over a database from an earlier release. Each coordinator registers its version, and works beside the previous
 * one only, which reads all that is written here.
 *
 *     `trustmonitor upgrade` may go back to an older one -> on trial: every round is a row, and history is not rewritten
 *     otherwise                                          -> older ones cannot renew their leases, and old data is converted
 *     an older one is still registered                   -> waiting: nothing is decided, and no request is served
 */
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Queryable } from './database.ts';
import { MIGRATIONS } from './migrate.ts';

/** 12 is release 0.12.0. */
export const COORDINATOR_VERSION = 12;
const OLDEST_PEER = COORDINATOR_VERSION - 1;

const POLL_MS = 1_000;
const POLLS_PER_WARNING = 60;
/** `upgrade` decides within five minutes of the start. If it was killed, its mark stays. */
const LONGEST_TRIAL_MS = 15 * MINUTE_MS;

/** Permanent, so never call it on trial. */
export async function refuseOlderCoordinators(db: Queryable): Promise<void> {
  await db.query('insert into required_version values ($1) on conflict do nothing', [OLDEST_PEER]);
}

/** Once they are refused, this takes no longer than a lease. */
export async function waitForOlderCoordinators(db: Queryable, log: Logger): Promise<void> {
  for (let polls = 0; ; polls += 1) {
    const names = await selectCoordinatorsBelow(db, OLDEST_PEER);
    if (names.length === 0) return;
    if (polls % POLLS_PER_WARNING === 0) {
      const hint = 'They cannot work beside this release. Upgrade or stop them.';
      log.warn(
        { hint },
        `waiting for the leases of coordinators older than 0.${OLDEST_PEER}.0 to end: ${names.join(', ')}`,
      );
    }
    await sleep(POLL_MS);
  }
}

/** The names of those that run. A registration that lasts far longer than a lease is left over from a wrong clock. */
export async function selectCoordinatorsBelow(db: Queryable, version: number): Promise<string[]> {
  const { rows } = await db.query<{ name: string }>(
    `select name from coordinator
      where version < $1 and expires_at between clock_timestamp() and clock_timestamp() + interval '1 minute'
      order by name`,
    [version],
  );
  return rows.map(({ name }) => name);
}

/** Returns whether this release is on trial. `upgrade` keeps the mark for as long as it may go back. */
export function watchTrial(
  mark: URL | string = new URL('on-trial.txt', MIGRATIONS),
): () => boolean {
  let isOnTrial = true;
  return () => {
    isOnTrial &&=
      Math.abs(Date.now() - (statSync(mark, { throwIfNoEntry: false })?.mtimeMs ?? 0)) <
      LONGEST_TRIAL_MS;
    return isOnTrial;
  };
}

/** Runs `convert` unless it has once returned true, for "nothing is left". Returns whether it is done. Never call it on trial. */
export async function convertOnce(
  db: Queryable,
  name: string,
  convert: () => Promise<boolean>,
): Promise<boolean> {
  if ((await db.query('select from conversion where name = $1', [name])).rowCount === 1)
    return true;
  if (!(await convert())) return false;
  await db.query('insert into conversion (name) values ($1) on conflict do nothing', [name]);
  return true;
}
