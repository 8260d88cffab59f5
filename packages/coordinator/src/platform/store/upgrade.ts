/**
 * Taking over a database from an earlier release. Each coordinator registers its version, and works beside the previous
 * one only, which reads all that is written here.
 *
 * Older ones cannot renew their leases. Until those have ended and old data is converted, nothing is decided or served.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Queryable } from './database.ts';

/** 12 is release 0.12.0. */
export const COORDINATOR_VERSION = 12;
const OLDEST_PEER = COORDINATOR_VERSION - 1;

const POLL_MS = 1_000;
const POLLS_PER_WARNING = 60;
const CONVERSION_REMINDER_MS = 15_000;

/** Permanent. */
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

/** The answer of a conversion whose work the previous release, which still runs, can undo. The next start repeats it. */
export const RUN_AGAIN = Symbol('run again');

/** Runs, in order, each conversion whose name is not stored yet, and then stores the name. */
export async function convertOnce(
  db: Queryable,
  log: Logger,
  conversions: Readonly<Record<string, () => Promise<unknown>>>,
): Promise<void> {
  const { rows } = await db.query<{ name: string }>('select name from conversion');
  for (const [name, convert] of Object.entries(conversions)) {
    if (rows.some((done) => done.name === name)) continue;
    const warn = () =>
      log.warn(`converting the data of an earlier release (${name}); checks start afterwards`);
    const reminder = setInterval(warn, CONVERSION_REMINDER_MS);
    if ((await convert().finally(() => clearInterval(reminder))) === RUN_AGAIN) continue;
    await db.query('insert into conversion (name) values ($1) on conflict do nothing', [name]);
  }
}
