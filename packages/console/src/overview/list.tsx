/** A virtualised list of monitors in collapsible groups. It loads the rows that are scrolled to. */
import type { IncidentResource, SilenceResource } from '@trustmonitor/protocol';
import { useWindowVirtualizer } from '@tanstack/react-virtual';
import { useEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react';
import { useGrid } from '../api/history.ts';
import type { Listed, Listing } from '../api/listing.ts';
import { coverRows } from '../model/list-query.ts';
import { foldedGroups, layOut, rememberFolded, type GroupItem, type Layout } from './list-items.ts';
import { toggled } from '../model/sets.ts';
import { plural } from '../model/words.ts';
import { ErrorMessage } from '../parts/basics.tsx';
import { useMay } from '../session.tsx';
import { BulkActions } from './bulk.tsx';
import { Columns } from './columns.tsx';
import { GroupRow, LoadingRow, MonitorRow } from './row.tsx';
import { SelectAll } from './select-all.tsx';
import { useSelection } from './selection.ts';

interface ListProps {
  readonly listing: Pick<Listing, 'period' | 'show'>;
  readonly listed: Listed;
  readonly incidents: ReadonlyMap<string, IncidentResource>;
  readonly silences: readonly SilenceResource[];
  readonly onChange: () => void;
}

/** On a phone a row has two lines. */
const PHONE = window.matchMedia('(max-width: 860px)');
const GROUP_PX = 30;
const ROW_PX = 34;
const PHONE_ROW_PX = 58;
/** Lines beyond the screen that are loaded too. */
const AHEAD_LINES = 25;
/** Avoids requests for pages that are scrolled past. */
const SETTLE_MS = 60;

export function MonitorList({ listing, listed, incidents, silences, onChange }: ListProps) {
  const { period, show } = listing;
  const { total, totals, query } = listed;
  const [folded, setFolded] = useState(foldedGroups);
  const layout = useMemo(() => layOut(total, totals.groups, folded), [total, totals, folded]);
  const selection = useSelection(listed, period, silences);
  const grid = useGrid(period);
  const { body, lines } = useLines(layout, show);
  const { pick, selectAll } = usePicking(selection, layout, total);
  const fold = (name: string): void => {
    const next = toggled(folded, name);
    rememberFolded(next);
    setFolded(next);
  };
  const showLine = ({ index, start }: { readonly index: number; readonly start: number }) => {
    const item = layout.itemAt(index);
    const at = { index: index + 2, top: start - lines.options.scrollMargin };
    if (item.is === 'group') {
      return (
        <GroupRow key={`g ${item.group ?? ''}`} item={item} at={at} onFold={() => fold(item.name)}>
          {selectAll(`Select all in ${item.name}`, item)}
        </GroupRow>
      );
    }
    const monitor = listed.rows.get(item.offset);
    if (monitor === undefined) return <LoadingRow key={index} at={at} />;
    const isPicked = selection.has(monitor.monitor);
    return (
      <MonitorRow
        key={`m ${monitor.monitor}`}
        at={at}
        grid={grid}
        silences={silences}
        onChange={onChange}
        monitor={monitor}
        incident={incidents.get(monitor.monitor) ?? null}
        isPicked={isPicked}
        onPick={pick && ((isRange) => pick(item.offset, !isPicked, isRange))}
      />
    );
  };
  const { chosen } = selection;
  const isIdle = chosen.length === 0;
  return (
    <>
      <ErrorMessage error={selection.error} />
      <div className="monitors" role="table" aria-label="Monitors" aria-rowcount={layout.count + 1}>
        <div role="rowgroup" className="head">
          {/* One row for both, so that the checkbox keeps the focus. */}
          <div role="row" className={isIdle ? 'columns-row' : 'bulk-row'}>
            <div role={isIdle ? 'columnheader' : 'cell'} className="who">
              {selectAll(`Select all ${plural(total, 'monitor')}`)}
              {isIdle ? (
                'Monitor'
              ) : (
                <BulkActions chosen={chosen} onChange={onChange} onClear={selection.clear} />
              )}
            </div>
            {isIdle && <Columns period={period} sort={query.sort} />}
          </div>
        </div>
        <div role="rowgroup" className="body" ref={body} style={{ height: lines.getTotalSize() }}>
          {lines.getVirtualItems().map(showLine)}
        </div>
      </div>
    </>
  );
}

/** The list's checkboxes. A user who may not change monitors gets none. */
function usePicking(selection: ReturnType<typeof useSelection>, layout: Layout, total: number) {
  const mayWrite = useMay('monitors:write');
  const lastPicked = useRef<number | null>(null);
  /** `isRange` extends the selection from the last row picked. */
  const pick = (at: number, isOn: boolean, isRange: boolean): void => {
    const from = isRange ? Math.min(lastPicked.current ?? at, total - 1) : at;
    lastPicked.current = at;
    const slice = { offset: Math.min(from, at), limit: Math.abs(from - at) + 1 };
    selection.setSlice(slice, isOn, ({ group }) => !layout.hides(group));
  };
  const selectAll = (label: string, header?: GroupItem) => {
    const { offset = 0, limit = total } = header ?? {};
    const isOwn = (one: { readonly group: string | null }) => !header || one.group === header.group;
    const own = selection.chosen.filter(isOwn);
    const onPick = (isOn: boolean): void =>
      isOn ? selection.setSlice({ offset, limit }, true, isOwn) : selection.set(own, false);
    return mayWrite && <SelectAll label={label} total={limit} count={own.length} onPick={onPick} />;
  };
  return { pick: mayWrite ? pick : null, selectAll };
}

/** Calls `show` with the rows on the screen. */
function useLines(layout: Layout, show: Listing['show']) {
  const body = useRef<HTMLDivElement>(null);
  const isPhone = useSyncExternalStore(watchPhone, () => PHONE.matches);
  const [scrollMargin, setMargin] = useState(0);
  // Open incidents above the list change its offset.
  useEffect(() => {
    const measure = (): void => {
      const top = body.current?.getBoundingClientRect().top ?? 0;
      setMargin(Math.round(top + window.scrollY));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(document.body);
    measure();
    return () => observer.disconnect();
  }, []);
  const rowPx = isPhone ? PHONE_ROW_PX : ROW_PX;
  const lines = useWindowVirtualizer({
    count: layout.count,
    estimateSize: (line) => (layout.isHeader(line) ? GROUP_PX : rowPx),
    overscan: 6,
    scrollMargin,
  });
  useEffect(() => lines.measure(), [lines, layout, rowPx]);
  const drawn = lines.getVirtualItems();
  const first = Math.max(0, (drawn[0]?.index ?? 0) - AHEAD_LINES);
  const end = Math.min(layout.count, (drawn.at(-1)?.index ?? 0) + AHEAD_LINES);
  useEffect(() => {
    const timer = window.setTimeout(() => {
      const items = Array.from({ length: end - first }, (_, i) => layout.itemAt(first + i));
      show(coverRows(items.flatMap((item) => (item.is === 'monitor' ? item.offset : []))));
    }, SETTLE_MS);
    return () => window.clearTimeout(timer);
  }, [layout, first, end, show]);
  return { body, lines };
}

function watchPhone(onChange: () => void): () => void {
  PHONE.addEventListener('change', onChange);
  return () => PHONE.removeEventListener('change', onChange);
}
