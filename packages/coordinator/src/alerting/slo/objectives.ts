/** Loads SLOs: those defined on a monitor, and those that select several. */
import {
  isSelected,
  confine,
  type OwnerName,
  type Selector,
  type ServiceLevel,
  type Slo,
  type SloId,
} from '@trustmonitor/protocol';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectMonitorsWithSlo,
  selectLevelledMonitors,
  selectSlos,
  type LevelledMonitor,
  type StoredSlo,
} from './slos-table.ts';

export interface Objective {
  readonly id: SloId;
  readonly name: string;
  /** Null for an SLO of several monitors. */
  readonly monitor: string | null;
  readonly selector: Selector | null;
  readonly level: ServiceLevel;
  readonly alerts: Slo['alerts'];
  readonly owner: OwnerName | null;
  /** The monitors that it currently covers. */
  readonly members: readonly LevelledMonitor[];
}

/** All given fields must match; `{}` selects everything. */
export interface SloSelection {
  readonly id?: SloId;
  /** Selects every SLO that covers this monitor. */
  readonly monitor?: string;
}

const OWN = 'monitor:';

/** In order of id. */
export async function loadObjectives(db: Queryable, selection: SloSelection): Promise<Objective[]> {
  const { id, monitor } = selection;
  const isOwn = id?.startsWith(OWN) === true;
  const slos = (isOwn ? [] : await selectSlos(db)).filter(
    ({ definition }) => id === undefined || definition.id === id,
  );
  const ids = isOwn ? [id.slice(OWN.length)] : await selectMonitorsWithSlo(db);
  // A selector may match any monitor.
  const monitors = await selectLevelledMonitors(db, slos.length === 0 ? ids : null);
  return (await objectivesOf(monitors, slos)).filter(
    (objective) =>
      (id === undefined || objective.id === id) &&
      (monitor === undefined || objective.members.some((member) => member.id === monitor)),
  );
}

/** The SLOs that cover any of these monitors. Reads the whole fleet only if one has a selector. */
export async function objectivesAbout(
  db: Queryable,
  monitors: readonly string[],
  readFleet: () => Promise<readonly LevelledMonitor[]>,
): Promise<Objective[]> {
  const asked = await selectLevelledMonitors(db, monitors);
  const slos = (await selectSlos(db)).filter(({ definition: { selector }, claim }) =>
    asked.some((monitor) => isSelected(monitor, confine(selector, claim))),
  );
  const own = ownObjectives(asked);
  if (slos.length === 0) return own.toSorted(byId);
  const ids = new Set(monitors);
  const others = (await readFleet()).filter(({ id }) => !ids.has(id));
  return [...own, ...(await commonObjectives([...asked, ...others], slos))].toSorted(byId);
}

/** All of them, in order of id. */
export async function objectivesOf(
  monitors: readonly LevelledMonitor[],
  slos: readonly StoredSlo[],
): Promise<Objective[]> {
  return [...ownObjectives(monitors), ...(await commonObjectives(monitors, slos))].toSorted(byId);
}

const byId = (a: Objective, b: Objective): number => (a.id < b.id ? -1 : 1);

function ownObjectives(monitors: readonly LevelledMonitor[]): Objective[] {
  return monitors.flatMap((monitor) => {
    const { id, name, level, alerts, owner } = monitor;
    if (level === null) return [];
    const own = { id: OWN + id, name, monitor: id, selector: null, level, alerts, owner };
    return [{ ...own, members: [monitor] }];
  });
}

function commonObjectives(
  monitors: readonly LevelledMonitor[],
  slos: readonly StoredSlo[],
): Promise<Objective[]> {
  return mapInSlices(slos, ({ definition, owner, claim }) => {
    const selector = confine(definition.selector, claim);
    const members = monitors.filter((monitor) => isSelected(monitor, selector));
    return { ...definition, owner, monitor: null, members };
  });
}
