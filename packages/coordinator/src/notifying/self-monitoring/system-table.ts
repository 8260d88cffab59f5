/** The status of the database and of the coordinators that share it. */
import { NOT_MISSED } from '../../recipients/channels/outbox-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredSystem {
  readonly version: string;
  readonly bytes: number;
  readonly nowMs: number;
  /** Coordinators with a current registration, by name. */
  readonly replicas: { name: string; connected: boolean; broker: string | null; shards: number }[];
  /** Deliveries that failed permanently in the last 24 hours. */
  readonly givenUp: number;
}

export async function selectSystem(db: Queryable): Promise<StoredSystem> {
  const { rows } = await db.query<StoredSystem>(
    `select current_setting('server_version') as version,
            pg_database_size(current_database())::float8 as bytes,
            round(extract(epoch from clock_timestamp()) * 1000)::float8 as "nowMs",
            (select coalesce(json_agg(one order by name), '[]') from (
               select name, broker <> 'away' as connected, broker_server as broker,
                      (select count(*) from shard
                        where owner = coordinator.id and shard.expires_at > clock_timestamp()) as shards
                 from coordinator where expires_at > clock_timestamp()) as one) as replicas,
            (select count(*)::int from outbox where given_up_at > $now - interval '1 day'
                and coalesce(error_code, '') <> all($1::text[])) as "givenUp"`,
    [NOT_MISSED],
  );
  return rows[0] as StoredSystem;
}
