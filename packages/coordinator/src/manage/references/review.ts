/** Says what a change takes away: from who is notified, and from everything else that refers to a monitor. */
import {
  decodeCheck,
  isMemberOf,
  listTraits,
  listWantedTraits,
  takesPings,
  type Monitor,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { selectRoutedMonitors } from '../../notifying/coverage/coverage-table.ts';
import { reviewChange, type Opened, type Side as Paging } from '../../notifying/coverage/review.ts';
import { readSettings } from '../../notifying/coverage/settings.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors } from '../../platform/store/monitors.ts';
import type { TeamMonitor } from '../../platform/store/selectable-table.ts';
import { describeBroken, findBroken, readAgreements, type Agreement } from './agreements.ts';
import { findLosses } from './find-losses.ts';
import type { Loss } from './loss.ts';
import { describeNamesake, findNamesakes } from './namesakes.ts';
import {
  selectConcerned,
  selectDeleted,
  selectReferred,
  selectWithSla,
  type DeletedMonitor,
  type Referred,
} from './references-table.ts';
import { readReferrers, type Referrers } from './referrers.ts';
import { findPageLosses } from './page-losses.ts';
import { findSlaLosses } from './sla-losses.ts';

/** What a request may change. */
export interface Changes {
  /** Their ids; null for any. */
  readonly monitors: readonly string[] | null;
  /** Channels, people, rotations, the routing, teams, SLOs or sources. */
  readonly settings: boolean;
  /** Status pages, SLOs or maintenance windows. */
  readonly referrers?: boolean;
}

/** One side of a change, with only the monitors that it may write or delete. */
export interface Side extends Paging {
  readonly referred: readonly Referred[];
  /** Null on both sides if the change leaves them alone. */
  readonly referrers: Referrers | null;
  /** Before: the deleted monitors whose ids it may take. After: those whose ids went to another target. */
  readonly deleted: readonly DeletedMonitor[];
  /** Before: the monitors that are checked as their SLAs agree. After: those that stop being so. */
  readonly agreements: readonly Agreement[];
}

export interface Review {
  readonly opened: readonly Opened[];
  readonly losses: readonly Loss[];
}

async function readSide(db: Queryable, { monitors, settings, referrers }: Changes) {
  return {
    monitors: await selectRoutedMonitors(db, monitors),
    settings: settings ? await readSettings(db) : null,
    referred: await selectReferred(db, monitors),
    referrers: referrers === true ? await readReferrers(db) : null,
  };
}

export async function readBefore(db: Queryable, changes: Changes): Promise<Side> {
  const side = await readSide(db, changes);
  const stored = new Set(side.referred.map(({ id }) => id));
  const absent = (changes.monitors ?? []).filter((id) => !stored.has(id));
  return {
    ...side,
    deleted: await selectDeleted(db, absent),
    agreements: await readAgreements(db, [...stored]),
  };
}

export async function readAfter(
  tx: Queryable,
  changes: Changes,
  { deleted, agreements }: Side,
): Promise<Side> {
  const stored = await selectMonitors(
    tx,
    [...deleted, ...agreements].map(({ id }) => id),
  );
  const written = stored.map(({ definition }) => definition);
  return {
    ...(await readSide(tx, changes)),
    deleted: findNamesakes(deleted, written),
    agreements: findBroken(agreements, written),
  };
}

/** For a preview, which may not write: `written` in place of the side's monitors. `owner` gets the new ones. */
export async function withMonitors(
  before: Side,
  written: readonly (Monitor & TeamMonitor)[],
  owner: string | null = null,
): Promise<Side> {
  const owners = new Map(before.monitors.map((one) => [one.id, one.owner]));
  const both = await mapInSlices(
    written,
    ({
      id,
      name,
      group,
      labels,
      teams,
      client = null,
      enabled,
      alerts,
      check,
      slo,
      dependsOn = [],
    }) => {
      const common = {
        id,
        name,
        group,
        labels,
        teams,
        client,
        enabled,
        rule: decodeCheck(check).rule ?? null,
      };
      return {
        routed: { ...common, alerts, owner: owners.has(id) ? (owners.get(id) ?? null) : owner },
        referred: { ...common, dependsOn, hasPingUrl: takesPings(check), hasOwnSlo: Boolean(slo) },
      };
    },
  );
  return {
    ...before,
    monitors: both.map(({ routed }) => routed),
    referred: both.map(({ referred }) => referred),
    deleted: findNamesakes(before.deleted, written),
    agreements: findBroken(before.agreements, written),
  };
}

export async function reviewEdit(
  db: Queryable,
  before: Side,
  after: Side,
  nowMs: number,
): Promise<Review> {
  return {
    opened: await reviewChange(db, before, after, nowMs),
    losses: [
      ...after.deleted.map(describeNamesake),
      ...(before.referrers && after.referrers
        ? [
            ...findPageLosses(before.referrers, after.referrers),
            ...findSlaLosses(before.referrers, after.referrers),
          ]
        : []),
      describeBroken(after.agreements),
      ...(await reviewReferences(db, before, after)),
    ],
  };
}

const index = (monitors: readonly Referred[]) => new Map(monitors.map((one) => [one.id, one]));

/** What these monitors refer to, and what refers to them or to their members. */
async function selectAround(db: Queryable, touched: readonly Referred[]): Promise<Referred[]> {
  const wanted = listWantedTraits(
    touched.flatMap(({ dependsOn, rule }) => dependsOn.concat(rule?.members ?? [])),
  );
  const found = await selectConcerned(db, wanted, touched.flatMap(listTraits));
  // A member has no row on a page while any of its composites has one.
  const composites = touched.filter(({ rule }) => rule !== null);
  const members = found.filter((one) => composites.some((whole) => isMemberOf(whole, one)));
  if (members.length === 0) return found;
  return selectConcerned(db, wanted, [...touched, ...members].flatMap(listTraits));
}

/** Reads all monitors only if a resource that selects them changes. */
async function reviewReferences(db: Queryable, before: Side, after: Side): Promise<Loss[]> {
  const [was, is] = [index(before.referred), index(after.referred)];
  const listChanged = async (some: readonly Referred[], others: typeof was) =>
    (
      await mapInSlices(some, (one) => (isDeepStrictEqual(one, others.get(one.id)) ? [] : one))
    ).flat();
  const [changed, written] = [
    await listChanged(before.referred, is),
    await listChanged(after.referred, was),
  ];
  const isWhole = !isDeepStrictEqual(before.referrers, after.referrers);
  const touched = [...changed, ...written.filter(({ id, rule }) => was.has(id) || rule !== null)];
  if (touched.length === 0 && !isWhole) return [];
  const stored = await (isWhole ? selectReferred(db, null) : selectAround(db, touched));
  const others = stored.filter(({ id }) => !was.has(id) && !is.has(id));
  const referrers = before.referrers ?? (await readReferrers(db));
  return findLosses(
    { ...referrers, monitors: index([...others, ...before.referred]), changed: index(changed) },
    {
      ...(after.referrers ?? referrers),
      monitors: index([...others, ...after.referred]),
      changed: index(written),
    },
    await selectWithSla(
      db,
      changed.flatMap(({ id }) => (is.has(id) ? [] : id)),
    ),
  );
}
