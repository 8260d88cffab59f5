/** Declares, changes and deletes an incident or an announcement on a status page. */
import {
  formatTimestamp,
  type DeclaredIncidentChanges,
  type DeclaredIncidentInput,
  type PageComponent,
  type StatusPage,
  type Uuid7,
} from '@trustmonitor/protocol';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import { found, invalidInput } from '../../../platform/runtime/input-errors.ts';
import { lockById } from '../../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Reach } from '../../../platform/teams/index.ts';
import { readComponents } from '../view/components.ts';
import { selectStatusPage } from '../tables/status-pages-table.ts';
import {
  deleteDeclared,
  insertDeclared,
  lockDeclared,
  replaceDeclared,
  selectDeclared,
  type DeclaredFields,
} from '../tables/declared-table.ts';
import { groupNamed } from './name-outages.ts';
import { readPastTimes } from './past-times.ts';
import { publishing, redacted, resolveByPhase, withEdit, type UpdateDeps } from './post.ts';
import { insertUpdate } from '../tables/updates-table.ts';

const MAX_NAMED = 20;

/** Throws `input.invalid`. */
export function declare(
  deps: UpdateDeps,
  input: DeclaredIncidentInput,
  actor: Actor,
  reach: Reach,
): Promise<Uuid7> {
  const { title, impact = 'degraded', text = '' } = input;
  const opening = impact === 'none' ? null : 'investigating';
  return publishing(deps, async (tx) => {
    const { openedAt, resolvedAt } = readPastTimes(input, deps.clock());
    const page = await lockPage(tx, input.page);
    const empty = { title, impact, edits: [], components: [], incidents: [] };
    const fields = await changed(tx, page, empty, input);
    await groupNamed(
      tx,
      page,
      { before: [], after: input.incidents ?? [] },
      { actor, reach, atMs: deps.clock() },
    );
    const incident = await insertDeclared(tx, page.id, fields, openedAt);
    const update = { incident, isDeclared: true, by: actor.name, text, at: openedAt };
    if (resolvedAt === null) await insertUpdate(tx, { ...update, phase: input.phase ?? opening });
    else {
      await insertUpdate(tx, { ...update, phase: opening, text: '' });
      await insertUpdate(tx, { ...update, phase: 'resolved', at: resolvedAt });
    }
    await resolveByPhase(tx, incident);
    const detail = { page: page.id, title, impact, ...(openedAt && { openedAt, resolvedAt }) };
    const after = digestOfState(fields);
    await insertAudit(tx, { actor, action: 'incident.declared', subject: incident, detail, after });
    return incident;
  });
}

/** Throws `not_found` and `input.invalid`. */
export function changeDeclared(
  deps: UpdateDeps,
  id: Uuid7,
  changes: DeclaredIncidentChanges,
  actor: Actor,
  reach: Reach,
): Promise<void> {
  return publishing(deps, async (tx) => {
    const page = await lockPage(
      tx,
      found(await selectDeclared(tx, id), `declared incident ${id}`).page,
    );
    const { title, edits, impact, components, incidents } = await requireLocked(tx, id);
    const stored = { title, edits, impact, components, incidents };
    const next = await changed(tx, page, stored, changes);
    const edit = { at: formatTimestamp(deps.clock()), by: actor.name, before: title };
    const all = next.title === title ? edits : withEdit(edits, edit, '/title');
    const fields = { ...next, edits: changes.redact === true ? redacted(all) : all };
    const [before, after] = [digestOfState(stored), digestOfState(fields)];
    if (before === after) return;
    await groupNamed(
      tx,
      page,
      { id, before: incidents, after: changes.incidents ?? incidents },
      { actor, reach, atMs: deps.clock() },
    );
    await replaceDeclared(tx, id, fields);
    const detail = { page: page.id, ...changes };
    await insertAudit(tx, {
      actor,
      action: 'incident.declaration_changed',
      subject: id,
      detail,
      before,
      after,
    });
  });
}

/** Throws `not_found`. */
export function removeDeclared(deps: UpdateDeps, id: Uuid7, actor: Actor): Promise<void> {
  return publishing(deps, async (tx) => {
    const { page, title } = await requireLocked(tx, id);
    await deleteDeclared(tx, id);
    await insertAudit(tx, {
      actor,
      action: 'incident.declaration_deleted',
      subject: id,
      detail: { page, title },
    });
  });
}

const requireLocked = async (tx: Queryable, id: Uuid7) =>
  found(await lockDeclared(tx, id), `declared incident ${id}`);

async function lockPage(tx: Queryable, id: string): Promise<StatusPage> {
  await lockById(tx, 'statusPage', id);
  const stored = await selectStatusPage(tx, id);
  if (stored !== null) return stored.page;
  throw invalidInput(
    '/page',
    `there is no status page ${id}`,
    '`trustmonitor status-pages` lists them.',
  );
}

/** What it named before stays valid, although the page may no longer show it. */
async function changed(
  tx: Queryable,
  page: StatusPage,
  before: DeclaredFields,
  changes: DeclaredIncidentChanges,
): Promise<DeclaredFields> {
  const { title = before.title, impact = before.impact } = changes;
  const { components = before.components, incidents = before.incidents } = changes;
  const shown = await readComponents(tx, page);
  const ids = components.map((given, i) =>
    before.components.includes(given) ? given : componentId(given, shown, page, `/components/${i}`),
  );
  if (impact === 'none' && incidents.length > 0) {
    const hint = 'Choose the impact degraded, partial or down.';
    throw invalidInput('/impact', 'an announcement cannot stand for measured outages', hint);
  }
  return {
    title,
    impact,
    edits: before.edits,
    components: [...new Set(ids)],
    incidents: [...new Set(incidents)],
  };
}

function componentId(
  given: string,
  shown: readonly PageComponent[],
  page: StatusPage,
  pointer: string,
): string {
  if (shown.some(({ id }) => id === given)) return given;
  const [one, ...others] = shown.filter(({ name }) => name.toLowerCase() === given.toLowerCase());
  if (one !== undefined && others.length === 0) return one.id;
  const ids = (one === undefined ? shown : [one, ...others])
    .slice(0, MAX_NAMED)
    .map(({ id }) => id);
  if (one !== undefined) {
    throw invalidInput(
      pointer,
      `several components are named "${given}"`,
      `Use an id: ${ids.join(', ')}.`,
    );
  }
  const known = ids.length === 0 ? '' : `Use one such as ${ids.join(', ')}. `;
  const hint = `${known}Add a component without a monitor in the page's editor, or under a group's \`components\`.`;
  throw invalidInput(pointer, `the page ${page.id} has no component "${given}"`, hint);
}
