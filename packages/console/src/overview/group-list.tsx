/** The overview's list for one group or client, without its heading. */
import { useMemo } from 'react';
import { useListing } from '../api/listing.ts';
import { useOpenIncidents, useOpenSilences } from '../api/overview.ts';
import { reloadAll } from '../api/resource.ts';
import { readListQuery, type ListQuery } from '../model/list-query.ts';
import type { Period } from '../model/period.ts';
import { useQuery } from '../navigation.tsx';
import { LoadState } from '../parts/basics.tsx';
import { MonitorList } from './list.tsx';

interface Props {
  readonly of: Partial<Pick<ListQuery, 'group' | 'client'>>;
  readonly period: Period;
}

export function GroupList({ of, period }: Props) {
  const { sort } = readListQuery(useQuery(), 'state');
  const listing = useListing(
    { text: '', states: [], hold: null, group: null, sort, ...of },
    period,
  );
  const open = useOpenIncidents().data;
  const incidents = useMemo(() => new Map(open?.map((one) => [one.monitor, one])), [open]);
  const silences = useOpenSilences().data ?? [];
  if (listing.data === null) return <LoadState of={listing} />;
  if (listing.data.total === 0) return null;
  return (
    <MonitorList
      listing={listing}
      listed={listing.data}
      incidents={incidents}
      silences={silences}
      onChange={reloadAll}
    />
  );
}
