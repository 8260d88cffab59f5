/** Monitors without a verdict, across all coordinators. */
import type { Queryable } from '../../../platform/store/database.ts';
import { UNKNOWN_MONITORS, type Notice } from './notices.ts';
import { selectResults } from '../../../platform/store/results.ts';
import {
  ROUND_COLUMNS,
  selectRoundPage,
  type StoredRound,
} from '../../../platform/store/rounds.ts';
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
  const { rows } = await db.query<{ monitor: string }>(
    `select s.monitor ${UNKNOWN} order by s.monitor limit $1`,
    [SAMPLE_SIZE],
  );
  const rounds = await selectLastRounds(
    db,
    rows.map(({ monitor }) => monitor),
  );
  const silent = rounds.flatMap(({ members, votes }) =>
    members.flatMap(({ region }) => (votes.some((vote) => vote.region === region) ? [] : region)),
  );
  const voted = rounds.flatMap(({ id, votes }) => (votes.length > 0 ? id : []));
  const blocked = (await selectResults(db, voted)).flatMap(({ counted, result }) =>
    counted && result.failure?.class === 'blocked_target' ? result : [],
  );
  return {
    monitors: rounds.map(({ monitor }) => monitor),
    silentRegions: [...new Set(silent)].toSorted(),
    forbidden: voted
      .map((id) => blocked.flatMap(({ round, region }) => (round === id ? region : [])))
      .filter((regions) => regions.length > 0),
  };
}

/** An undecided round is a row until its hour is packed. */
async function selectLastRounds(
  db: Queryable,
  monitors: readonly string[],
): Promise<StoredRound[]> {
  const { rows } = await db.query<StoredRound>(
    `select last.* from unnest($1::text[]) as u (monitor),
       lateral (select ${ROUND_COLUMNS} from round where monitor = u.monitor order by id desc limit 1) as last`,
    [monitors],
  );
  const rounds: StoredRound[] = [];
  for (const monitor of monitors) {
    const row = rows.find((one) => one.monitor === monitor);
    if (row !== undefined) rounds.push(row);
    else
      rounds.push(
        ...(await selectRoundPage(db, monitor, { from: null, to: null, before: null }, 1)),
      );
  }
  return rounds;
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
