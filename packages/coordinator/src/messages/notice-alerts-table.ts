/** The alerts of notices by their latest news, whether or not the router has taken that. */
import type { AlertFacts } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../platform/store/database.ts';
import type { AnyNotice } from './kinds/notice.ts';
import { ALERT } from '../platform/store/alert-state.ts';

export interface NoticeAlert {
  readonly event: string;
  readonly facts: AlertFacts;
  readonly message: AnyNotice & { readonly notice: Uuid7 };
}

/** The open ones, oldest first. */
export async function selectNoticeAlerts(db: Queryable): Promise<NoticeAlert[]> {
  const { rows } = await db.query<NoticeAlert>(
    `select id as event, facts, message
       from (select key from alert where ended_at is null and ${ALERT.isNotice}
             union select key from alert_event where routed_at is null and facts ? 'notice') as open,
            lateral (select * from alert_event where key = open.key and step <> 'acknowledged'
                      order by id desc limit 1) as latest
      where step <> 'resolved' and not facts ? 'isOneOff' order by id`,
  );
  return rows;
}

/** Whether an alert with this key opened at the start of a time and lasted to its end, each within `slackMs`. */
export async function hasAlertSpanning(
  db: Queryable,
  key: string,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  slackMs: number,
): Promise<boolean> {
  const { rows } = await db.query<{ step: string; at: string }>(
    `select step, message ->> 'at' as at from alert_event
      where key = $1 and step in ('opened', 'resolved') order by id desc limit 2`,
    [key],
  );
  const [last] = rows;
  if (last?.step === 'resolved' && Date.parse(last.at) < toMs - slackMs) return false;
  const opened = rows.find(({ step }) => step === 'opened');
  return opened !== undefined && Math.abs(Date.parse(opened.at) - fromMs) <= slackMs;
}

/** No event, because it is no news to those who have the notice. The router reads it as a setting. */
export async function updateBlinded(
  db: Queryable,
  event: string,
  monitors: readonly string[],
): Promise<void> {
  await db.query(
    `update alert_event set facts = facts || jsonb_build_object('covers', $2::text[]),
            message = message || jsonb_build_object('unchecked', cardinality($2::text[]))
      where id = $1`,
    [event, monitors],
  );
}

interface NoticeSubject {
  readonly id: string;
  readonly revision: string;
  readonly covers: string[];
  readonly alerts: [];
}

/** For the keys `notice/KEY`: the monitors that it blinds. Its revision changes with any of them. */
export async function selectNoticeSubjects(
  db: Queryable,
  subjects: readonly string[],
): Promise<NoticeSubject[]> {
  const keys = subjects.flatMap((one) => /^notice\/(.+)$/.exec(one)?.[1] ?? []);
  if (keys.length === 0) return [];
  const { rows } = await db.query<NoticeSubject>(
    `select 'notice/' || key as id, covers, '[]'::jsonb as alerts,
            (select coalesce(sum(hashtextextended(concat(m.id, m.teams), m.revision)), 0)::text
               from jsonb_array_elements_text(covers) as one (id) join monitor m using (id)) as revision
       from (select distinct on (key) key, coalesce(facts -> 'covers', '[]') as covers from alert_event
              where key = any($1::text[]) and step in ('opened', 'updated') order by key, id desc) as latest`,
    [keys],
  );
  return rows;
}
