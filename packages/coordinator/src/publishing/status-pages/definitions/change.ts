/** Saves and deletes one status page. `check` sees the stored one under its lock, and throws to refuse. */
import type { StatusPage } from '@trustmonitor/protocol';
import { requirePresentable } from './presentable.ts';
import { lockById, shareLock } from '../../../platform/store/advisory-locks.ts';
import { requireStatusPage, type PageDirectory } from './directory.ts';
import { removePage, writePage } from './write.ts';
import { selectStatusPage } from '../tables/status-pages-table.ts';
import type { Database } from '../../../platform/store/database.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import type { Reach } from '../../../platform/teams/index.ts';
import { requireOwnPage } from './teams.ts';

interface Deps {
  readonly database: Database;
  readonly directory: PageDirectory;
  readonly secretBox: SecretBox;
}

export async function savePage(
  { database, directory, secretBox }: Deps,
  input: StatusPage,
  { actor, reach }: { readonly actor: Actor; readonly reach: Reach },
  check: (stored: StatusPage | null) => void,
): Promise<StatusPage> {
  requirePresentable(input);
  const page = await database.transaction(async (tx) => {
    await shareLock(tx, 'telling');
    await lockById(tx, 'statusPage', input.id);
    const stored = await selectStatusPage(tx, input.id);
    const claim = await requireOwnPage(tx, reach, input, stored?.page ?? null);
    check(stored?.page ?? null);
    return writePage(tx, { written: input, claim }, stored, secretBox, actor);
  });
  await directory.refresh();
  return page;
}

export async function deletePage(
  { database, directory }: Deps,
  id: string,
  actor: Actor,
  check: (stored: StatusPage) => void,
): Promise<void> {
  await database.transaction(async (tx) => {
    await lockById(tx, 'statusPage', id);
    const stored = await requireStatusPage(tx, id);
    check(stored.page);
    await removePage(tx, stored, actor);
  });
  await directory.refresh();
}
