/** Messages whose recipients can still answer. */
import type { Question } from '@trustmonitor/channels';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';
import { ALERT } from '../../platform/store/alert-state.ts';

export async function insertQuestions(
  db: Queryable,
  message: string,
  questions: readonly Question[],
): Promise<void> {
  await db.query(
    `insert into outbox_question (message, recipient, reference, created_at, check_at)
     select id, recipient, reference, $now, $now + interval '5 seconds'
       from outbox, jsonb_to_recordset($2) as q (recipient text, reference text) where id = $1
     on conflict (message, recipient) do update set reference = excluded.reference`,
    [message, JSON.stringify(questions)],
  );
}

export const hasQuestions = (db: Queryable): Promise<boolean> =>
  hasRows(db, 'select from outbox_question');

/** A question, with the message that asked it at `sinceMs`. */
export interface Asked extends Question {
  readonly message: string;
  readonly channel: string;
  readonly sinceMs: number;
}

export interface OpenQuestion extends Asked {
  /** False once its alerts have ended, and after 12 hours. */
  readonly isOpen: boolean;
  /** One of its incidents ended within the last hour, so its monitor may be down again when a reply comes. */
  readonly hasJustEnded: boolean;
  /** Whether an alert that it names is firing, and not acknowledged. */
  readonly isUnacknowledged: boolean;
}

/** Whether the message `o` told of an outage of `monitor` that had no incident. An answer waits a minute for that. */
const WAS_UNRECORDED = `o.payload ->> 'topic' = 'outage.unrecorded' and o.payload -> 'subjects' ? monitor`;

/** Claims due questions by postponing them: by 5 s, the least that Pushover allows, and later by up to 30. */
export async function claimQuestions(db: Queryable, limit: number): Promise<OpenQuestion[]> {
  const { rows } = await db.query<OpenQuestion>(
    `update outbox_question q
        set check_at = $now + least(interval '30 seconds',
                                     greatest(interval '5 seconds', ($now - q.created_at) / 120))
       from outbox o
      where o.id = q.message and (q.message, q.recipient) in (
              select message, recipient from outbox_question where check_at <= $now
               order by check_at limit $1 for update skip locked)
        and not exists (select from carried_alert
                         where carried is not null and stored_at > $now - interval '1 minute' and ${WAS_UNRECORDED})
     returning q.message, o.channel, q.recipient, q.reference,
               extract(epoch from q.created_at)::float8 * 1000 as "sinceMs",
               q.created_at > $now - interval '12 hours'
                 and (exists (select from alert where key = any(o.keys) and ended_at is null)
                      or exists (select from incident where resolved_at is null and ${WAS_UNRECORDED})) as "isOpen",
               q.created_at > $now - interval '12 hours'
                 and exists (select from incident where id = any(coalesce(o.incidents, array[o.incident]))
                                and resolved_at > $now - interval '1 hour') as "hasJustEnded",
               exists (select from alert where key = any(o.keys) and ${ALERT.kind} <> 'flapping'
                          and ended_at is null and ${ALERT.isFiring} and ${ALERT.isUnacknowledged}) as "isUnacknowledged"`,
    [limit],
  );
  return rows;
}

export async function hurryQuestion(db: Queryable, message: string, reference: string) {
  await db.query(
    'update outbox_question set check_at = $now where message = $1 and reference = $2',
    [message, reference],
  );
}

/** Closes the question of a test, and adds its outcome to the delivery. False if another check has closed it. */
export async function closeTestQuestion(
  db: Queryable,
  { message, recipient }: Asked,
  note: string,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `with closed as (delete from outbox_question where message = $1 and recipient = $2 returning message)
     update outbox set last_error = left(concat_ws('; ', last_error, $2 || ': ' || $3), 1000)
      where id in (select message from closed)`,
    [message, recipient, note],
  );
  return rowCount === 1;
}

/** Closes the question, and queues its message again, as for a call that nobody took. */
export async function askAgain(
  db: Queryable,
  { message, recipient, reference }: Asked,
): Promise<void> {
  await db.query(
    `with closed as (
       delete from outbox_question where message = $1 and recipient = $2 and reference = $3 returning message)
     update outbox set delivered_at = null, is_redial = true, next_attempt_at = $now
      where id in (select message from closed)`,
    [message, recipient, reference],
  );
}

/** False if another check has closed it. */
export async function closeQuestion(db: Queryable, { message, recipient }: Asked) {
  const { rowCount } = await db.query(
    'delete from outbox_question where message = $1 and recipient = $2',
    [message, recipient],
  );
  return rowCount === 1;
}
