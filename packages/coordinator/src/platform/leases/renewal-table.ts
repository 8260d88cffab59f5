/** A coordinator's registration and leases, renewed in one call. */
import type { Queryable } from '../store/database.ts';
import { callFunction } from '../store/functions.ts';
import { COORDINATOR_VERSION } from '../store/upgrade.ts';
import type { BrokerState } from './broker-link.ts';
import type { Registration } from './coordinators-table.ts';
import type { LeaseRow, LiveCoordinator } from './plan.ts';

/** Null until the coordinator has stored it. */
interface StoredHearing {
  readonly server: string | null;
  readonly hearsQuorum: boolean | null;
}

export interface Renewal {
  /** Its shards with their epochs, including expired ones that no other coordinator took. */
  readonly owned: Map<number, number>;
  /** Of all shards. */
  readonly leases: LeaseRow[];
  /** This coordinator, and those that renewed within `liveSeconds`; by id. */
  readonly live: (LiveCoordinator & StoredHearing)[];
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
  const rows = await callFunction<RenewalRow>(db, 'renew_leases', {
    coordinator_id: id,
    coordinator_name: name,
    broker_state: broker,
    ttl_seconds: ttlSeconds,
    live_seconds: liveSeconds,
    is_flushed: isFlushed,
    coordinator_version: COORDINATOR_VERSION,
  });
  const { owned = [], leases = [], live = [], nowMs = 0 } = rows[0] ?? {};
  return { owned: new Map(owned), leases, live, nowMs };
}
