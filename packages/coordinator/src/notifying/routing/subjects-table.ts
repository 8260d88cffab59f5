/** The current monitor and SLO settings of open alerts. */
import { lifeOf, type AlertFacts, type OwnRoute, type Subject } from '@trustmonitor/alerting';
import type { Dependency, Monitor, Selectable, CompositeRule } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { ownRoutes, settleMsOf } from '../../messages/facts.ts';
import { SELECTABLE } from '../../platform/store/selectable-table.ts';
import { COMPOSITE_RULE, SIGNED_TYPE } from '../../platform/store/check-columns.ts';
import { COMPOSITE_IDS } from '../../platform/store/composite-rules.ts';
import { selectNoticeSubjects } from '../../messages/notice-alerts-table.ts';

interface MonitorRow extends Required<Selectable> {
  readonly rule: CompositeRule | null;
  readonly revision: number;
  readonly qualifier: string | null;
  readonly type: string;
  readonly is_deleted: boolean;
  readonly enabled: boolean;
  readonly depends_on: readonly Dependency[] | null;
  readonly alerts: Monitor['alerts'];
  readonly interval_ms: number;
  readonly recover_rounds: number;
}

interface SloRow {
  readonly id: string;
  readonly revision: string;
  /** The monitor that it belongs to; null for an SLO of several. */
  readonly monitor: Selectable | null;
  readonly alerts: readonly Pick<OwnRoute, 'notify' | 'onResolve'>[] | null;
}

/** The limit keeps thousands of namesakes from being compared with each other. */
const QUALIFIER = `(
  select case when count(*) = 0 then null
              when count(*) = 20 or bool_or(is_beside) then m.id
              else coalesce(r.definition ->> 'group', m.id) end
    from (select o.definition ->> 'group' = r.definition ->> 'group' as is_beside from monitor_revision o
           where o.definition ->> 'name' = r.definition ->> 'name' and o.monitor <> m.id
             and o.revision = (select revision from monitor where id = o.monitor and deleted_at is null)
           limit 20) as namesake) as qualifier`;

/** `keys` are monitor ids, `slo/ID`, `warning/ID` or `notice/KEY`. Unknown keys are omitted, and all composites are added. */
export async function selectSubjects(
  db: Queryable,
  keys: readonly string[],
  readMonitors = selectMonitorSubjects,
): Promise<Map<string, Subject>> {
  if (keys.length === 0) return new Map();
  const shared = [
    ...(await selectSharedWarnings(db, keys)),
    ...(await selectNoticeSubjects(db, keys)),
  ];
  const subjects = await readMonitors(db, [...keys, ...shared.flatMap(({ covers }) => covers)]);
  for (const row of await selectSlos(db, keys)) subjects.set(row.id, subjectOfSlo(row));
  for (const { id, ...row } of shared) subjects.set(id, { ...NO_SETTINGS, ...row });
  return subjects;
}

/** Those of the monitors with these ids, and of all composites. */
export async function selectMonitorSubjects(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, Subject>> {
  const { rows } = await db.query<MonitorRow>(
    `select ${SELECTABLE}, m.revision, m.deleted_at is not null as is_deleted, ${QUALIFIER},
            ${SIGNED_TYPE} as type,
            (r.definition ->> 'enabled')::boolean as enabled,
            r.definition -> 'dependsOn' as depends_on, nullif(r.definition -> 'alerts', 'null') as alerts,
            (r.definition ->> 'intervalMs')::float8 as interval_ms,
            (r.definition -> 'policy' ->> 'recoverRounds')::int as recover_rounds, ${COMPOSITE_RULE} as rule
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($1::text[] || ${COMPOSITE_IDS})`,
    [ids],
    { isCacheable: true },
  );
  return new Map(rows.map((row) => [row.id, subjectOfMonitor(row)]));
}

async function selectSlos(db: Queryable, keys: readonly string[]): Promise<SloRow[]> {
  if (!keys.some((key) => key.startsWith('slo/'))) return [];
  // A monitor's SLO is routed like the monitor.
  const { rows } = await db.query<SloRow>(
    `select 'slo/' || id as id, updated_at::text as revision, null::jsonb as monitor,
            nullif(definition -> 'alerts', 'null') as alerts
       from slo where 'slo/' || id = any($1::text[])
     union all
     select 'slo/monitor:' || m.id, concat(m.revision, nullif(m.teams, '{}')),
            jsonb_build_object('id', m.id, 'name', r.definition -> 'name',
              'group', r.definition -> 'group', 'labels', r.definition -> 'labels',
              'teams', coalesce(m.teams, '{}')),
            nullif(r.definition -> 'alerts', 'null')
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($2::text[])`,
    [keys, keys.flatMap((key) => /^slo\/monitor:(.*)/.exec(key)?.[1] ?? [])],
  );
  return rows;
}

const NO_SETTINGS = {
  life: 'watched',
  monitor: null,
  dependsOn: [],
  settleMs: null,
  alerts: null,
} as const;

interface SharedRow {
  readonly id: string;
  readonly revision: string;
  readonly about: string[];
  readonly covers: string[];
}

/** The monitors that see each warning, and all that have had it. Its revision changes with any. */
async function selectSharedWarnings(db: Queryable, keys: readonly string[]): Promise<SharedRow[]> {
  const ids = keys.flatMap((key) => /^warning\/(.+)$/.exec(key)?.[1] ?? []);
  if (ids.length === 0) return [];
  const { rows } = await db.query<SharedRow>(
    `select 'warning/' || s.warning as id, array_agg(m.id order by m.id) as covers,
            array_agg(m.id order by m.id) filter (where s.is_seen) as about,
            sum(hashtextextended(concat(m.id, s.is_seen::text, nullif(m.teams, '{}')), m.revision))::text
              as revision
       from warning_monitor s join monitor m on m.id = s.monitor
      where s.warning = any($1::uuid[]) group by s.warning having bool_or(s.is_seen)`,
    [ids],
    { isCacheable: true },
  );
  return rows;
}

function subjectOfMonitor(row: MonitorRow): Subject {
  const { id, name, group, labels, teams, client } = row;
  const policy = { recoverRounds: row.recover_rounds };
  return {
    revision: `${[row.revision, ...teams].join()}${client ? ` of ${client}` : ''}${row.is_deleted ? ' deleted' : ''}`,
    life: lifeOf(row.is_deleted ? null : row),
    monitor: { id, name, group, labels, teams, ...(client && { client }) },
    dependsOn: row.depends_on ?? [],
    settleMs: settleMsOf({ intervalMs: row.interval_ms, policy }),
    alerts: ownRoutes(row.alerts),
    qualifier: row.qualifier,
    type: row.type,
    rule: row.rule,
  };
}

function subjectOfSlo({ revision, monitor, alerts }: SloRow): Subject {
  return { ...NO_SETTINGS, revision, monitor, alerts: ownRoutes(alerts) };
}

/** The keys of the settings that an alert depends on. */
export function listSubjectKeys({
  subject,
  monitor,
  about = [],
  covers = [],
}: AlertFacts): string[] {
  return [subject, monitor?.id, ...about, ...covers].filter((key) => key !== undefined);
}
