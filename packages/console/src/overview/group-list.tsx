/** The overview's list for one group, without its heading. */
import { useMemo } from 'react';
import { useListing } from '../api/listing.ts';
import { useOpenIncidents, useOpenSilences } from '../api/overview.ts';
import { reloadAll } from '../api/resource.ts';
import { readListQuery } from '../model/list-query.ts';
import type { Period } from '../model/period.ts';
import { useQuery } from '../navigation.tsx';
import { LoadState } from '../parts/basics.tsx';
import { MonitorList } from './list.tsx';

export function GroupList({ group, period }: { readonly group: string; readonly period: Period }) {
  const { sort } = readListQuery(useQuery(), 'state');
  const listing = useListing({ text: '', states: [], hold: null, group, sort }, period);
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
