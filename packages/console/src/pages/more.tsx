/** A paginated list that loads more on request. */
import { useEffect, useState } from 'react';
import { get, type Page } from '../api/client.ts';
import { useRead, type Refresh, type Resource } from '../api/resource.ts';
import { readUpTo } from '../model/paged.ts';

interface List<T> extends Resource<readonly T[]> {
  readonly hasMore: boolean;
  readonly isReadingMore: boolean;
  readonly more: () => void;
}

export function useList<T>(
  path: string,
  filter: Readonly<Record<string, string>>,
  atOnce: number,
  refresh: Refresh,
): List<T> {
  const [most, setMost] = useState(atOnce);
  // The key stays what it is, so that what is shown does not vanish while more is read.
  const { data, error, reload } = useRead(
    `${path} ${new URLSearchParams(filter).toString()}`,
    (signal) => readUpTo((page) => get<Page<T>>(page, signal), path, filter, most),
    refresh,
  );
  // Once it is drawn: before that it would be read as far as before.
  useEffect(() => {
    if (most > atOnce) reload();
  }, [most, atOnce, reload]);
  const hasMore = data?.hasMore ?? false;
  return {
    data: data?.rows ?? null,
    hasMore,
    isReadingMore: hasMore && error === null && (data?.rows.length ?? 0) < most,
    more: () => setMost((before) => before + atOnce),
    error,
    reload,
  };
}

interface MoreProps {
  readonly list: List<unknown>;
  /** The name of the list's items. */
  readonly what: string;
}

export function More({ list: { data, hasMore, isReadingMore, more }, what }: MoreProps) {
  if (!hasMore) return null;
  return (
    <p className="actions">
      <button type="button" onClick={more} disabled={isReadingMore} aria-label={`More ${what}`}>
        {isReadingMore ? 'Reading …' : 'More'}
      </button>
      <span className="muted">the newest {data?.length ?? 0} are shown</span>
    </p>
  );
}
