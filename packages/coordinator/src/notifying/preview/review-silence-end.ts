/** What happens when a silence ends early: which monitors it covers, and which alerts it stops holding. */
import { isFiring, listResponders } from '@trustmonitor/alerting/routing';
import { isSelected, type ActReview, type Uuid7 } from '@trustmonitor/protocol';
import { countAndName, describeAct } from '../../platform/runtime/describe-act.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { isWaiting, type Alert } from '../alerts/alert.ts';
import { describeAlert } from '../alerts/kinds.ts';
import { toLine, wakesNobody } from '../alerts/list.ts';
import { keepWithin } from '../alerts/rights.ts';
import { requireSilence } from '../routing/silences.ts';
import { alertsInTransaction } from '../routing/stored-alerts.ts';

/** Limits only the alerts of sources. */
const MAX_ALERTS = 10_000;

export async function reviewSilenceEnd(
  db: Queryable,
  id: Uuid7,
  reach: Reach,
  atMs: number,
): Promise<ActReview> {
  const { match, reason } = await requireSilence(db, id);
  const covered = (await selectSelectable(db))
    .filter((one) => reach.has(one) && isSelected(one, match))
    .map(({ name }) => name)
    .toSorted();
  const released = await listReleased(db, id, reach, atMs);
  const { resumed = [], sent = [] } = Object.groupBy(released, ({ state }) =>
    listResponders(state).some(isFiring) ? 'resumed' : 'sent',
  );
  return describeAct('End', 'silence', `“${reason}”`, [
    covered.length > 0 && `It ends for ${countAndName(covered, 'monitor')}.`,
    sent.length > 0 && `Notifications go out at once for ${nameAlerts(sent)}.`,
    resumed.length > 0 && `Escalation and reminders resume for ${nameAlerts(resumed)}.`,
    released.length === 0 && 'Nobody is paged now.',
  ]);
}

/** The unacknowledged alerts that no other silence, and no maintenance, would hold. */
async function listReleased(db: Queryable, id: Uuid7, reach: Reach, atMs: number) {
  const store = alertsInTransaction(db);
  const open = await store.list({ state: 'open', reach, before: null, limit: MAX_ALERTS });
  const waiting = await keepWithin(store, open.filter(isWaiting), reach);
  const { config } = await store.readRouting(waiting, atMs);
  const after = { ...config, silences: config.silences.filter((one) => one.id !== id) };
  return waiting.filter(
    (alert) =>
      !wakesNobody(alert) &&
      toLine(alert, { config, atMs }).hold !== null &&
      toLine(alert, { config: after, atMs }).hold === null,
  );
}

const nameAlerts = (alerts: readonly Alert[]): string =>
  countAndName(alerts.map((one) => describeAlert(one).title).toSorted(), 'alert');
