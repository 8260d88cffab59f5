/** Which monitors a list shows, and in what order. Both are kept in the page's address. */
import {
  HOLDS,
  LIST_SORTS,
  SHOWN_STATES,
  type Hold,
  type ListSort,
  type ShownState,
  type StateCounts,
} from '@trustmonitor/protocol';

export interface ListQuery {
  readonly text: string;
  readonly states: readonly ShownState[];
  /** Empty for the monitors without a group. */
  readonly group: string | null;
  readonly client?: string;
  readonly hold: Hold | null;
  readonly sort: ListSort;
}

/** What the API takes. */
export const MAX_SEARCH_CHARS = 200;

/** Ignores invalid values. */
export function readListQuery(query: URLSearchParams, usual: ListSort = 'group'): ListQuery {
  const states = (query.get('state') ?? '').split(',');
  return {
    text: query.get('q') ?? '',
    states: SHOWN_STATES.filter((state) => states.includes(state)),
    group: query.get('group'),
    hold: HOLDS.find((hold) => hold === query.get('is')) ?? null,
    sort: LIST_SORTS.find((sort) => sort === query.get('sort')) ?? usual,
  };
}

/** The parameters of `GET /v1/uptime`. */
export function toParameters({ text, states, group, client, hold, sort }: ListQuery) {
  const search = text.trim().slice(0, MAX_SEARCH_CHARS);
  return {
    sort,
    ...(search !== '' && { search }),
    ...(states.length > 0 && { shown: [...states] }),
    ...(group === '' ? { ungrouped: true } : group !== null && { group }),
    ...(client !== undefined && { client }),
    ...(hold !== null && { is: hold }),
  };
}

export const toCountMap = (counts: StateCounts): Map<ShownState, number> =>
  new Map(Object.entries(counts) as [ShownState, number][]);

export const sumCounts = (counts: StateCounts): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0);

/** A stretch of a list. */
export interface Slice {
  readonly offset: number;
  readonly limit: number;
}

const PAGE_ROWS = 100;
export const FIRST_PAGE: readonly Slice[] = [{ offset: 0, limit: PAGE_ROWS }];

/** The whole pages that hold the rows at these ascending offsets. Adjacent pages are joined. */
export function coverRows(offsets: readonly number[]): readonly Slice[] {
  const slices: Slice[] = [];
  for (const offset of new Set(offsets.map((one) => one - (one % PAGE_ROWS)))) {
    const last = slices.at(-1);
    if (last !== undefined && last.offset + last.limit === offset)
      slices.splice(-1, 1, { ...last, limit: last.limit + PAGE_ROWS });
    else slices.push({ offset, limit: PAGE_ROWS });
  }
  return slices.length === 0 ? FIRST_PAGE : slices;
}
