/**
 * Taking over a database from an earlier release. Every form of history that is written here, 0.6.0 reads too.
 *
 *     a coordinator older than 0.6.0 runs       -> waiting: nothing is migrated or written
 *     `trustmonitor upgrade` may go back to one -> on trial: every round is a row, and history is not rewritten
 *     otherwise                                 -> old data is converted, and older coordinators are refused (migration 0174)
 */
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Queryable } from './database.ts';
import { MIGRATIONS } from './migrate.ts';

const POLL_MS = 1_000;
const POLLS_PER_WARNING = 60;
/** `upgrade` decides within five minutes of the start. If it was killed, its mark stays. */
const LONGEST_TRIAL_MS = 15 * MINUTE_MS;

export async function waitForOlderCoordinators(db: Queryable, log: Logger): Promise<void> {
  for (let polls = 0; ; polls += 1) {
    const names = await selectOlderCoordinators(db);
    if (names.length === 0) return;
    if (polls % POLLS_PER_WARNING === 0) {
      const hint = 'Stop them, or upgrade them to 0.6.0 first. This coordinator then starts.';
      log.warn({ hint }, `waiting for coordinators older than 0.6.0 to stop: ${names.join(', ')}`);
    }
    await sleep(POLL_MS);
  }
}

/** On the schema of any release. A registration that lasts far longer than a lease is left over from a wrong clock. */
async function selectOlderCoordinators(db: Queryable): Promise<string[]> {
  if ((await db.query("select where to_regclass('coordinator') is null")).rowCount === 1) return [];
  const { rows } = await db.query<{ name: string }>(
    `select name from coordinator c
      where expires_at between clock_timestamp() and clock_timestamp() + interval '1 minute'
        and not to_jsonb(c) @> '{"reads_sheets": true}' order by name`,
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
