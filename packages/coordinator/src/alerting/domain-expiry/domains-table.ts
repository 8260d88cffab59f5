/** The registered domains that monitors use, and what their registries last said. */
import type { DomainResource, Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Registration } from './rdap.ts';

export interface StoredDomain extends Pick<DomainResource, 'domain' | 'state' | 'holds' | 'error'> {
  readonly expiresAt: Date | null;
  readonly checkedAt: Date | null;
  readonly dueAt: Date | null;
}

/** By name. `after`: the last name of the previous page. */
export async function selectDomains(
  db: Queryable,
  after: string | null = null,
  limit: number | null = null,
): Promise<StoredDomain[]> {
  const { rows } = await db.query<StoredDomain>(
    `select domain, state, expires_at as "expiresAt", holds, error, checked_at as "checkedAt",
            due_at as "dueAt"
       from domain_registration where $1::text is null or domain > $1 order by domain limit $2`,
    [after, limit],
  );
  return rows;
}

/** Adds the new ones, and forgets those that no monitor uses. */
export async function keepDomains(db: Queryable, domains: readonly string[]): Promise<void> {
  await db.query(
    `with unused as (delete from domain_registration where domain not in (select unnest($1::text[])))
     insert into domain_registration (domain) select unnest($1::text[]) on conflict do nothing`,
    [domains],
  );
}

/** A domain that is gone keeps its last dates. */
export async function updateRegistration(
  db: Queryable,
  domain: string,
  found: Registration,
  { atMs, dueAtMs }: { readonly atMs: number; readonly dueAtMs: number },
): Promise<void> {
  const { expiresAt = null, holds = [] } = found.state === 'registered' ? found : {};
  await db.query(
    `update domain_registration
        set state = $2::text, error = null, checked_at = $5, due_at = $6,
            expires_at = case when $2 = 'not_found' then expires_at else $3 end,
            holds = case when $2 = 'not_found' then holds else $4 end
      where domain = $1`,
    [domain, found.state, expiresAt, holds, new Date(atMs), new Date(dueAtMs)],
  );
}

export async function updateErrors(
  db: Queryable,
  domains: readonly string[],
  error: string,
  dueAtMs: number,
): Promise<void> {
  await db.query(
    'update domain_registration set error = $2, due_at = $3 where domain = any($1::text[])',
    [domains, error, new Date(dueAtMs)],
  );
}

/** Changes whenever a monitor is created, edited or deleted. */
export async function selectMonitorsVersion(db: Queryable): Promise<string> {
  const { rows } = await db.query<{ version: string }>(
    `select concat_ws(' ', count(*), count(deleted_at), sum(revision)) as version from monitor`,
    [],
    { isCacheable: true },
  );
  return rows[0]?.version ?? '';
}

/** Those that are neither deleted nor paused, by id. */
export async function selectRunningMonitors(
  db: Queryable,
  after: string,
  limit: number,
): Promise<Monitor[]> {
  const { rows } = await db.query<{ definition: Monitor }>(
    `select r.definition from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id > $1 and m.deleted_at is null and (r.definition ->> 'enabled')::boolean
      order by m.id limit $2`,
    [after, limit],
  );
  return rows.map(({ definition }) => definition);
}

export interface WarnedDomain {
  readonly monitor: string;
  readonly subject: string;
  readonly reason: string;
  readonly stage: number;
}

export async function selectWarnedDomains(db: Queryable): Promise<WarnedDomain[]> {
  const { rows } = await db.query<WarnedDomain>(
    `select s.monitor, w.subject, w.reason, w.stage
       from warning w join warning_monitor s on s.warning = w.id
      where w.kind = 'domain' and w.resolved_at is null and s.is_seen`,
  );
  return rows;
}
