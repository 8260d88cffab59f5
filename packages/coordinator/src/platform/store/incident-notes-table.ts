/** Users' notes on an incident, and its single acknowledgement. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

export interface IncidentNote {
  readonly id: Uuid7;
  readonly incident: Uuid7;
  readonly kind: 'ack' | 'note';
  readonly actor: string;
  readonly at: Date;
  /** Optional for an acknowledgement. */
  readonly note: string | null;
  /** Whether public status pages show it. An acknowledgement is never public. */
  readonly isPublic: boolean;
}

const COLUMNS = 'id, incident, kind, actor, at, note, is_public as "isPublic"';

/** Null for a second acknowledgement: the first one wins. */
export async function insertIncidentNote(
  tx: Queryable,
  { incident, kind, actor, note, isPublic }: Omit<IncidentNote, 'id' | 'at'>,
): Promise<IncidentNote | null> {
  const { rows } = await tx.query<IncidentNote>(
    `insert into incident_note (incident, kind, actor, note, is_public) values ($1, $2, $3, $4, $5)
     on conflict (incident) where kind = 'ack' do nothing returning ${COLUMNS}`,
    [incident, kind, actor, note, isPublic],
  );
  return rows[0] ?? null;
}

/** The notes of these incidents, oldest first. */
export async function selectIncidentNotes(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<IncidentNote[]> {
  const { rows } = await db.query<IncidentNote>(
    `select ${COLUMNS} from incident_note where incident = any($1::uuid[]) order by id`,
    [incidents],
  );
  return rows;
}

/** Acknowledgements of these incidents, by incident. */
export async function selectAcks(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Map<Uuid7, IncidentNote>> {
  const { rows } = await db.query<IncidentNote>(
    `select ${COLUMNS} from incident_note where incident = any($1::uuid[]) and kind = 'ack'`,
    [incidents],
  );
  return new Map(rows.map((row) => [row.incident, row]));
}
