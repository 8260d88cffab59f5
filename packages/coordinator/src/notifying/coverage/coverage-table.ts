/** What routing needs to know of monitors, and whether anything that it depends on has changed. */
import type { Monitor, OwnerName, CompositeRule } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { SELECTABLE, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import { hasTrait, mayInclude } from '../../platform/store/traits.ts';
import { COMPOSITE_RULE } from '../../platform/store/check-columns.ts';

export interface RoutedMonitor extends TeamMonitor, Pick<Monitor, 'enabled' | 'alerts'> {
  readonly owner: OwnerName | null;
  /** Only for a composite. */
  readonly rule?: CompositeRule | null;
}

const ROUTED = `
  select ${SELECTABLE}, m.owner, (r.definition ->> 'enabled')::boolean as enabled,
         nullif(r.definition -> 'alerts', 'null') as alerts, ${COMPOSITE_RULE} as rule
    from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
   where m.deleted_at is null`;

async function selectRouted(
  db: Queryable,
  condition: string,
  values: readonly string[] | null,
): Promise<RoutedMonitor[]> {
  if (values?.length === 0) return [];
  const { rows } = await db.query<RoutedMonitor>(`${ROUTED} and ${condition} order by m.id`, [
    values,
  ]);
  return rows;
}

/** By id; null selects all. */
export const selectRoutedMonitors = (
  db: Queryable,
  ids: readonly string[] | null,
): Promise<RoutedMonitor[]> => selectRouted(db, '($1::text[] is null or m.id = any($1))', ids);

/** At least those with one of the traits. */
export const selectRoutedWith = (
  db: Queryable,
  traits: readonly string[],
): Promise<RoutedMonitor[]> => selectRouted(db, hasTrait('$1'), traits);

/** At least the composites that have a member with one of the traits. */
export const selectRoutedIncluding = (
  db: Queryable,
  traits: readonly string[],
): Promise<RoutedMonitor[]> => selectRouted(db, mayInclude('$1'), traits);

/** A condition on `monitor_state s`: its rounds stay undecided, or its target turns them away. */
export const LACKS_VERDICT = `'true'::jsonb in (s.state -> 'unknown' -> 'alerted', s.state -> 'unknown' -> 'turnedAway')`;

export async function selectWithoutVerdict(db: Queryable): Promise<TeamMonitor[]> {
  const { rows } = await db.query<TeamMonitor>(
    `select ${SELECTABLE}
       from monitor_state s
       join monitor m on m.id = s.monitor and m.deleted_at is null
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where s.verdict = 'unknown' and ${LACKS_VERDICT}
        and (r.definition ->> 'enabled')::boolean
      order by m.id`,
  );
  return rows;
}

/**
 * Changes with each audit entry, also with one that commits after a later one, and with each new
 * reading of a calendar, which is not audited.
 */
export async function selectChangeMark(db: Queryable): Promise<string> {
  const { rows } = await db.query<{ mark: string }>(
    `select concat_ws(' ',
       (select sum(id) from (select id from audit order by id desc limit 1000) as newest),
       (select sum(hashtextextended(concat(id, events, error), 0)) from rotation)) as mark`,
  );
  return rows[0]?.mark ?? '';
}

/** A status page that emails its subscribers through a shared channel. */
export interface MailingPage {
  readonly id: string;
  readonly channel: string;
}

export async function selectMailingPages(db: Queryable): Promise<MailingPage[]> {
  const { rows } = await db.query<MailingPage>(
    `select id, definition -> 'updates' ->> 'channel' as channel from status_page
      where definition -> 'updates' ->> 'channel' is not null order by id`,
  );
  return rows;
}
