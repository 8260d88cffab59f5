/** Counts the refused mails of each line. If several are refused and none is accepted, the recipients are hardly the cause. */
import type { Queryable } from '../../../platform/store/database.ts';

const SEVERAL = 2;

interface Refused {
  readonly line: string;
  readonly page: string | null;
  readonly error: string;
}

/** A retry counts no further recipient, or two full mailboxes would look like a broken sender. */
export async function noteRefusal(
  db: Queryable,
  { line, page, error }: Refused,
  isRetry: boolean,
): Promise<void> {
  await db.query(
    `insert into mail_refusal as r (line, page, recipients, since, refused_at, error)
     values ($1, $2, $4, $now, $now, $3)
     on conflict (line) do update set recipients = r.recipients + $4, refused_at = $now, error = $3,
       since = case when r.recipients < ${SEVERAL} then $now else r.since end`,
    [line, page, error, isRetry ? 0 : 1],
  );
}

export async function deleteRefusals(db: Queryable, line: string): Promise<void> {
  await db.query('delete from mail_refusal where line = $1', [line]);
}

/** SQL: the lines that have failed so for five minutes, with the fields of `Refused`. One without a refusal for a day has ended. */
export const REFUSED_LINES = `(select line, page, error from mail_refusal
  where recipients >= ${SEVERAL} and since < $now - interval '5 minutes' and refused_at > $now - interval '1 day')`;
