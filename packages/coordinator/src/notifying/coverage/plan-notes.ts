/** What composites, dependencies and rotations change about who is paged. They are meant to, so these are no gaps. */
import { isDependent } from '@trustmonitor/alerting';
import { findSpares, wouldInhibit } from '@trustmonitor/alerting/routing';
import { isMemberOf, type Monitor } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { ownRoutes } from '../../messages/facts.ts';
import { calleesIn, calleesOf } from '../../recipients/on-call/callees.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import { buildConfig, type Settings } from './settings.ts';
import { outageFacts } from './subjects.ts';
import { nameOf, whoIsOn } from '../../recipients/on-call/schedule.ts';

export type PlannedMonitor = Omit<RoutedMonitor, 'owner'> & Pick<Monitor, 'dependsOn'>;

const asOutage = (one: PlannedMonitor) => outageFacts(one, one.alerts);

/** `others`: the monitors outside the file that its author may see. */
export async function writePlanNotes(
  settings: Settings,
  planned: readonly PlannedMonitor[],
  others: readonly PlannedMonitor[],
  nowMs: number,
): Promise<string[]> {
  const all = [...planned, ...others].filter(({ enabled }) => enabled);
  const named = [...calleesIn(settings.tree), ...all.flatMap(({ alerts }) => calleesOf(alerts))];
  const config = buildConfig(settings, [...new Set(named.map(({ name }) => name))], nowMs);
  const each = await mapInSlices(
    all.filter(({ rule }) => rule),
    (monitor) => {
      const parts = all.filter((one) => isMemberOf(monitor, one));
      const members = new Set(parts.map(({ id }) => id));
      const composites = [
        { monitor, alerts: ownRoutes(monitor.alerts), members, failingChannels: [] },
      ];
      return [...findSpares(parts.map(asOutage), { ...config, composites }, nowMs)];
    },
  );
  const withSpares = { ...config, spares: new Map(each.flat()) };
  const byId = new Map(all.map((one) => [one.id, one]));
  const notes = await mapInSlices(
    planned.filter(({ enabled }) => enabled),
    (monitor) => {
      const { id, dependsOn = [], rule } = monitor;
      const spares = rule ? each.flat().filter(([, by]) => by.monitor.id === id) : [];
      const causes = dependsOn.flatMap((one) =>
        typeof one === 'string'
          ? (byId.get(one) ?? [])
          : all.filter((other) => isDependent({ monitor, dependsOn: [one] }, { monitor: other })),
      );
      const silent = [...new Set(causes)].filter(
        (one) =>
          !isMemberOf(monitor, one) &&
          !wouldInhibit(asOutage(one), asOutage(monitor), withSpares, nowMs),
      );
      return [
        ...spares.map(([member]) => ({
          id: member,
          says: `The composite ${id} pages for these members, which only warn`,
        })),
        ...silent.map((one) => ({
          id,
          says: `${one.id} wakes nobody, so these dependents notify even while it is down`,
        })),
      ];
    },
  );
  return [...Map.groupBy(notes.flat(), ({ says }) => says)].map(
    ([says, some]) => `${says}: ${listSome(some.map(({ id }) => id))}.`,
  );
}

/** An edit hands over at once if it removes the person on call, or changes the order or the times of the turns. */
export function noteHandovers(was: Settings, is: Settings, nowMs: number): string[] {
  return is.known.rotations.flatMap((rotation) => {
    const { id, ical } = rotation.definition;
    const stored = was.known.rotations.find(({ definition }) => definition.id === id);
    // A new calendar is read only after the change.
    if (stored === undefined || (ical !== undefined && ical !== stored.definition.ical)) return [];
    const [from, to] = [stored, rotation].map((one) => listSome(whoIsOn(one, nowMs)) || 'nobody');
    return from === to
      ? []
      : `On call in ${nameOf(rotation)} changes at once, from ${from} to ${to}.`;
  });
}
