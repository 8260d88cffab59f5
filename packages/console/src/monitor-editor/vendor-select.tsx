/** Picks a vendor's components, and the Vendor monitor whose status is shown beside a monitor. */
import { route } from '@trustmonitor/client';
import { COMPONENTS_FINDING, LIST_COMPONENTS } from '@trustmonitor/protocol';
import { useAll } from '../api/resource.ts';
import { asList, fieldText, unlessEmpty } from '../model/fields.ts';
import { Picker } from '../parts/picker.tsx';
import { SelectAt, type WrittenProps } from '../parts/written-fields.tsx';
import { useQuickCheck } from './quick-check.ts';

/** An agent reads the names from the page's feed. They can also be typed. */
export function VendorComponents({ written, onWrite, errorAt }: WrittenProps) {
  const checking = useQuickCheck({
    type: written['type'],
    url: written['url'],
    components: [LIST_COMPONENTS],
  });
  const lists = checking?.run.regions
    .flatMap(({ attempts }) => attempts)
    .flatMap(({ result }) => (result.v === 1 ? [] : (result.findings ?? [])))
    .find(({ code }) => code === COMPONENTS_FINDING)?.values;
  const names = Object.values(lists ?? {}).flat();
  const found =
    names.length > 0
      ? `Pick from ${names.length} on its page.`
      : 'Type them as its page names them.';
  return (
    <Picker
      label="Components"
      options={names.map((name) => [name, name])}
      value={asList(written['components']).map(fieldText)}
      onValue={(list) => onWrite({ components: unlessEmpty(list) })}
      placeholder="the whole page"
      hint={checking?.isRunning === true && names.length === 0 ? 'Reading its page…' : found}
      fault={errorAt('/components')}
    />
  );
}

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
