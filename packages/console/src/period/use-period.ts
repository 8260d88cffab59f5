/** The page's period, which is kept in its address. */
import { useMemo } from 'react';
import { readPeriod, writePeriod, type Period, type Preset } from '../model/period.ts';
import { setQuery, useQuery } from '../navigation.tsx';

/** `usual` applies unless the address names a period. For a list, null means all time. */
export function usePeriod<Usual extends Preset | null>(usual: Usual): Period | Usual {
  const query = useQuery();
  const [range, from, to] = ['range', 'from', 'to'].map((name) => query.get(name) ?? '');
  return useMemo(
    () =>
      readPeriod(new URLSearchParams({ range: range ?? '', from: from ?? '', to: to ?? '' })) ??
      usual,
    [range, from, to, usual],
  );
}

/** The browser's back button returns to the period before. */
export function setPeriod(period: Period | null): void {
  setQuery(writePeriod(period), { isStep: true });
}
