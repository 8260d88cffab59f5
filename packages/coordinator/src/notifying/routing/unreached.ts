/** Counts the alerts that the router gives to nobody. `sources/watch.ts` and `paging-gaps.ts` report the first. */
import {
  reaches,
  type AlertChange,
  type AlertFacts,
  type RoutingConfig,
} from '@trustmonitor/alerting';
import { findReceivers, receiversOf, type RoutingState } from '@trustmonitor/alerting/routing';
import type { Queryable } from '../../platform/store/database.ts';
import { addUnreached } from '../../alerting/sources/sources-table.ts';
import { insertUnreached } from './unreached-table.ts';

/** Call in the router's turn, with its new state. An alert that is suppressed, as by a silence, is not counted. */
export async function countUnreached(
  tx: Queryable,
  events: readonly AlertChange[],
  { alerts }: RoutingState,
  config: RoutingConfig,
): Promise<void> {
  const unreached = events.filter(({ step, facts }) => {
    if (step !== 'opened' || (facts.source ?? findSubject(facts)) === null) return false;
    // It may have ended in the same turn.
    const alert = alerts.get(facts.key);
    // The outage of a composite's member may be routed as a warning, which is no gap.
    const isMember = config.composites?.some(({ members }) => members.has(facts.monitor?.id ?? ''));
    const receivers =
      alert === undefined || isMember === true
        ? findReceivers({ ...facts, ...alert?.facts }, config)
        : receiversOf(alert);
    return !receivers.some(({ channel }) => reaches(channel, facts, config));
  });
  const ids = unreached.flatMap(({ facts }) =>
    facts.source === undefined ? [] : facts.key.replace('warning/', ''),
  );
  if (ids.length > 0) await addUnreached(tx, ids);
  await insertUnreached(
    tx,
    unreached.flatMap(({ facts }) => findSubject(facts) ?? []),
  );
}

/** As the list of gaps names it. Null unless the alert is an outage or a burn. */
function findSubject({ kind, monitor, subject, isOneOff }: AlertFacts): string | null {
  if (kind === 'incident') return monitor && `monitors/${monitor.id}`;
  return kind === 'slo' && !isOneOff ? (subject?.replace('slo/', 'slos/') ?? null) : null;
}
