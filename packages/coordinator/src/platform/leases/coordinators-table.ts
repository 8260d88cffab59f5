/** Coordinators that share this database. */
import type { Queryable } from '../store/database.ts';
import { hasRows } from '../store/has-rows.ts';
import type { Hearing } from './broker-link.ts';

export interface Registration {
  readonly id: string;
  readonly name: string;
}

/** How long rows of dead coordinators are kept. */
const FORGET_AFTER = '1 day';
/** Less delays a takeover by no more than this. */
const STRETCHED_BY = '20 seconds';

/**
 * Expires the leases of an earlier process with the same name, which must be dead since the caller
 * has its address. If it were alive, its outdated epochs would fence it.
 */
export async function evictNamesakes(db: Queryable, { id, name }: Registration): Promise<number> {
  const { rowCount } = await db.query(
    `with gone as (
       update coordinator set expires_at = clock_timestamp()
        where name = $2 and id <> $1 and expires_at > clock_timestamp() returning id)
     update shard set expires_at = clock_timestamp() from gone where owner = gone.id`,
    [id, name],
  );
  return rowCount ?? 0;
}

/** Shortens registrations and leases that a step back of the database's clock has stretched. */
export async function shortenStretched(db: Queryable, ttlSeconds: number): Promise<void> {
  const full = 'clock_timestamp() + make_interval(secs => $1)';
  const isStretched = `expires_at > ${full} + interval '${STRETCHED_BY}'`;
  await db.query(
    `with registrations as (update coordinator set expires_at = ${full} where ${isStretched})
     update shard set expires_at = ${full} where ${isStretched}`,
    [ttlSeconds],
  );
}

/** For a graceful shutdown. */
export async function deregister(db: Queryable, id: string): Promise<void> {
  await db.query(
    `with unnumbered as (delete from turn where coordinator = $1)
     delete from coordinator where id = $1`,
    [id],
  );
}

export async function updateHearing(db: Queryable, id: string, hearing: Hearing): Promise<void> {
  await db.query('update coordinator set broker_server = $2, hears_quorum = $3 where id = $1', [
    id,
    hearing.server,
    hearing.hearsQuorum,
  ]);
}

export interface CutOff {
  readonly name: string;
  /** The broker over which it hears too few regions. Null if it reaches none. */
  readonly server: string | null;
}

/** The registered coordinators whose link to the broker is bad. */
export async function selectCutOff(db: Queryable): Promise<CutOff[]> {
  const { rows } = await db.query<CutOff>(
    `select name, broker_server as server from coordinator
      where expires_at > clock_timestamp() and broker = 'away' order by name`,
  );
  return rows;
}

export const isAnyConnected = (db: Queryable): Promise<boolean> =>
  hasRows(db, `select from coordinator where expires_at > clock_timestamp() and broker = 'there'`);

export async function forgetDeadCoordinators(db: Queryable): Promise<void> {
  await db.query(
    `with gone as (
       delete from coordinator where expires_at < clock_timestamp() - interval '${FORGET_AFTER}' returning id)
     delete from turn using gone where coordinator = gone.id`,
  );
}
