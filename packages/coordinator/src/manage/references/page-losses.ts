/** What visitors and subscribers lose with a whole status page. */
import { STATUS_PAGE_KIND, type StatusPage } from '@trustmonitor/protocol';
import type { Run } from '../../platform/resources/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { kindsOf } from '../../publishing/status-pages/definitions/subscriber-kinds.ts';
import { endsSubscriptions, protect } from '../../publishing/status-pages/definitions/write.ts';
import { selectStatusPage } from '../../publishing/status-pages/tables/status-pages-table.ts';
import { toHolder, type Loss } from './loss.ts';
import type { Audience } from './references-table.ts';
import type { Referrers } from './referrers.ts';

const listPages = ({ all }: Referrers) =>
  all.filter(({ resource }) => resource.kind === STATUS_PAGE_KIND);

function countSubscribers(some: readonly Audience[]): string {
  const count = some.reduce((sum, one) => sum + one.count, 0);
  return `${count} ${count === 1 ? 'subscriber' : 'subscribers'}`;
}

const isServed = (page: StatusPage, { kind }: Audience): boolean =>
  page.draft !== true && kindsOf(page).includes(kind);

export function findPageLosses(before: Referrers, after: Referrers): Loss[] {
  const pages = new Map(
    listPages(after).map(({ id, definition }) => [id, definition as StatusPage]),
  );
  return listPages(before).flatMap((referrer): Loss[] => {
    const [was, is] = [referrer.definition as StatusPage, pages.get(referrer.id)];
    const had = before.audiences.filter(({ page }) => page === was.id);
    const lose = (words: string, remedy: string): Loss[] => [
      {
        kind: 'loss',
        topic: 'page',
        holder: toHolder(referrer),
        monitors: [],
        isOfHolder: true,
        say: (_monitors, holder) => `The ${holder} ${words}`,
        remedy,
        isMeant: had.length === 0,
      },
    ];
    if (is === undefined) {
      return lose(
        `is deleted with its address and what it has published${had.length > 0 ? `, and loses ${countSubscribers(had)}` : ''}`,
        'This cannot be undone. To rename a page, change its title and keep its id. Shared links to reports and evidence keep working: Remove client ends those too.',
      );
    }
    if (had.length > 0 && !after.audiences.some(({ page }) => page === was.id)) {
      return lose(
        `loses ${countSubscribers(had)}, because its access changes`,
        'They must subscribe again.',
      );
    }
    const unserved = had.filter((one) => isServed(was, one) && !isServed(is, one));
    return unserved.length === 0
      ? []
      : lose(
          `sends no more updates to ${countSubscribers(unserved)}`,
          'They stay subscribed, so you can undo the edit.',
        );
  });
}

/** The subscribers that are left once a file has written these pages. */
export async function foreseeAudiences(
  db: Queryable,
  { audiences }: Referrers,
  written: readonly StatusPage[],
  { box, may }: Run,
): Promise<Audience[]> {
  const ended = new Set<string>();
  for (const page of written.filter(({ id }) => audiences.some((one) => one.page === id))) {
    const stored = await selectStatusPage(db, page.id);
    if (stored === null) continue;
    // A reader must not learn whether a guess of the password is right.
    const held = may(STATUS_PAGE_KIND.scopes.write)
      ? protect(page, stored, box)
      : { ...stored, page };
    if (endsSubscriptions(held, stored)) ended.add(page.id);
  }
  return audiences.filter(({ page }) => !ended.has(page));
}
