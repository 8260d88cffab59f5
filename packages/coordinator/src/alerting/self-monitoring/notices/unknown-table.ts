/** Monitors without a verdict, across all coordinators. */
import type { Queryable } from '../../../platform/store/database.ts';
import { UNKNOWN_MONITORS, type Notice } from './notices.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';

/** How many monitors are searched for regions that did not answer. */
const SAMPLE_SIZE = 200;

export interface Unknown {
  readonly count: number;
  /** When the first of them turned unknown. */
  readonly sinceMs: number | null;
}

export interface UnknownDetail {
  readonly monitors: readonly string[];
  readonly silentRegions: readonly string[];
  /** For each of `monitors` whose target some agents may not probe, their regions. */
  readonly forbidden?: readonly (readonly string[])[];
}

/** Leaves out deleted and paused monitors. */
const UNKNOWN = `
  from monitor_state s
  join monitor m on m.id = s.monitor and m.deleted_at is null
  join monitor_revision r on r.monitor = m.id and r.revision = m.revision
 where s.verdict = 'unknown' and s.state -> 'unknown' -> 'alerted' = 'true'::jsonb
   and (r.definition ->> 'enabled')::boolean`;

export async function selectUnknown(db: Queryable): Promise<Unknown> {
  const { rows } = await db.query<{ count: number; since: string | null }>(
    `select count(*)::int as count, min((s.state -> 'unknown' ->> 'since')::bigint) as since
     ${UNKNOWN}`,
  );
  const { count, since } = rows[0] ?? { count: 0, since: null };
  return { count, sinceMs: since === null ? null : Number(since) };
}

/** The first of them, and regions whose vote was missing in their latest rounds, or whose guard refused. */
export async function selectUnknownDetail(db: Queryable): Promise<UnknownDetail> {
  const { rows } = await db.query<{ monitor: string; silent: string[]; forbidden: string[] }>(
    `select u.monitor, array(
              select member ->> 'region' from jsonb_array_elements(last.members) as member
               where not exists (
                 select 1 from jsonb_array_elements(last.votes) as vote
                  where vote ->> 'region' = member ->> 'region')) as silent,
            array(select region from result
                   where round = last.id and counted and failure = 'blocked_target') as forbidden
       from (select s.monitor ${UNKNOWN} order by s.monitor limit $1) as u
       cross join lateral (
         select id, members, votes from round
          where monitor = u.monitor order by id desc limit 1) as last
      order by u.monitor`,
    [SAMPLE_SIZE],
  );
  return {
    monitors: rows.map(({ monitor }) => monitor),
    silentRegions: [...new Set(rows.flatMap(({ silent }) => silent))].toSorted(),
    forbidden: rows.map(({ forbidden }) => forbidden).filter((regions) => regions.length > 0),
  };
}

export async function hasUnknown(db: Queryable): Promise<boolean> {
  // Planning the joins takes longer than this.
  const mayHave = await hasRows(
    db,
    "select from monitor_state where verdict = 'unknown' order by monitor limit 1",
  );
  if (!mayHave) return false;
  const { rows } = await db.query(`select 1 ${UNKNOWN} order by s.monitor limit 1`);
  return rows.length > 0;
}

/**
 * One problem for all of them. The engine has waited already before it marks a monitor, but
 * not long enough for processes that have just started (`isSettling`).
 */
export function unknownNotices(size: number, isSettling = false): Notice[] {
  if (size === 0) return [];
  return [
    {
      topic: UNKNOWN_MONITORS,
      subject: '',
      detail: '',
      blinds: true,
      isConfirmed: !isSettling,
      size,
    },
  ];
}
