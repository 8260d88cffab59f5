/**
 * The one rule for which acknowledgement is in force. Its record is the event `acknowledged`, from any release. An
 * incident's note and a warning's column repeat it for their history, which outlives events, and for the previous release.
 */
import { ALERT } from './alert-state.ts';

/** SQL expressions. Without the last two, it is about the alert that is open now. */
interface Life {
  readonly key: string;
  /** The range of its events. */
  readonly ids?: string;
  readonly endedAt?: string;
}

/** A query for that event, or for nothing. */
export function writeAckQuery({
  key,
  ids = `(select int8range(max(id), null) from alert_event where key = ${key} and step = 'resolved')`,
  endedAt = 'null',
}: Life): string {
  return `select ack.* from (select * from alert_event where key = ${key} and id <@ ${ids} and step = 'acknowledged'
                              order by id + 0 desc limit 1) ack
           where coalesce(ack.ack_until, 'infinity') > coalesce(${endedAt}, $now)
             -- The router has ended it.
             and (ack.routed_at is null
                  or not exists (select from alert where key = ack.key and ${ALERT.isUnacknowledged}
                                    and ${ALERT.newestEvent} <@ ${ids}))
             -- An update has made it worse, which the router has yet to learn. An outage that spreads is the same outage.
             and not exists (select from alert_event later
                              where later.key = ack.key and later.id > ack.id and later.id <@ ${ids}
                                and later.routed_at is null and later.step in ('opened', 'updated')
                                and case ack.facts ->> 'kind'
                                      when 'warning' then ack.facts ->> 'severity' <> 'critical' or ack.facts -> 'regionsDown' = '[]'
                                      else later.facts ->> 'severity' = 'critical' and ack.facts ->> 'severity' <> 'critical'
                                    end)`;
}
