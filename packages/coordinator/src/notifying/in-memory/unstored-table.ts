/** Writes what has already happened past the database. */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { UnsignedPart, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { FAILED_AT_MS } from '../../platform/store/incidents.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { prepareMessage } from '../delivery/enqueue.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Page } from './news.ts';

/** One that is delivered joins the history, and keeps its link valid. Any other is left for the outbox to send. */
export async function upsertPages(tx: Queryable, pages: readonly Page[]): Promise<void> {
  const rows = pages.map(
    ({ id, channel, payload, atMs, deliveredAtMs, questions, owed, recipients }) => ({
      ...prepareMessage([channel], payload, owed),
      id,
      channel,
      questions,
      recipients,
      at: new Date(atMs),
      delivered: deliveredAtMs === null ? null : new Date(deliveredAtMs),
    }),
  );
  await tx.query(
    `with stored as (
     insert into outbox (id, channel, incident, incidents, keys, payload, owed, recipients, created_at, delivered_at, attempts, next_attempt_at)
     select m.id, channel, case when cardinality(incidents) = 1 then incidents[1] end,
            case when cardinality(incidents) > 1 then incidents end, keys, payload, owed, recipients, at, delivered, 1, $now
       from rows from (jsonb_to_recordset($1::jsonb) as (
              id uuid, channel text, incidents uuid[], keys text[], payload jsonb, at timestamptz,
              delivered timestamptz, owed jsonb, recipients text[])) with ordinality as m
      order by at, ordinality
     on conflict (id) do update
       set delivered_at = excluded.delivered_at, given_up_at = null, last_error = null, error_code = null, phase = null
     where outbox.delivered_at is null and excluded.delivered_at is not null
     returning id)
     insert into outbox_question (message, recipient, reference, created_at, check_at)
     select id, recipient, reference, at, $now + interval '5 seconds'
       from stored join jsonb_to_recordset($1::jsonb) as m (id uuid, at timestamptz, questions jsonb) using (id),
            jsonb_to_recordset(questions) as q (recipient text, reference text)
     on conflict do nothing`,
    [JSON.stringify(rows)],
  );
  await markPassed(tx, pages);
}

/** What was queued after memory's last copy must not follow the later messages about the same. */
async function markPassed(tx: Queryable, pages: readonly Page[]): Promise<void> {
  await tx.query(
    `update outbox set passed_by = passed_by || passed.by
       from (select w.id, array_agg(p.id) as by
               from outbox w join outbox p on p.channel = w.channel and p.keys && w.keys
              where p.id = any($1::uuid[]) and p.delivered_at is not null and p.created_at > w.created_at
                and w.delivered_at is null and w.given_up_at is null
              group by w.id) as passed
      where outbox.id = passed.id`,
    [pages.map(({ id }) => id)],
  );
}

export async function insertRoutedEvent(
  tx: Queryable,
  facts: AlertFacts,
  message: AlertMessage,
): Promise<number> {
  const { rows } = await tx.query<{ id: string }>(
    `insert into alert_event (key, step, facts, message, routed_at)
     values ($1, 'opened', $2, $3, $now) returning id`,
    [facts.key, JSON.stringify(facts), JSON.stringify(message)],
  );
  return Number(rows[0]?.id);
}

interface NextIncident {
  readonly id: Uuid7;
  readonly isOpen: boolean;
  readonly unsigned: UnsignedPart | null;
  /** Its first failed round that is stored. */
  readonly failedAtMs: number;
}

/** The monitor's first incident that opened after this time, locked until the transaction ends. */
export async function lockNextIncident(
  tx: Queryable,
  monitor: string,
  afterMs: number,
): Promise<NextIncident | null> {
  const { rows } = await tx.query<NextIncident>(
    `select id, resolved_at is null as "isOpen", summary #>> '{unsigned,part}' as unsigned,
            coalesce(${FAILED_AT_MS}, ${epochMs('opened_at')}) as "failedAtMs"
       from incident i where monitor = $1 and opened_at > $2 order by opened_at limit 1 for update`,
    [monitor, new Date(afterMs)],
  );
  return rows[0] ?? null;
}
