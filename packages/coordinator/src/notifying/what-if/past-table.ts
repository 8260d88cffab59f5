/** What a replay reads beside the rounds: the timeline's trouble, the router's input, what it sent, and silences. */
import type { PastEvent, Silence } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { confine, type Claim, type Selector } from '@trustmonitor/protocol';
import { textArray, timeArray } from '../../platform/store/arrays.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

export interface Trouble extends Span {
  readonly monitor: string;
}

/** The spans in which these monitors failed a round or could not decide one, newest first. */
export async function selectTrouble(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
  limit: number,
): Promise<Trouble[]> {
  const { rows } = await db.query<Trouble>(
    `select m.monitor, greatest(t.at_ms, $2::bigint)::float8 as "fromMs", t.to_ms::float8 as "toMs"
       from unnest($1::text[]) as m (monitor),
            lateral (select at_ms, state, lead(at_ms, 1, $3::bigint) over (order by at_ms) as to_ms from timeline
                      where monitor = m.monitor and at_ms < $3::bigint and at_ms >= coalesce(
                        (select max(at_ms) from timeline where monitor = m.monitor and at_ms <= $2::bigint), 0)) as t
      where t.state in ('down', 'partial', 'unknown')
      order by t.to_ms desc limit $4`,
    [textArray(monitors), Math.floor(fromMs), Math.floor(toMs), limit],
  );
  return rows;
}

export interface EventRow extends PastEvent {
  /** When the engine decided it, which is a little before it was stored. */
  readonly decidedAt: string | null;
  /** The incident or the warning, as messages name it. */
  readonly id: string;
}

/**
 * All events of the monitors' incidents and warnings that were open during any of the spans, newest first.
 * `among`: the monitors that may be read, or null for all.
 */
export async function selectPastEvents(
  db: Queryable,
  spans: readonly Span[],
  { sinceMs, among, limit }: { sinceMs: number; among: readonly string[] | null; limit: number },
): Promise<EventRow[]> {
  const { rows } = await db.query<EventRow>(
    `with span as (select * from unnest($1::timestamptz[], $2::timestamptz[]) as s (from_at, to_at)),
     named as (
       select e.key from span, lateral (select key from alert_event where routed_at between from_at and to_at) as e
        union
       select id::text from incident
        where id >= uuid7_floor($3)
          and tstzrange(opened_at, greatest(opened_at, coalesce(resolved_at, 'infinity')), '[]')
              && (select range_agg(tstzrange(from_at, to_at)) from span))
     select step, facts, ${epochMs('at')} as "atMs", ${epochMs('ack_until')} as "ackUntilMs",
            message ->> 'at' as "decidedAt", coalesce(message ->> 'incident', message ->> 'warning', key) as id
       from alert_event join named using (key)
      where at >= $3 and facts ->> 'kind' in ('incident', 'warning') and not facts ? 'source'
        and ($4::text[] is null or facts -> 'monitor' ->> 'id' = any($4))
      order by alert_event.id desc limit $5`,
    [
      timeArray(spans.map(({ fromMs }) => fromMs)),
      timeArray(spans.map(({ toMs }) => toMs)),
      new Date(sinceMs),
      among,
      limit,
    ],
  );
  return rows;
}

export interface SentRow {
  /** The incident or the warning. */
  readonly id: string;
  readonly channel: string;
}

/** A row for each time that the router queued one of these steps of an alert for one of the channels, delivered or not. */
export async function selectSent(
  db: Queryable,
  {
    sinceMs,
    channels,
    steps,
  }: { sinceMs: number; channels: readonly string[]; steps: readonly string[] },
): Promise<SentRow[]> {
  const { rows } = await db.query<SentRow>(
    `select coalesce(part ->> 'incident', part ->> 'warning') as id, split_part(channel, '~', 1) as channel
       from outbox, jsonb_array_elements(coalesce(payload -> 'alerts', jsonb_build_array(payload))) as part
      where outbox.id >= uuid7_floor($1) and not is_inbound and split_part(channel, '~', 1) = any($2::text[])
        and part ->> 'type' ~ ('^(incident|warning)[.](' || $3 || ')$')`,
    [new Date(sinceMs), channels, steps.join('|')],
  );
  return rows;
}

/** Whether a message to a chat was recorded as a page. */
export async function hasPagedChats(db: Queryable, sinceMs: number): Promise<boolean> {
  const { rowCount } = await db.query(
    `select from outbox where id >= uuid7_floor($1) and owed ->> 'to' = 'chat' limit 1`,
    [new Date(sinceMs)],
  );
  return rowCount === 1;
}

/** Each silence for the time that it was in force. */
export async function selectPastSilences(db: Queryable, sinceMs: number): Promise<Silence[]> {
  const { rows } = await db.query<
    Omit<Silence, 'match'> & { match: Selector; claim: Claim | null }
  >(
    `select id, match, claim, reason, ${epochMs('greatest(starts_at, created_at)')} as "fromMs",
            ${epochMs('least(ends_at, ended_at)')} as "untilMs"
       from silence where least(ends_at, ended_at) > $1 order by id`,
    [new Date(sinceMs)],
  );
  return rows.map(({ match, claim, ...silence }) => ({ ...silence, match: confine(match, claim) }));
}
