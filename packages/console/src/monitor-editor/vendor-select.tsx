/** Picks the Vendor monitor whose status is shown beside a monitor. */
import { route } from '@trustmonitor/client';
import { useAll } from '../api/resource.ts';
import { SelectAt, type WrittenProps } from '../parts/written-fields.tsx';

export function VendorSelect(of: WrittenProps) {
  const { data } = useAll(route('/v1/monitors', { type: 'vendor', sort: 'name' }), 1_000);
  const vendors = (data ?? [])
    .filter(({ id }) => id !== of.written['id'])
    .map(({ id, name }) => [id, name] as const);
  const none = data?.length === 0 ? 'None: add a monitor of type Vendor first' : 'None';
  return (
    <SelectAt of={of} at="/vendor" label="Vendor's status" options={[['', none], ...vendors]} />
  );
}
