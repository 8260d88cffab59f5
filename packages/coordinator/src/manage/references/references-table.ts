/** What references need to know of monitors and subscribers. */
import type {
  CheckDefinition,
  CompositeRule,
  Dependency,
  PageSubscriber,
  UptimeRule,
} from '@trustmonitor/protocol';
import { CHECK_TYPE, COMPOSITE_RULE, IS_COMPOSITE } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { SELECTABLE, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import { hasTrait, mayDependOn, mayInclude } from '../../platform/store/traits.ts';

export interface Referred extends TeamMonitor {
  readonly enabled: boolean;
  readonly rule: CompositeRule | null;
  readonly dependsOn: readonly Dependency[];
  readonly hasPingUrl: boolean;
  readonly hasOwnSlo: boolean;
}

const CURRENT = 'monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision';

const SELECT = `
  select ${SELECTABLE}, ${COMPOSITE_RULE} as rule, (r.definition ->> 'enabled')::boolean as enabled,
         coalesce(r.definition -> 'dependsOn', '[]') as "dependsOn",
         ${CHECK_TYPE} = 'heartbeat' as "hasPingUrl",
         (r.definition -> 'slo' <> 'null') is true as "hasOwnSlo"
    from ${CURRENT} where m.deleted_at is null`;

/** By id; null selects all. */
export async function selectReferred(
  db: Queryable,
  ids: readonly string[] | null,
): Promise<Referred[]> {
  if (ids?.length === 0) return [];
  const { rows } = await db.query<Referred>(
    `${SELECT} and ($1::text[] is null or m.id = any($1)) order by m.id`,
    [ids],
  );
  return rows;
}

/** At least the monitors that have one of `traits`, or whose members or dependencies may be those with one of `referred`. */
export async function selectConcerned(
  db: Queryable,
  traits: readonly string[],
  referred: readonly string[],
): Promise<Referred[]> {
  const { rows } = await db.query<Referred>(
    `${SELECT} and (cardinality($1::text[]) > 0 and ${hasTrait('$1')} or ${mayInclude('$2')} or ${mayDependOn('$2')})
      order by m.id`,
    [traits, referred],
  );
  return rows;
}

/** The composites, and the monitors that depend on others. */
export async function selectReferring(db: Queryable): Promise<Referred[]> {
  const { rows } = await db.query<Referred>(
    `${SELECT} and (${IS_COMPOSITE} or r.definition -> 'dependsOn' <> '[]') order by m.id`,
  );
  return rows;
}

/** Every name, group and set of labels that a monitor has ever had. */
export async function selectPastSelectable(db: Queryable): Promise<TeamMonitor[]> {
  const { rows } = await db.query<TeamMonitor>(
    `select distinct ${SELECTABLE} from monitor m join monitor_revision r on r.monitor = m.id`,
  );
  return rows;
}

export interface DeletedMonitor extends TeamMonitor {
  readonly check: CheckDefinition;
  readonly createdAt: Date;
  readonly hasSla: boolean;
  readonly keepsResults: boolean;
}

/** Those of `ids` that are deleted. */
export async function selectDeleted(
  db: Queryable,
  ids: readonly string[],
): Promise<DeletedMonitor[]> {
  if (ids.length === 0) return [];
  const { rows } = await db.query<DeletedMonitor>(
    `select ${SELECTABLE}, r.definition -> 'check' as "check", sla.monitor is not null as "hasSla",
            sla.keeps_results is true as "keepsResults", m.created_at as "createdAt"
       from ${CURRENT} left join sla on sla.monitor = m.id
      where m.deleted_at is not null and m.id = any($1::text[]) order by m.id`,
    [ids],
  );
  return rows;
}

/** Those of `ids` that have an SLA. */
export async function selectWithSla(db: Queryable, ids: readonly string[]): Promise<Set<string>> {
  if (ids.length === 0) return new Set();
  const { rows } = await db.query<{ monitor: string }>(
    'select monitor from sla where monitor = any($1::text[])',
    [ids],
  );
  return new Set(rows.map(({ monitor }) => monitor));
}

/** By monitor, the rules of its SLA's agreed revisions. */
export async function selectAgreedRules(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, UptimeRule[]>> {
  if (ids.length === 0) return new Map();
  const { rows } = await db.query<{ monitor: string; rules: UptimeRule[] }>(
    `select monitor, jsonb_agg(jsonb_build_object(
              'revision', r.revision, 'check', encode(r.check_digest, 'hex'), 'intervalMs', r.definition -> 'intervalMs',
              'regions', r.definition -> 'regions', 'policy', r.definition -> 'policy')) as rules
       from sla join monitor_revision r using (monitor)
      where monitor = any($1::text[]) and sla.definition -> 'agreedRevisions' @> to_jsonb(r.revision) group by monitor`,
    [ids],
  );
  return new Map(rows.map(({ monitor, rules }) => [monitor, rules]));
}

/** A page's subscribers of one kind. */
export interface Audience extends Pick<PageSubscriber, 'kind'> {
  readonly page: string;
  readonly count: number;
}

export async function selectAudiences(db: Queryable): Promise<Audience[]> {
  const { rows } = await db.query<Audience>(
    `select page, kind, count(*)::int as count from status_page_subscriber
      where confirmed_at is not null and suspended_at is null group by page, kind order by page, kind`,
  );
  return rows;
}

/** By page, the components that a subscriber has chosen. */
export async function selectChosen(db: Queryable): Promise<Map<string, string[]>> {
  const { rows } = await db.query<{ page: string; ids: string[] }>(
    `select page, array_agg(distinct chosen) as ids from status_page_subscriber, unnest(components) as chosen
      where confirmed_at is not null and suspended_at is null group by page`,
  );
  return new Map(rows.map(({ page, ids }) => [page, ids]));
}

/** A subscriber who chose only this one is left with what concerns the whole page. */
export async function deleteChoices(tx: Queryable, monitor: string): Promise<void> {
  await tx.query(
    'update status_page_subscriber set components = array_remove(components, $1::text) where $1::text = any(components)',
    [monitor],
  );
}
