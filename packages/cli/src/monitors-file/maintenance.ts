/** Windows of maintenance in a monitors file: at the top level, and inside the monitors. */
import {
  MaintenanceInput,
  maintenanceInputParser,
  slugOf,
  type FiledMonitor,
} from '@trustmonitor/protocol';
import type { SourceDocument } from './document.ts';
import type { Placed } from './duplicates.ts';
import type { Fault } from './fault.ts';
import { validateWindow } from './filed-monitor.ts';
import { checkValue, readList } from './sections.ts';

/** The windows of a file, including invalid ones. */
export function readMaintenance(source: SourceDocument, faults: Fault[]): MaintenanceInput[] {
  const items = readList(source, 'maintenance', faults);
  for (const i of items.keys()) {
    checkValue(source, ['maintenance', String(i)], MaintenanceInput, faults, (item) => {
      validateWindow(maintenanceInputParser.parse(item));
    });
  }
  return items as MaintenanceInput[];
}

/** The windows written inside monitors, each scoped to its monitor, with their positions. */
export function windowsOf(monitors: readonly Placed<FiledMonitor>[]): Placed<MaintenanceInput>[] {
  return monitors.flatMap(({ source, path, item }) =>
    (item.maintenance ?? []).map((window, i) => {
      const monitor = item.id ?? slugOf(item.name);
      const id = window.id ?? `${monitor.slice(0, 56)}-m${i + 1}`;
      const whole = { ...window, id, selector: { monitors: [monitor] } };
      return { source, path: [...path, 'maintenance', String(i)], item: whole };
    }),
  );
}
