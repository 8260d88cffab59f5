/** Picks the monitors whose outages hold this one's notifications. */
import { asList, unlessEmpty } from '../model/fields.ts';
import { MonitorPicker } from '../parts/monitor-picker.tsx';
import type { WrittenProps } from '../parts/written-fields.tsx';

/** A selector is written in YAML. Here it is shown, kept, and can be removed. */
export function DependsOn({ written, onWrite, errorAt }: WrittenProps) {
  const all = asList(written['dependsOn']);
  const byValue = new Map(
    all.map((one) => [typeof one === 'string' ? one : JSON.stringify(one), one]),
  );
  return (
    <MonitorPicker
      label="Depends on"
      placeholder="no other monitor"
      hint="While one of them is down, only that one notifies."
      isOffered={({ monitor }) => monitor !== written['id']}
      value={[...byValue.keys()]}
      onValue={(values) =>
        onWrite({ dependsOn: unlessEmpty(values.map((one) => byValue.get(one) ?? one)) })
      }
      fault={errorAt('/dependsOn')}
    />
  );
}
