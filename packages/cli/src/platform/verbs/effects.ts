/** What `apply` would say of a change, beyond the warnings in the answer to its write. */
import { at, describePublished } from '@trustmonitor/import/monitors-file';
import {
  CLIENT_KIND,
  IMPORT_OWNER,
  MONITOR_KIND,
  RESOURCE_KINDS,
  STATUS_PAGE_KIND,
  type DescribedKind,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { renderReplay } from '../output/replay.ts';
import { nameOf, pathOf, writtenOf, type Fields } from './view.ts';

/** What it would have done to past pages, what becomes public, what a composite pages for, and whose file would undo it. Never throws: the write reports what is wrong. */
export async function foreseeEdit(
  api: ApiClient,
  kind: DescribedKind,
  id: string,
  wanted: Fields,
  { replays = false } = {},
): Promise<string[]> {
  const plan = await planOne(api, kind, wanted, replays);
  const change = plan?.changes[0] ?? plan?.resources?.find((one) => one.id === id);
  const notes = [
    ...(plan?.published ?? []).map(describePublished),
    ...(plan?.pagingNotes ?? []),
    ...warnOfOwner(kind, id, change?.previousOwner),
  ].map(printable);
  return plan?.replay === undefined ? notes : [renderReplay(plan.replay), ...notes];
}

/** What a new resource makes public. Never throws. */
export async function foreseeAddition(
  api: ApiClient,
  kind: DescribedKind,
  fields: Fields,
): Promise<string[]> {
  if (![MONITOR_KIND, STATUS_PAGE_KIND, CLIENT_KIND].some(({ path }) => path === kind.path))
    return [];
  const plan = await planOne(api, kind, fields);
  const notes = kind.path === STATUS_PAGE_KIND.path ? (plan?.pagingNotes ?? []) : [];
  return [...(plan?.published ?? []).map(describePublished), ...notes].map(printable);
}

/** Whose file would undo a deletion or a pause. Never throws. */
export async function foreseeUndoing(
  api: ApiClient,
  kind: DescribedKind,
  id: string,
): Promise<string[]> {
  if (kind.ownership === 'none') return [];
  const stored = await api
    .described({ method: 'GET', path: pathOf(kind, id) }, {})
    .catch(() => null);
  if (stored === null) return [];
  const owner = at(stored, ['owner']);
  if (owner !== undefined) return warnOfOwner(kind, id, owner);
  // Only a plan names the owner of the other kinds.
  const plan = await planOne(api, kind, writtenOf(kind, stored));
  return warnOfOwner(kind, id, plan?.resources?.find((one) => one.id === id)?.previousOwner);
}

async function planOne(api: ApiClient, { path }: DescribedKind, fields: Fields, replays = false) {
  const kind = RESOURCE_KINDS.find((one) => one.path === path);
  if (kind === undefined) return null;
  const section = kind.isSingle ? fields : [fields];
  return api
    .plan({ keepOwners: true, monitors: [], [kind.planKey]: section }, { replays })
    .catch(() => null);
}

function warnOfOwner(kind: DescribedKind, id: string, owner: unknown): string[] {
  if (typeof owner !== 'string' || owner === IMPORT_OWNER) return [];
  return [
    `Warning: ${nameOf(kind, id)} comes from a file of the owner ${owner}. Change it there too, or the next apply undoes this.`,
  ];
}
