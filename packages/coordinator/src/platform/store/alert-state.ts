/**
 * What SQL may ask about the router's stored state of an alert. No other statement names a field of that column, whose
 * form is in `packages/alerting/src/routing/stored/stored-form.ts`.
 */

/** SQL expressions about one row of `alert`. `state` is that row's column. */
function readAlertState(state = 'state') {
  const hasReceiver = (fields: string): string =>
    `${state} -> 'tracks' @> jsonb_build_array(jsonb_build_object(${fields}))`;
  return {
    kind: `${state} #>> '{facts,kind}'`,
    source: `${state} #>> '{facts,source}'`,
    severity: `${state} #>> '{facts,severity}'`,
    monitor: `${state} #>> '{facts,monitor,id}'`,
    group: `coalesce(${state} #>> '{member,group}', ${state} #>> '{regionalMember,group}')`,
    newestEvent: `(${state} ->> 'newest')::bigint`,
    openedAtMs: `(${state} ->> 'openedAtMs')::float8`,
    resolvedAtMs: `(${state} #>> '{over,atMs}')::float8`,
    continuedAs: `${state} ->> 'continuedAs'`,
    isNotice: `${state} -> 'facts' ? 'notice'`,
    isFiring: `${state} -> 'over' = 'null'`,
    isUnacknowledged: `${state} -> 'acknowledged' = 'null'`,
    hasNoReceiver: `${state} -> 'tracks' = '[]'`,
    hasFiringReceiver: `${state} -> 'tracks' @> '[{"knows": "open"}]'`,
    isRoutedTo: (channel: string): string => hasReceiver(`'channel', ${channel}`),
    isFiringAt: (channel: string): string => hasReceiver(`'channel', ${channel}, 'knows', 'open'`),
    isFiringUnder: (channel: string, key: string): string =>
      hasReceiver(`'channel', ${channel}, 'knows', 'open', 'knownAs', ${key}`),
  };
}

/** For the table under its own name. */
export const ALERT = readAlertState();
/** For `alert a`. */
export const ALERT_A = readAlertState('a.state');
