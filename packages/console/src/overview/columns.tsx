/** The headers of the list's columns. Those of figures sort by them. */
import type { ListSort } from '@trustmonitor/protocol';
import { useNow } from '../model/now.ts';
import { describePeriod, type Period } from '../model/period.ts';
import { capitalised } from '../model/words.ts';
import { setQuery } from '../navigation.tsx';
import { Icon } from '../parts/icon.tsx';

export function Columns({ period, sort }: { readonly period: Period; readonly sort: ListSort }) {
  const nowMs = useNow(60_000);
  return (
    <>
      <span role="columnheader" className="history">
        {capitalised(describePeriod(period, nowMs))}
      </span>
      <SortHeader className="uptime" label="Uptime" sorts={['uptime', '-uptime']} sort={sort} />
      <SortHeader
        className="latency"
        label="Response time"
        sorts={['-latency', 'latency']}
        sort={sort}
      />
      <span role="columnheader" className="tools">
        <span className="spoken">Alerts</span>
      </span>
    </>
  );
}

interface HeaderProps {
  readonly className: string;
  readonly label: string;
  /** The worst first, then the best first. A third click returns to the usual order. */
  readonly sorts: readonly [ListSort, ListSort];
  readonly sort: ListSort;
}

function SortHeader({ className, label, sorts, sort }: HeaderProps) {
  const place = sorts.indexOf(sort);
  const direction = sort.startsWith('-') ? 'descending' : 'ascending';
  return (
    <span role="columnheader" className={className} aria-sort={place < 0 ? undefined : direction}>
      <button
        type="button"
        className="sort"
        title={`Sort by ${label.toLowerCase()}`}
        onClick={() => setQuery({ sort: sorts[place + 1] ?? null })}
      >
        <Icon name="chevron" />
        {label}
      </button>
    </span>
  );
}
