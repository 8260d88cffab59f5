/** Stores the open alerts of an earlier release with the fields that the router expects. */
import { completeEarlierAlerts } from '@trustmonitor/alerting/routing';
import type { Database } from '../../platform/store/database.ts';
import {
  lockAlertTurn,
  raiseAlertTurn,
  selectRoutingState,
  upsertAlerts,
} from '../../messages/alerts-table.ts';

export function completeOpenAlerts(database: Database): Promise<void> {
  return database.transaction(async (tx) => {
    await lockAlertTurn(tx);
    const { alerts } = await selectRoutingState(tx);
    const changed = completeEarlierAlerts([...alerts.values()]);
    if (changed.length === 0) return;
    await upsertAlerts(tx, changed, false);
    // A router that runs must read them again.
    await raiseAlertTurn(tx);
  });
}
