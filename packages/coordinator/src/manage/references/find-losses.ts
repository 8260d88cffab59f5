/** Compares what refers to each monitor before and after a change. */
import { isDependent } from '@trustmonitor/alerting';
import {
  CHANNEL_KIND,
  MAINTENANCE_KIND,
  NAMED_SLA_KIND,
  RESTORABLE_DAYS,
  STATUS_PAGE_KIND,
  isMemberOf,
  isSelected,
  listSelectors,
  type MaintenanceWindow,
  type StatusPage,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { listSome } from '../../platform/runtime/text.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { isHandover } from '../../platform/store/tenures/index.ts';
import { confinePage } from '../../publishing/status-pages/tables/status-pages-table.ts';
import { selectedFor } from '../../publishing/status-pages/view/rows.ts';
import { toHolder, type Holder, type Loss } from './loss.ts';
import type { Referred } from './references-table.ts';
import { listConfined, nameReferrer, type Referrer, type Setup } from './referrers.ts';

/** What selects as it did before can lose only a monitor that changes. */
const narrow = (setup: Setup, isAlike: boolean): Setup =>
  isAlike ? { ...setup, monitors: setup.changed } : setup;

const selectsAlike = (was: Referred, is: Referred): boolean =>
  isDeepStrictEqual([was.rule, was.dependsOn, was.teams], [is.rule, is.dependsOn, is.teams]);

const KEEP = 'To keep that, undo the edit, or change the selector to match.';
const RESTORE = `To get it back, restore the monitor within ${RESTORABLE_DAYS} days, or add it again with the same id and target.`;

const listWhere = ({ monitors }: Setup, test: (one: Referred) => boolean): Referred[] =>
  [...monitors.values()].filter(test);

function subtract(some: Loss['monitors'], others: Loss['monitors']): Loss['monitors'] {
  const ids = new Set(others.map(({ id }) => id));
  return some.filter(({ id }) => !ids.has(id));
}

type Found = Omit<Loss, 'kind' | 'remedy'> & { readonly remedy?: string };

/** `withSla`: those of the deleted monitors that have one. */
export async function findLosses(
  before: Setup,
  after: Setup,
  withSla: ReadonlySet<string>,
): Promise<Loss[]> {
  const successors = new Map(after.all.map((one) => [nameReferrer(one), one]));
  const found = [
    ...(await mapInSlices(before.all.toReversed(), (one) =>
      compareReferrer(one, successors.get(nameReferrer(one)), before, after),
    )),
    await compareComposites(before, after),
    await compareDependencies(before, after),
    compareOwn(before, after, withSla),
  ];
  return found
    .flat()
    .filter(({ monitors }) => monitors.length > 0)
    .map((one) => ({
      kind: 'loss',
      remedy: advise(one, after),
      ...one,
    }));
}

const advise = ({ monitors }: Found, after: Setup): string =>
  monitors.some(({ id }) => after.monitors.has(id)) ? KEEP : RESTORE;

function listSelected(referrer: Referrer, setup: Setup): Referred[] {
  const selectors = listConfined(referrer);
  return listWhere(setup, (one) => selectors.some((selector) => isSelected(one, selector)));
}

const OUTLET_KINDS: readonly unknown[] = [STATUS_PAGE_KIND, NAMED_SLA_KIND, CHANNEL_KIND];

function isHandedOn(id: string, before: Setup, after: Setup): boolean {
  const [was, is] = [before.changed.get(id), after.changed.get(id)];
  if (was === undefined || is === undefined) return false;
  if (isDeepStrictEqual([was.client, was.group, was.labels], [is.client, is.group, is.labels]))
    return false;
  const describe = ({ all }: Setup, monitor: Referred) => ({
    client: monitor.client ?? null,
    outlets: all
      .filter(({ resource }) => OUTLET_KINDS.includes(resource.kind))
      .filter((one) => listConfined(one).some((selector) => isSelected(monitor, selector)))
      .map(nameReferrer),
  });
  return isHandover(describe(before, was), describe(after, is));
}

/** For a window that goes on selecting a monitor that is handed on. */
function describeLeftWindow({
  schedule,
}: MaintenanceWindow): Pick<Found, 'topic' | 'say' | 'remedy'> {
  return schedule.type === 'once'
    ? {
        topic: 'handover',
        say: (monitors, holder) =>
          `The ${holder} stays with the former client, and no longer covers ${monitors}`,
        remedy: 'If the new client has maintenance then too, add a window after the move.',
      }
    : {
        topic: 'handover',
        say: (monitors, holder) =>
          `The ${holder} recurs, and will cover ${monitors} for the new client too, except in the next 24 hours`,
        remedy: 'If it was only for the former client, change its selector or delete it.',
      };
}

/** The deletion of a resource says by itself what ends. */
function compareReferrer(
  was: Referrer,
  next: Referrer | undefined,
  before: Setup,
  after: Setup,
): Found[] {
  if (next === undefined) return [];
  const is = followMoves(next, before, after);
  const { kind, references } = was.resource;
  const isAlike = isDeepStrictEqual(listConfined(was), listConfined(is));
  const [had, has] = [
    listSelected(was, narrow(before, isAlike)),
    listSelected(is, narrow(after, isAlike)),
  ];
  const left: Found = {
    topic: kind.name,
    holder: toHolder(was),
    monitors: subtract(had, has),
    say: (monitors, holder) => `The ${holder} no longer ${references?.verb} ${monitors}`,
    isMeant: !isDeepStrictEqual(was.definition, is.definition),
  };
  if (kind === NAMED_SLA_KIND && isAlike) {
    const say: Found['say'] = (monitors, holder) =>
      `The ${holder} covers ${monitors} only until now, which this month's report will say`;
    return [{ ...left, say }];
  }
  if (kind === MAINTENANCE_KIND && !left.isMeant) {
    const monitors = subtract(had, left.monitors).filter(({ id }) => isHandedOn(id, before, after));
    return [
      left,
      { ...left, monitors, ...describeLeftWindow(was.definition as MaintenanceWindow) },
    ];
  }
  if (kind !== STATUS_PAGE_KIND) return [left];
  const [rows, kept] =
    had.length + has.length === 0 ? [[], []] : [listRows(was, before), listRows(is, after)];
  const chosen = before.chosen.get(was.id) ?? [];
  const isActive = ({ enabled }: Referred): boolean => enabled;
  const hidden: Found = {
    ...left,
    topic: 'row',
    monitors: subtract(rows.filter(isActive), [...kept.filter(isActive), ...left.monitors]),
    say: (monitors, holder) => `The ${holder} has no row for ${monitors}`,
    remedy:
      'A paused monitor has no row. A member of a composite has one only if the page names it.',
    isMeant: true,
  };
  const unsubscribed: Found = {
    ...left,
    topic: 'subscribers',
    monitors: [
      ...subtract(rows, kept),
      ...subtract(listManual(was), [...listManual(is), ...kept]),
    ].filter(({ id }) => chosen.includes(id)),
    say: (monitors, holder) =>
      `Subscribers of the ${holder} get no more updates about ${monitors}, which they chose`,
    remedy: 'Their choice applies again when the page has a row with that id.',
    isMeant: false,
  };
  const remedy = `${advise(left, after)} Its published incidents stay until you withdraw them.`;
  return [{ ...left, remedy }, hidden, unsubscribed];
}

/** The components that no monitor covers. Subscribers choose them like monitors. */
const listManual = ({ definition, claim }: Referrer): Loss['monitors'] =>
  (definition as StatusPage).groups
    .flatMap(({ components = [] }) => components)
    .map(({ id, name }) => ({ id, name, group: null, labels: {}, teams: claim?.teams ?? [] }));

/** What names a monitor by id goes on covering it in another team. A preview does not have that new claim. */
function followMoves(referrer: Referrer, before: Setup, after: Setup): Referrer {
  const hasMoved = (id: string): boolean =>
    after.monitors.has(id) &&
    !isDeepStrictEqual(before.monitors.get(id)?.teams, after.monitors.get(id)?.teams);
  const selectors = listSelectors(referrer.resource.kind, referrer.definition);
  return selectors.some(({ monitors = [] }) => monitors.some(hasMoved))
    ? { ...referrer, claim: null }
    : referrer;
}

function listRows(page: Referrer, setup: Setup): Referred[] {
  const monitors = listSelected(page, setup).map((one) => ({
    ...one,
    verdict: null,
    createdAt: new Date(0),
  }));
  return selectedFor(confinePage(page.definition as StatusPage, page.claim), monitors)
    .flat()
    .flatMap(({ id }) => setup.monitors.get(id) ?? []);
}

const holdBy = (noun: string, some: readonly Referred[]): Holder => ({
  noun,
  name: listSome(some.map(({ id }) => id).toSorted()),
  claim: some[0] ?? null,
  scope: 'monitors:read',
});

/** The monitors that pass the test and are not deleted, before and after. */
const listPairs = (before: Setup, after: Setup, test: (one: Referred) => boolean) =>
  listWhere(before, test).flatMap((was) => {
    const is = after.monitors.get(was.id);
    return is === undefined ? [] : { was, is };
  });

function compareComposites(before: Setup, after: Setup): Promise<Found[]> {
  return mapInSlices(
    listPairs(before, after, ({ rule }) => rule !== null),
    ({ was, is }): Found => ({
      topic: 'composite',
      holder: holdBy('composite', [was]),
      monitors: subtract(
        listWhere(narrow(before, selectsAlike(was, is)), (one) => isMemberOf(was, one)),
        listWhere(narrow(after, selectsAlike(was, is)), (one) => isMemberOf(is, one)),
      ),
      say: (monitors, holder) => `The ${holder} no longer includes ${monitors}`,
      isMeant: !isDeepStrictEqual(was.rule, is.rule),
    }),
  );
}

/** A dependency by id cannot be deleted. Dependents that are alike share one loss. */
async function compareDependencies(before: Setup, after: Setup): Promise<Found[]> {
  const pairs = listPairs(before, after, ({ dependsOn }) =>
    dependsOn.some((one) => typeof one !== 'string'),
  );
  const alike = Map.groupBy(pairs, ({ was, is }) =>
    JSON.stringify([was.dependsOn, was.teams, is.dependsOn, is.teams]),
  );
  const found = await mapInSlices(alike.values(), (some) =>
    some.slice(0, 1).map(({ was, is }): Found => {
      const isOne = some.length === 1;
      const listCauses = (monitor: Referred, setup: Setup) =>
        listWhere(
          narrow(setup, selectsAlike(was, is)),
          (one) =>
            !(isOne && one.id === monitor.id) &&
            isDependent({ monitor, dependsOn: monitor.dependsOn }, { monitor: one }),
        );
      return {
        topic: 'dependency',
        holder: holdBy(
          isOne ? 'monitor' : 'monitors',
          some.map((pair) => pair.was),
        ),
        monitors: subtract(listCauses(was, before), listCauses(is, after)),
        say: (monitors, holder) =>
          `The ${holder} no longer ${isOne ? 'depends' : 'depend'} on ${monitors}`,
        isMeant: !isDeepStrictEqual(was.dependsOn, is.dependsOn),
      };
    }),
  );
  return found.flat();
}

function compareOwn(before: Setup, after: Setup, withSla: ReadonlySet<string>): Found[] {
  const deleted = listWhere(before, ({ id }) => !after.monitors.has(id));
  return [
    {
      topic: 'own_slo',
      monitors: deleted.filter(({ hasOwnSlo }) => hasOwnSlo),
      say: (monitors) => `The SLO of ${monitors} ends`,
    },
    {
      topic: 'sla',
      monitors: deleted.filter(({ id }) => withSla.has(id)),
      say: (monitors) => `The SLA of ${monitors} ends with this month's report`,
    },
    {
      topic: 'ping',
      monitors: listWhere(
        before,
        ({ id, hasPingUrl }) => hasPingUrl && after.monitors.get(id)?.hasPingUrl !== true,
      ),
      say: (monitors) => `The ping address of ${monitors} answers 404`,
      remedy:
        'A heartbeat with the same id gets the same address. If you have renamed one in a file, write its old id there.',
    },
  ];
}
