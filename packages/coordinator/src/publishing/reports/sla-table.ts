/**
 * SLAs. The column `monitor` is a row's key: a monitor's id, or `slas/ID` for an SLA with a selector, which has `id` and `spec`.
 * `next_from` is a time on the clocks of the SLA's zone, so that it names the same month to a release without zones.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Claim, NamedSla, OwnerName, Sla } from '@trustmonitor/protocol';
import { withClient } from '../../platform/store/clients-table.ts';
import { selectOutlets } from '../../platform/store/outlets-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { restOfMonth, startOfMonth } from './period.ts';
import {
  changeOutlet,
  nameTenure,
  selectOutletTenures,
  type Part,
  type Tenure,
} from '../../platform/store/tenures/index.ts';

/** Where the monthly reports of an SLA stand. */
export interface SlaProgress {
  readonly key: string;
  /** The period of the next report. */
  readonly next: Span;
  /** Its start as it is stored. */
  readonly nextFromMs: number;
  readonly error: string | null;
}

export interface StoredSla extends SlaProgress {
  readonly monitor: string;
  readonly definition: Sla;
}

export interface StoredNamedSla extends SlaProgress {
  readonly definition: NamedSla;
  readonly owner: OwnerName | null;
  readonly claim: Claim | null;
}

type Row<Stored> = Omit<Stored, 'next' | 'nextFromMs'> & { next_from: Date };

const SELECT = `select monitor as key, monitor, next_from, error, definition || presentation ||
                       case when keeps_results then '{"keepResults": true}' else '{}' end::jsonb as definition
                  from sla join monitor m on m.id = sla.monitor`;

const toSla = <R extends Row<StoredSla> | Row<StoredNamedSla>>({ next_from, ...row }: R) => ({
  ...row,
  next: restOfMonth(next_from.getTime(), row.definition.timezone),
  nextFromMs: next_from.getTime(),
});

export async function selectSla(db: Queryable, monitor: string): Promise<StoredSla | null> {
  const { rows } = await db.query<Row<StoredSla>>(`${SELECT} where monitor = $1`, [monitor]);
  return rows.map(toSla)[0] ?? null;
}

/** A deleted monitor still gets the report of its last month. */
export async function selectRunningSlas(db: Queryable): Promise<StoredSla[]> {
  const { rows } = await db.query<Row<StoredSla>>(
    `${SELECT} where m.deleted_at is null or m.deleted_at > next_from order by monitor`,
    [],
    { isCacheable: true },
  );
  return rows.map(toSla);
}

/** `fromMs` is the start of a new SLA's first report. */
export async function upsertSla(
  tx: Queryable,
  monitor: string,
  { timezone, statusPage, keepResults = false, ...definition }: Sla,
  fromMs: number,
): Promise<void> {
  await tx.query(
    `insert into sla (monitor, definition, next_from, presentation, keeps_results)
     values ($1, $2, $3, $4, $5)
     on conflict (monitor) do update
       set definition = excluded.definition, presentation = excluded.presentation, keeps_results = excluded.keeps_results`,
    [monitor, definition, new Date(fromMs), { timezone, statusPage }, keepResults],
  );
}

/** In order of id. */
export async function selectNamedSlas(db: Queryable): Promise<StoredNamedSla[]> {
  const { rows } = await db.query<Row<StoredNamedSla>>(
    `select monitor as key, next_from, error, ${withClient('spec')} as definition, owner, claim from sla where id is not null order by id`,
    [],
    { isCacheable: true },
  );
  return rows.map(toSla);
}

/** `fromMs` is the start of a new SLA's first report. */
export async function upsertNamedSla(
  tx: Queryable,
  { definition, owner, claim }: Pick<StoredNamedSla, 'definition' | 'owner' | 'claim'>,
  fromMs: number,
): Promise<void> {
  await changeOutlet(tx, `sla/${definition.id}`, () =>
    tx.query(
      `insert into sla (monitor, id, spec, owner, claim, keeps_results, next_from, definition, client, is_assigned)
     values ('slas/' || $1, $1, $2::jsonb - 'client', $3, $4, $5, $6, '{"credits": []}', $2::jsonb ->> 'client', true)
     on conflict (monitor) do update
       set spec = excluded.spec, owner = excluded.owner, claim = excluded.claim, keeps_results = excluded.keeps_results,
           client = excluded.client, is_assigned = true`,
      [definition.id, definition, owner, claim, definition.keepResults ?? false, new Date(fromMs)],
    ),
  );
}

export async function updateSlaOwners(
  tx: Queryable,
  ids: readonly string[],
  owner: OwnerName,
): Promise<void> {
  await tx.query('update sla set owner = $2 where id = any($1::text[])', [ids, owner]);
}

export async function deleteSla(tx: Queryable, key: string): Promise<void> {
  await tx.query('delete from sla where monitor = $1', [key]);
}

/** Its terms stay, for the reports of its time that are not signed yet. */
export async function deleteNamedSla(
  tx: Queryable,
  { key, definition }: StoredNamedSla,
): Promise<void> {
  const [outlet] = await selectOutlets(tx, `sla/${definition.id}`);
  if (outlet === undefined) return;
  const covered = await selectOutletTenures(tx, outlet);
  await changeOutlet(tx, outlet.key, () => deleteSla(tx, key));
  const { email: _email, client: _client, ...terms } = definition;
  const lastMs = covered.reduce((latest, one) => Math.max(latest, one.endedAtMs ?? 0), 0);
  await tx.query(
    `insert into ended_sla (key, spec, ended_at, tenures) values (gen_random_uuid(), $1, greatest($now, $2), $3)`,
    [terms, new Date(lastMs), covered.map(nameTenure)],
  );
}

/** The deleted SLAs that covered the tenure and still existed at that time, the latest first. */
export async function selectEndedSlas(
  db: Queryable,
  tenure: Tenure,
  atMs: number,
): Promise<NamedSla[]> {
  const { rows } = await db.query<{ spec: NamedSla }>(
    'select spec from ended_sla where $1 = any(tenures) and ended_at >= $2 order by ended_at desc',
    [nameTenure(tenure), new Date(atMs)],
  );
  return rows.map(({ spec }) => spec);
}

export async function updateSlaError(db: Queryable, key: string, error: string): Promise<void> {
  await db.query('update sla set error = $2 where monitor = $1', [key, error]);
}

/** Advances to the next month and queues this month's emails, unless it has no `parts`. Idempotent. */
export async function closeMonth(
  db: Queryable,
  { key, next, nextFromMs }: SlaProgress,
  parts: readonly Part[],
  sendAtMs: number,
): Promise<void> {
  await db.query(
    `with moved as (
       update sla set next_from = $3, error = null
        where monitor = $1 and next_from = $2 returning coalesce(spec, definition) as definition)
     insert into sla_delivery (monitor, starts_at, ends_at, recipient, due_at, monitors, parts)
     select $1, $5, $6, jsonb_array_elements_text(definition #> '{email,to}'), $4, $7, $8 from moved
      where cardinality($7::text[]) > 0`,
    [
      key,
      ...[nextFromMs, startOfMonth(nextFromMs, 1), sendAtMs, next.fromMs, next.toMs].map(
        (ms) => new Date(ms),
      ),
      [...new Set(parts.map(({ monitor }) => monitor))],
      JSON.stringify(parts.map(({ monitor, period }) => ({ monitor, period }))),
    ],
  );
}
