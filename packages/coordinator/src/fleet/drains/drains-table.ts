/** Regions and agents that operators have taken out for planned work. */
import { IS_PROBED } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { QuorumGroup } from './rule.ts';

export interface Drain {
  readonly sinceMs: number;
  /** The name of the token or user. */
  readonly by: string;
  /** Empty where none was given. */
  readonly reason: string;
}

export type DrainKind = 'region' | 'agent';

/** By name. */
export type Drains = Readonly<Record<DrainKind, ReadonlyMap<string, Drain>>>;

export async function selectDrains(db: Queryable): Promise<Drains> {
  const { rows } = await db.query<
    Omit<Drain, 'sinceMs'> & { kind: DrainKind; name: string; since: Date }
  >('select * from drain order by kind, name', [], { isCacheable: true });
  const of = (kind: DrainKind): Map<string, Drain> =>
    new Map(
      rows
        .filter((row) => row.kind === kind)
        .map(({ name, since, by, reason }) => [name, { sinceMs: since.getTime(), by, reason }]),
    );
  return { region: of('region'), agent: of('agent') };
}

/** For an existing drain, only the reason changes. */
export async function upsertDrain(
  tx: Queryable,
  kind: DrainKind,
  name: string,
  { sinceMs, by, reason }: Drain,
): Promise<void> {
  await tx.query(
    `insert into drain (kind, name, since, by, reason) values ($1, $2, $3, $4, $5)
     on conflict (kind, name) do update set reason = excluded.reason`,
    [kind, name, new Date(sinceMs), by, reason],
  );
}

/** False if it was not drained. */
export async function deleteDrain(tx: Queryable, kind: DrainKind, name: string): Promise<boolean> {
  const { rowCount } = await tx.query('delete from drain where kind = $1 and name = $2', [
    kind,
    name,
  ]);
  return rowCount === 1;
}

/** Groups all enabled, probed monitors by their regions and quorum. */
export async function selectQuorumGroups(db: Queryable): Promise<QuorumGroup[]> {
  const { rows } = await db.query<QuorumGroup>(
    `select coalesce(r.regions, r.definition -> 'regions') as regions, r.definition -> 'policy' ->> 'quorum' as quorum,
            count(*)::int as monitors, min(m.id) as example
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and (r.definition ->> 'enabled')::boolean
        and ${IS_PROBED}
      group by 1, 2
      order by 4`,
  );
  return rows;
}
