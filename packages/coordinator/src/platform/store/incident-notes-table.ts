/** Users' notes on an incident, and its acknowledgements. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { writeAckQuery } from './acknowledgement.ts';
import type { Queryable } from './database.ts';
import { recordAudiences } from './tenures/index.ts';
import { ALERT } from './alert-state.ts';

export interface IncidentNote {
  readonly id: Uuid7;
  readonly incident: Uuid7;
  /** Only the latest acknowledgement is an `ack`. An `unack` takes one back. */
  readonly kind: 'ack' | 'former_ack' | 'unack' | 'note';
  readonly actor: string;
  readonly at: Date;
  /** Optional for an acknowledgement. */
  readonly note: string | null;
  /** Whether public status pages show it. An acknowledgement is never public. */
  readonly isPublic: boolean;
  /** When an acknowledgement expires. */
  readonly until?: Date | null;
}

const COLUMNS = 'id, incident, kind, actor, at, note, until, is_public as "isPublic"';

type NewNote = Omit<IncidentNote, 'id' | 'at'>;

export async function insertIncidentNote(tx: Queryable, note: NewNote): Promise<IncidentNote> {
  return (await insertIncidentNotes(tx, [note]))[0] as IncidentNote;
}

export async function insertIncidentNotes(
  tx: Queryable,
  notes: readonly NewNote[],
): Promise<IncidentNote[]> {
  const { rows } = await tx.query<IncidentNote>(
    `insert into incident_note (incident, kind, actor, note, is_public, until)
     select * from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::boolean[], $6::timestamptz[])
     returning ${COLUMNS}`,
    [
      notes.map(({ incident }) => incident),
      notes.map(({ kind }) => kind),
      notes.map(({ actor }) => actor),
      notes.map(({ note }) => note),
      notes.map(({ isPublic }) => isPublic),
      notes.map(({ until }) => until ?? null),
    ],
  );
  const updates = rows.flatMap(({ id, isPublic }) => (isPublic ? id : []));
  if (updates.length > 0) await recordAudiences(tx, updates);
  return rows;
}

export async function retireAck(tx: Queryable, incidents: Uuid7 | readonly Uuid7[]): Promise<void> {
  await tx.query(
    `update incident_note set kind = 'former_ack' where incident = any($1::uuid[]) and kind = 'ack'`,
    [[incidents].flat()],
  );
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

/** By incident: the note of the acknowledgement that is in force, or with which it was resolved. */
export async function selectAcks(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Map<Uuid7, IncidentNote>> {
  const { rows } = await db.query<IncidentNote>(
    `select ${COLUMNS} from incident_note n
      where incident = any($1::uuid[]) and kind = 'ack'
        and case when exists (select from alert where key = n.incident::text and ${ALERT.isFiring})
                 then exists (${writeAckQuery({ key: 'n.incident::text' })})
                 else until is null
                      or until > (select coalesce(resolved_at, $now) from incident i where i.id = n.incident) end`,
    [incidents],
  );
  return new Map(rows.map((row) => [row.incident, row]));
}
