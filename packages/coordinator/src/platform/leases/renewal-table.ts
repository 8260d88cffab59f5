/** A coordinator's registration and leases, renewed in one statement: it runs every two seconds. */
import type { Queryable } from '../store/database.ts';
import { UNFLUSHED } from '../store/unflushed.ts';
import type { BrokerState } from './broker-link.ts';
import type { Registration } from './coordinators-table.ts';
import type { LeaseRow, LiveCoordinator } from './plan.ts';

export interface Renewal {
  /** Its shards with their epochs, including expired ones that no other coordinator took. */
  readonly owned: Map<number, number>;
  /** Of all shards. */
  readonly leases: LeaseRow[];
  /** This coordinator, and those that renewed within `liveSeconds`; by id. */
  readonly live: LiveCoordinator[];
  /** Whether a coordinator of 0.6.0 has renewed its registration lately. */
  readonly isBesideOlder: boolean;
  /** By the database's clock. */
  readonly nowMs: number;
}

interface RenewalRow extends Omit<Renewal, 'owned'> {
  readonly owned: [shard: number, epoch: number][];
}

/** Also creates the registration. Unless `isFlushed`, a crash of the database may undo it. */
export async function renew(
  db: Queryable,
  { id, name }: Registration,
  broker: BrokerState,
  ttlSeconds: number,
  liveSeconds = ttlSeconds,
  isFlushed = true,
): Promise<Renewal> {
  const { rows } = await db.query<RenewalRow>(
    `with registered as (
       insert into coordinator (id, name, broker, reads_archive, shares_history, reads_binary,
                                reads_journal, reads_sheets, reads_sealed_addresses, streams_journal,
                                reads_signs_of_life, expires_at)
       values ($1, $2, $3, true, true, true, true, true, true, true, true, clock_timestamp() + make_interval(secs => $4))
       on conflict (id) do update set broker = excluded.broker, expires_at = excluded.expires_at
       returning id, broker),
     renewed as (
       update shard set expires_at = clock_timestamp() + make_interval(secs => $4)
        where owner = (select id from registered) returning id, owner, epoch, expires_at)
     select (select coalesce(json_agg(array[id, epoch]), '[]') from renewed) as owned,
            (select coalesce(json_agg(json_build_object(
                      'shard', id, 'owner', owner, 'epoch', epoch,
                      'expiresAtMs', date_part('epoch', expires_at) * 1000) order by id), '[]')
               from (select * from renewed
                      union all
                     select id, owner, epoch, expires_at from shard
                      where id <> all (array(select id from renewed))) as lease) as leases,
            (select json_agg(one order by id)
               from (select * from registered
                      union all
                     select id, broker from coordinator
                      where id <> $1
                        and expires_at > clock_timestamp() + make_interval(secs => $4 - $5)) as one
            ) as live,
            exists (select from coordinator
                     where not streams_journal
                       and expires_at > clock_timestamp() - interval '1 minute') as "isBesideOlder",
            date_part('epoch', clock_timestamp()) * 1000 as "nowMs",
            case when not $6 then ${UNFLUSHED} end`,
    [id, name, broker, ttlSeconds, liveSeconds, isFlushed],
  );
  const { owned = [], leases = [], live = [], isBesideOlder = true, nowMs = 0 } = rows[0] ?? {};
  return { owned: new Map(owned), leases, live, isBesideOlder, nowMs };
}
