/** Pagination. */

export interface Page<T> {
  readonly data: readonly T[];
  readonly nextCursor: string | null;
}

/** The API's limit. */
const MAX_PAGE_SIZE = 200;

/** Loads the first `max` matching entries in as few requests as possible. */
export async function readUpTo<T>(
  read: (path: string) => Promise<Page<T>>,
  path: string,
  filter: Readonly<Record<string, string>>,
  max: number,
): Promise<{ readonly rows: readonly T[]; readonly hasMore: boolean }> {
  const rows: T[] = [];
  let cursor: string | null = null;
  do {
    const limit = String(Math.min(MAX_PAGE_SIZE, max - rows.length));
    const query = new URLSearchParams({ ...filter, limit });
    if (cursor !== null) query.set('cursor', cursor);
    const page: Page<T> = await read(`${path}?${query.toString()}`);
    rows.push(...page.data);
    cursor = page.nextCursor;
  } while (cursor !== null && rows.length < max);
  return { rows, hasMore: cursor !== null };
}
