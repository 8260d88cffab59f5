/** What a release stored of the router's state goes into the model, and comes out as it was. */
// @module-tag main
import * as model from '@trustmonitor/alerting/routing';
import { expect, test } from 'vitest';
import { isBefore, readDump, VERSIONS } from './recorded.ts';

/** The column `state` of each row of a table, in the release's dump. */
function readStates<State>(version: string, table: string): State[] {
  const dump = readDump(version);
  const inserts =
    dump.match(new RegExp(`^INSERT INTO public\\.${table} VALUES.*?\\);$`, 'gms')) ?? [];
  const rows = inserts.flatMap((one) => [
    ...one.matchAll(/\('(?:[^']|'')*', '(\{(?:[^']|'')*\})'/g),
  ]);
  return rows.map(([, state]) => JSON.parse(state!.replaceAll("''", "'")) as State);
}

const asStored = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

test.for(VERSIONS)('a round trip changes no alert and no group of %s', (version) => {
  const alerts = readStates<model.StoredAlert>(version, 'alert');
  const groups = readStates<model.StoredGroup>(version, 'alert_group');
  expect(alerts.flatMap(({ tracks }) => tracks)).not.toEqual([]);
  expect(asStored(alerts.map(model.fromStoredAlert).map(model.toStoredAlert))).toStrictEqual(
    alerts,
  );
  expect(asStored(groups.map(model.fromStoredGroup).map(model.toStoredGroup))).toStrictEqual(
    groups,
  );
});

test.for(VERSIONS)(
  'the alerts of %s get the fields that they lack, and nothing else',
  (version) => {
    const alerts = readStates<model.StoredAlert>(version, 'alert').map(model.fromStoredAlert);
    const changed = model.completeEarlierAlerts(alerts);
    expect(changed.length > 0).toBe(isBefore(version, '0.10.0'));
    for (const alert of changed) {
      const before = alerts.find(({ facts }) => facts.key === alert.facts.key);
      expect(asStored(alert)).toMatchObject(asStored(before) as object);
      expect(alert.receivers.map(({ isMentioned }) => isMentioned)).not.toContain(undefined);
      if (alert.acknowledged !== null) expect(alert.acknowledged).toHaveProperty('severity');
    }
    expect(model.completeEarlierAlerts(changed)).toEqual([]);
  },
);
