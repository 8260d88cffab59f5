/** Converts stored declared incidents to their API resources. */
import { formatTimestamp, type DeclaredIncident, type Uuid7 } from '@trustmonitor/protocol';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { addressOf } from '../definitions/address.ts';
import { selectPagesById } from '../tables/status-pages-table.ts';
import { phaseAfter } from '../view/timeline.ts';
import { selectDeclared, type StoredDeclared } from '../tables/declared-table.ts';
import { selectUpdates } from '../tables/updates-table.ts';

export async function showDeclared(
  db: Queryable,
  stored: readonly StoredDeclared[],
  publicUrl: string,
): Promise<DeclaredIncident[]> {
  const all = await selectUpdates(
    db,
    stored.map(({ id }) => id),
  );
  const pages = await selectPagesById(
    db,
    stored.map(({ page }) => page),
  );
  return stored.map(({ openedAtMs, resolvedAtMs, ...fields }) => {
    const updates = all.filter(({ incident }) => incident === fields.id);
    const page = pages.get(fields.page)?.definition;
    // A draft opens only with a session, which a custom domain does not have.
    const address = addressOf(
      page === undefined || page.draft === true ? { id: fields.page } : page,
      publicUrl,
    );
    return {
      ...fields,
      state: resolvedAtMs === null ? 'open' : 'resolved',
      phase: phaseAfter(updates),
      openedAt: formatTimestamp(openedAtMs),
      resolvedAt: resolvedAtMs === null ? null : formatTimestamp(resolvedAtMs),
      url: `${address}incidents/${fields.id}.html`,
      updates,
    };
  });
}

/** Throws `not_found`. */
export async function readDeclared(
  db: Queryable,
  id: Uuid7,
  publicUrl: string,
): Promise<DeclaredIncident> {
  const stored = await selectDeclared(db, id);
  const [shown = null] = stored === null ? [] : await showDeclared(db, [stored], publicUrl);
  return found(shown, `declared incident ${id}`);
}
