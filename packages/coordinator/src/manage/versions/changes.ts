/** The history of a resource: who changed what, and each version in the form that restores it. */
import {
  MONITOR_KIND,
  type ChangeResource,
  type ResourceKind,
  type Selector,
  type Uuid7,
} from '@trustmonitor/protocol';
import { RESOURCES } from '../apply/plan.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRevision } from '../../platform/store/revisions.ts';
import { isOwn, type ClaimedKind, type Reach } from '../../platform/teams/index.ts';
import { selectChangePage, type StoredChange } from './changes-table.ts';

export interface Subject {
  readonly kind: ResourceKind;
  readonly id: string;
}

interface Reader {
  readonly reach: Reach;
  /** Only they get versions to restore, which may hold a webhook's address. */
  readonly mayWrite: boolean;
}

export async function selectChanges(
  db: Queryable,
  subject: Subject,
  { before, limit }: { readonly before: Uuid7 | null; readonly limit: number },
  { reach, mayWrite }: Reader,
): Promise<ChangeResource[]> {
  const { kind, id } = subject;
  const rows = await selectChangePage(db, { kind: kind.name, id, before }, limit);
  const hidden = await presentHiddenFields(db, subject);
  const changes: ChangeResource[] = [];
  for (const row of kind === MONITOR_KIND ? rows : await sinceWithin(db, subject, rows, reach)) {
    const { actor, action, fields, revision } = row;
    const { subjectName: _, ...who } = row.names;
    const definition =
      action === 'delete' || !mayWrite
        ? null
        : revision === null
          ? row.version && { ...row.version, ...hidden }
          : await selectRevision(db, id, revision);
    const spec = definition && { ...kind.written(definition) };
    const at = row.at.toISOString();
    changes.push({
      id: row.id,
      at,
      actor,
      actorName: null,
      ...who,
      action,
      fields,
      spec,
      ...(row.isRestored && { restored: true }),
    });
  }
  return changes;
}

/** Secrets are not kept in the history, so a restored version keeps the present ones. */
async function presentHiddenFields(db: Queryable, { kind, id }: Subject): Promise<object> {
  const resource = RESOURCES.find((one) => one.kind === kind);
  const stored = (await resource?.select(db, [id]))?.get(id);
  if (resource === undefined || stored === undefined) return {};
  const { definition, hidden = {} } = resource.before(stored);
  return Object.fromEntries(
    Object.entries(definition as object).filter(([name]) => name in hidden),
  );
}

/** A team sees the history of an SLO, an SLA or a window back to when it last selected other monitors. */
async function sinceWithin(
  db: Queryable,
  { kind, id }: Subject,
  rows: StoredChange[],
  reach: Reach,
) {
  if (!reach.isLimited) return rows;
  if (!(await isOwn(db, reach, kind.name as ClaimedKind, id))) return [];
  const contains = await reach.containing(db);
  const isWithin = (version: { readonly selector?: Selector } | null): boolean =>
    version?.selector !== undefined && contains(version.selector);
  const end = rows.findIndex(
    ({ action, version, previous }) =>
      !isWithin(version) || (action !== 'create' && !isWithin(previous)),
  );
  return end < 0 ? rows : rows.slice(0, end);
}
