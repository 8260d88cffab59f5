/** The alerts in PostgreSQL, for the list and the verbs. */
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectMemberships } from '../../platform/teams/index.ts';
import {
  isOpen,
  listKeys,
  readScope,
  type Alert,
  type AlertStore,
  type Answer,
} from '../alerts/alert.ts';
import { writeAckEvent } from '../alerts/kinds.ts';
import { readListedAlerts } from '../alerts/listed-alerts.ts';
import { selectAlertsBy } from '../alerts/lives-table.ts';
import { lockRecords, recordAnswer } from '../alerts/records.ts';
import { selectDeliveriesByKeys } from '../../recipients/channels/deliveries-table.ts';
import {
  endAlertAck,
  insertAlertEvents,
  lockAlertTurn,
  raiseAlertTurn,
  upsertAlerts,
} from '../../messages/alerts-table.ts';
import { readRouting } from './config.ts';
import { listSubjectKeys } from './subjects-table.ts';
import { addOutages } from '../../history/timeline/outages.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { afterCommit } from '../../platform/store/held-commit.ts';

/** `onChanged` is awaited before an answer is confirmed, so that memory has it in a failover. */
export function storedAlerts(database: Database, onChanged?: () => Promise<void>): AlertStore {
  return {
    ...alertsInTransaction(database),
    async change(alerts, answer, decide) {
      // A group changes as a whole. A storm holds the lock of all warnings only for one part at a time.
      const members = alerts.filter(({ state }) => state?.member);
      const parts = [members, ...partsOf(alerts.filter(({ state }) => !state?.member))];
      for (const part of parts.filter(({ length }) => length > 0))
        await database.transaction((tx) => alertsInTransaction(tx).change(part, answer, decide));
      if (onChanged) await afterCommit(onChanged);
    },
  };
}

/** The router has its own lock already, so it must wait for no other, and sets `skipsLocked`. */
export function alertsInTransaction(tx: Queryable, { skipsLocked = false } = {}): AlertStore {
  const store: AlertStore = {
    find: (by, names) => selectAlertsBy(tx, by, names),
    list: (query) => readListedAlerts(tx, query),
    listDeliveries: (alerts) =>
      selectDeliveriesByKeys(
        tx,
        alerts.flatMap(listKeys),
        alerts.reduce((ms, { state }) => Math.min(ms, state?.openedAtMs ?? ms), Infinity),
      ),
    async readStarts(alerts, atMs) {
      const ids = alerts.map(({ id }) => id);
      const outages = await addOutages(tx, await selectIncidents(tx, ids), atMs);
      return new Map(outages.map(({ id, beganAtMs }) => [id, beganAtMs]));
    },
    readMemberships: () => selectMemberships(tx),
    async readRouting(alerts, atMs) {
      const keys = new Set(alerts.flatMap(({ facts }) => listSubjectKeys(facts)));
      const routing = await readRouting(tx, atMs, [...keys]);
      return { config: routing.configAt(atMs), people: routing.people, channels: routing.channels };
    },
    async change(alerts, answer, decide) {
      if (alerts.length === 0) return;
      const routing = await store.readRouting(alerts, answer.atMs);
      const ids = await lockRecords(tx, alerts, skipsLocked);
      if (answer.act === 'escalated') await lockAlertTurn(tx);
      const changed = decide((await store.find('id', ids)).filter(isOpen), routing);
      if (changed.length === 0) return;
      await tellRouter(tx, changed, answer);
      await recordAnswer(tx, changed, answer);
    },
  };
  return store;
}

/** Only an acknowledgement is an event, because an earlier release could route no other. */
async function tellRouter(tx: Queryable, alerts: readonly Alert[], answer: Answer) {
  const { act } = answer;
  if (act === 'acknowledged') {
    const events = alerts.flatMap((one) =>
      one.ack ? writeAckEvent(one, one.ack, readScope(one, answer)) : [],
    );
    return insertAlertEvents(tx, events);
  }
  if (act === 'escalated') {
    const states = alerts.flatMap(({ state }) => state ?? []);
    await upsertAlerts(tx, states, false);
    await raiseAlertTurn(tx);
  }
  // Also without an acknowledgement, because it wakes the router.
  const keys = alerts.map(({ facts }) => facts.key);
  return endAlertAck(tx, keys);
}
