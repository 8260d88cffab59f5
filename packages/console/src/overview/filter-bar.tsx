/** The overview's search, filters and period, all kept in the URL. */
import { HOLDS, SHOWN_STATES, type ListTotals, type ShownState } from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { MAX_SEARCH_CHARS, type ListQuery } from '../model/list-query.ts';
import type { Period } from '../model/period.ts';
import { setQuery } from '../navigation.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { PeriodControl } from '../period/period-control.tsx';

interface FilterBarProps {
  readonly query: ListQuery;
  readonly all: ListTotals['all'];
  readonly period: Period;
  readonly deleted: { readonly count: number; readonly isShown: boolean };
  /** Other views of the same monitors. */
  readonly children: ReactNode;
}

export function FilterBar({ query, all, period, deleted, children }: FilterBarProps) {
  const { text, states, group, hold } = query;
  const toggle = (state: ShownState): void => {
    const chosen = states.includes(state) ? states.filter((s) => s !== state) : [...states, state];
    setQuery({ state: chosen.join(','), ...(deleted.isShown && { is: null }) });
  };
  return (
    <div className="filters" role="search">
      <label className="search">
        <Icon name="search" />
        <span className="spoken">Search monitors</span>
        <input
          type="search"
          placeholder="Search"
          title="Name, group or label=value"
          maxLength={MAX_SEARCH_CHARS}
          value={text}
          onChange={(event) => setQuery({ q: event.target.value })}
        />
      </label>
      <div className="chips" role="group" aria-label="States">
        {SHOWN_STATES.filter((state) => state in all.states || states.includes(state)).map(
          (state) => (
            <button
              key={state}
              type="button"
              className="chip"
              aria-pressed={states.includes(state)}
              onClick={() => toggle(state)}
            >
              <Mark tone={state} label="" size={13} /> {state} <b>{all.states[state] ?? 0}</b>
            </button>
          ),
        )}
        {HOLDS.filter((one) => all[one] > 0 || one === hold).map((one) => (
          <button
            key={one}
            type="button"
            className="chip"
            aria-pressed={one === hold}
            onClick={() => setQuery({ is: one === hold ? null : one })}
          >
            <Icon name={one === 'flapping' ? 'flapping' : 'bellOff'} /> {one} <b>{all[one]}</b>
          </button>
        ))}
        {(deleted.count > 0 || deleted.isShown) && (
          <button
            type="button"
            className="chip"
            aria-pressed={deleted.isShown}
            onClick={() =>
              setQuery({ is: deleted.isShown ? null : 'deleted', state: null, group: null })
            }
          >
            <Icon name="bin" /> deleted <b>{deleted.count}</b>
          </button>
        )}
      </div>
      {group !== null && (
        <button type="button" className="chip" onClick={() => setQuery({ group: null })}>
          Group: {group === '' ? 'none' : group} ×
        </button>
      )}
      <div className="views">{children}</div>
      <PeriodControl period={period} />
    </div>
  );
}
