/** Pagination and time filters. A cursor is opaque to callers, and encodes a page's last key. */
import { UUID7_PATTERN, PageQuery, type Timestamp, RequestTime } from '@trustmonitor/protocol';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import Type, { type Static } from 'typebox';

const DEFAULT_LIMIT = 50;

export const BY_UUID = { key: 'id', pattern: new RegExp(UUID7_PATTERN) } as const;
export const BY_SLUG = { key: 'id', pattern: /^[a-z0-9-]{1,63}$/ } as const;

export interface Page<T> {
  readonly data: T[];
  readonly nextCursor: string | null;
}

export const limitOf = (query: { limit?: number }): number => query.limit ?? DEFAULT_LIMIT;

export const writeCursor = (key: string): string => Buffer.from(key).toString('base64url');

/** Decodes a cursor; null for the first page. Throws `input.invalid`. */
export function readCursor(cursor: string | undefined, pattern: RegExp): string | null {
  if (cursor === undefined) return null;
  const id = Buffer.from(cursor, 'base64url').toString('utf8');
  if (!pattern.test(id) || id.includes('\0')) throw invalidCursor();
  return id;
}

export const invalidCursor = () => invalidInput('/cursor', 'the cursor is not valid for this list');

/** Select `limit + 1` rows: the extra one shows that there is a next page. */
export function pageOf<T>(rows: readonly T[], limit: number, keyOf: (row: T) => string): Page<T> {
  const data = rows.slice(0, limit);
  const last = data.at(-1);
  const hasMore = rows.length > limit && last !== undefined;
  return { data, nextCursor: hasMore ? writeCursor(keyOf(last)) : null };
}

/** One page of a list ordered by `key`. `select` gets the previous page's last key, or null. */
export async function paginate<Key extends string, T extends Record<Key, string | number>>(
  query: Static<typeof PageQuery>,
  { key, pattern }: { readonly key: Key; readonly pattern: RegExp },
  select: (last: string | null, limit: number) => Promise<readonly T[]>,
): Promise<Page<T>> {
  const limit = limitOf(query);
  const rows = await select(readCursor(query.cursor, pattern), limit + 1);
  return pageOf(rows, limit, (row) => String(row[key]));
}

/** The query parameters `from` and `to`. `event` is what they filter by, such as "Opened". */
export const TimeRange = (event: string) => ({
  from: Type.Optional(RequestTime(`${event} at this time or later.`)),
  to: Type.Optional(RequestTime(`${event} before this time.`)),
});

export function timeRangeOf({ from, to }: { from?: string; to?: string }) {
  return { from: instantOf(from), to: instantOf(to) };
}

/** Throws `input.invalid`. */
export function requireOrder({ from, to }: { from?: string; to?: string }): void {
  if (from !== undefined && to !== undefined && Date.parse(from) >= Date.parse(to))
    throw invalidInput('/from', 'from must be before to');
}

export const instantOf = (time: Timestamp | undefined): Date | null =>
  time === undefined ? null : new Date(time);

/** Makes a `select` for `paginate` that skips rows, and reads on until the page is full. */
export function keeping<T>(
  select: (last: string | null, limit: number) => Promise<readonly T[]>,
  keyOf: (row: T) => string,
  keep: (rows: readonly T[]) => readonly T[] | Promise<readonly T[]>,
): (last: string | null, limit: number) => Promise<T[]> {
  return async (first, limit) => {
    const kept: T[] = [];
    for (let last = first; kept.length < limit;) {
      const rows = await select(last, limit);
      kept.push(...(await keep(rows)));
      const end = rows.at(-1);
      if (rows.length < limit || end === undefined) break;
      last = keyOf(end);
    }
    return kept.slice(0, limit);
  };
}

/** Not strict, because release 0.11.0 accepted any parameter for these lists. */
export const ListQuery = Type.Object(PageQuery.properties);

/**
 * One page of a short list that is read whole; all of it without a `limit`. The cursor has the position of the page's
 * last entry too, in case that entry is deleted.
 */
export function pageOfList<T extends { readonly id: string }>(
  { limit = Infinity, cursor }: Static<typeof ListQuery>,
  all: readonly T[],
): Page<T> {
  const [position, id] = readCursor(cursor, /^\d{1,9} [a-z0-9-]{1,63}$/)?.split(' ') ?? [];
  const start = all.findIndex((one) => one.id === id) + 1 || Number(position ?? 0);
  return pageOf(all.slice(start), limit, (last) => `${all.indexOf(last)} ${last.id}`);
}
