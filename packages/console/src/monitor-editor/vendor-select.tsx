/** Picks a vendor's components, and the Vendor monitor whose status is shown beside a monitor. */
import { route } from '@trustmonitor/client';
import { COMPONENTS_FINDING, LIST_COMPONENTS, REGIONS_FINDING } from '@trustmonitor/protocol';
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
  const findings = checking?.run.regions
    .flatMap(({ attempts }) => attempts)
    .flatMap(({ result }) => (result.v === 1 ? [] : (result.findings ?? [])));
  const find = (finding: string) => findings?.find(({ code }) => code === finding);
  const pick = (field: string, finding: string) => {
    const names = Object.values(find(finding)?.values ?? {}).flat();
    const unlisted = checking?.isRunning
      ? 'Reading its page…'
      : 'Type them as its page names them.';
    return {
      options: names.map((name) => [name, name] as const),
      value: asList(written[field]).map(fieldText),
      onValue: (list: string[]) => onWrite({ [field]: unlessEmpty(list) }),
      hint: names.length > 0 ? `Pick from ${names.length} on its page.` : unlisted,
      fault: errorAt(`/${field}`),
    };
  };
  const regions = pick('vendorRegions', REGIONS_FINDING);
  return (
    <>
      <Picker
        label="Components"
        placeholder="the whole page"
        {...pick('components', COMPONENTS_FINDING)}
      />
      {(find(REGIONS_FINDING) !== undefined || regions.value.length > 0) && (
        <Picker label="Vendor's regions" placeholder="all regions" {...regions} />
      )}
    </>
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
