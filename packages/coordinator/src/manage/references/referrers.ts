/** The resources that select monitors, read through their descriptions. */
import {
  confine,
  listSelectors,
  type ConfinedSelector,
  type OfClient,
} from '@trustmonitor/protocol';
import { CHANNELS } from '../../recipients/channels/resource.ts';
import { SLOS } from '../../alerting/slo/resource.ts';
import { WINDOWS } from '../../history/maintenance/resource.ts';
import type { Change } from '../../history/maintenance/windows.ts';
import type { AnyResource, Applying, Selecting } from '../../platform/resources/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { NAMED_SLAS } from '../../publishing/sla/resource.ts';
import { STATUS_PAGES } from '../../publishing/status-pages/definitions/resource.ts';
import { selectAudiences, selectChosen, type Audience, type Referred } from './references-table.ts';

/** Those with `references`, in the order of their locks. */
export const REFERRING: readonly AnyResource<Applying & Change>[] = [
  CHANNELS,
  WINDOWS,
  SLOS,
  STATUS_PAGES,
  NAMED_SLAS,
];

export interface Referrer extends Selecting<unknown> {
  readonly resource: (typeof REFERRING)[number];
  readonly id: string;
}

export interface Referrers {
  readonly all: readonly Referrer[];
  readonly audiences: readonly Audience[];
  /** By page, the components that a subscriber has chosen. */
  readonly chosen: ReadonlyMap<string, readonly string[]>;
}

export interface Setup extends Referrers {
  /** By id: at least those that change, and those that they refer to or that refer to them. */
  readonly monitors: ReadonlyMap<string, Referred>;
  readonly changed: ReadonlyMap<string, Referred>;
}

export async function readReferrers(db: Queryable): Promise<Referrers> {
  const all: Referrer[] = [];
  for (const resource of REFERRING) {
    for (const { definition, claim } of (await resource.references?.selectAll(db)) ?? []) {
      all.push({ resource, id: resource.idOf(definition), definition, claim });
    }
  }
  return { all, audiences: await selectAudiences(db), chosen: await selectChosen(db) };
}

export const nameReferrer = ({ resource, id }: Referrer): string => `${resource.kind.name}/${id}`;

export const listConfined = ({ resource, definition, claim }: Referrer): ConfinedSelector[] =>
  listSelectors(resource.kind, definition).map((selector) =>
    confine(selector, claim, (definition as OfClient).client),
  );
