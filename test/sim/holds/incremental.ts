/** The `Router` that a coordinator uses, for worlds that keep the stored form. No alert wakes without a reason here. */
import { splitOff, type AlertState as Stored } from '@trustmonitor/alerting';
import * as model from '@trustmonitor/alerting/routing';
import type { Router } from './world.ts';

const mapValues = <A, B>(map: ReadonlyMap<string, A>, change: (value: A) => B): Map<string, B> =>
  new Map([...map].map(([key, value]) => [key, change(value)]));

export function startRouter(): Router {
  const router = new model.Router(Infinity);
  // An alert that a world leaves alone must stay the same object, as it does in a coordinator.
  const [read, written] = [
    new WeakMap<Stored, model.AlertState>(),
    new WeakMap<model.AlertState, Stored>(),
  ];
  const write = (alert: model.AlertState): Stored => {
    const stored = written.get(alert) ?? {
      ...model.toStoredAlert(alert),
      member: alert.member,
      regionalMember: undefined,
    };
    written.set(alert, stored);
    read.set(stored, alert);
    return stored;
  };
  return {
    splitOff,
    route({ alerts, groups, monitors }, moment, config) {
      const before = {
        alerts: mapValues(alerts, (one) => read.get(one) ?? model.fromStoredAlert(one)),
        groups: mapValues(groups, model.fromStoredGroup),
        monitors,
      };
      const { state, ended, ...routed } = model.finish(router.turn(before, moment, config));
      const after = {
        alerts: mapValues(state.alerts, write),
        groups: mapValues(state.groups, model.toStoredGroup),
      };
      return { ...routed, state: { ...state, ...after }, ended: ended.map(write) };
    },
  };
}
