/** Status updates: the public notes of measured and declared incidents. */
import type { StatusUpdate, UpdatePhase, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { recordAudiences, type Audience } from '../../../platform/store/tenures/index.ts';

export const TIMESTAMP = `'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'`;

/** A public note without a phase may name it in its first word, as in `Identified: the disk is full`. */
const PREFIX = String.raw`'^(Investigating|Identified|Monitoring|Resolved):\s*'`;
const PHASE = `coalesce(n.phase, lower(substring(n.note from ${PREFIX})))`;
const TEXT = `case when n.phase is null then regexp_replace(n.note, ${PREFIX}, '') else n.note end`;
const AT = `to_char(n.at at time zone 'UTC', ${TIMESTAMP})`;
const COLUMNS = `n.id, coalesce(n.incident, n.declared) as incident, ${AT} as at, n.actor as by,
                 ${PHASE} as phase, ${TEXT} as text, n.edits`;

/** SQL: the edits in a column, without their authors. */
export const publicEdits = (column: string): string =>
  `(select coalesce(jsonb_agg(edit - 'by' order by place), '[]')
      from jsonb_array_elements(${column}) with ordinality as e (edit, place))`;

/** SQL: the updates `n` that meet the condition as JSON, oldest first and without their authors. */
export const publicNotesWhere = (condition: string): string =>
  `(select coalesce(jsonb_agg(jsonb_build_object('id', n.id, 'at', ${AT}, 'phase', ${PHASE},
                                'text', ${TEXT}, 'edits', ${publicEdits('n.edits')}) order by n.at, n.id), '[]')
      from incident_note n where ${condition} and n.is_public)`;

export interface NewUpdate {
  readonly incident: Uuid7;
  readonly isDeclared: boolean;
  readonly by: string;
  readonly phase: UpdatePhase | null;
  readonly text: string;
  /** Now by default. */
  readonly at?: Date | null;
}

export async function insertUpdate(tx: Queryable, update: NewUpdate): Promise<StatusUpdate> {
  const { incident, isDeclared, by, phase, text, at = null } = update;
  const { rows } = await tx.query<StatusUpdate>(
    `insert into incident_note as n (incident, declared, kind, is_public, actor, phase, note, at)
     values ($1, $2, 'note', true, $3, $4, $5, coalesce($6::timestamptz, $now)) returning ${COLUMNS}`,
    [isDeclared ? null : incident, isDeclared ? incident : null, by, phase, text, at],
  );
  const stored = rows[0] as StatusUpdate;
  if (!isDeclared) await recordAudiences(tx, [stored.id]);
  return stored;
}

/** By update. One that an earlier release has just written has none yet. */
export async function selectAudiences(
  db: Queryable,
  ids: readonly Uuid7[],
): Promise<Map<Uuid7, Audience>> {
  if (ids.length === 0) return new Map();
  const { rows } = await db.query<{ id: Uuid7; audience: Audience }>(
    'select id, audience from incident_note where id = any($1::uuid[]) and audience is not null',
    [ids],
  );
  return new Map(rows.map(({ id, audience }) => [id, audience]));
}

export async function selectUpdate(db: Queryable, id: Uuid7): Promise<StatusUpdate | null> {
  const { rows } = await db.query<StatusUpdate>(
    `select ${COLUMNS} from incident_note n where n.id = $1 and n.is_public`,
    [id],
  );
  return rows[0] ?? null;
}

/** Oldest first. */
export async function selectUpdates(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<StatusUpdate[]> {
  const { rows } = await db.query<StatusUpdate>(
    `select ${COLUMNS} from incident_note n
      where (n.incident = any($1::uuid[]) or n.declared = any($1::uuid[])) and n.is_public
      order by n.at, n.id`,
    [incidents],
  );
  return rows;
}

export async function replaceUpdate(
  tx: Queryable,
  { id, phase, text, edits }: StatusUpdate,
): Promise<void> {
  await tx.query('update incident_note set phase = $2, note = $3, edits = $4 where id = $1', [
    id,
    phase,
    text,
    JSON.stringify(edits),
  ]);
}

export async function markUpdateInternal(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('update incident_note set is_public = false where id = $1', [id]);
}
