/** Separates a monitor from the maintenance windows written inside it. */
import {
  isTrustMonitorError,
  maintenanceInputParser,
  monitorIdOf,
  nestedWindowId,
  TrustMonitorError,
  type FieldError,
  type FiledMonitor,
  type MaintenanceInput,
  type MonitorInput,
  type MonitorMaintenanceInput,
} from '@trustmonitor/protocol';
import type { Placed } from './duplicates.ts';
import type { Checks } from './host.ts';

/** Strips the file-only fields. Invalid input is left to the parser. */
export function monitorOf(written: FiledMonitor): MonitorInput {
  if (typeof written !== 'object' || (written as unknown) === null) return written;
  const monitor = { ...written };
  delete monitor.maintenance;
  return monitor;
}

/** Throws `input.invalid` with the fields of all windows, below `/maintenance`. */
export function checkWindowsOf({ maintenance = [] }: FiledMonitor, checks: Checks): void {
  if (!Array.isArray(maintenance)) {
    const message = 'must be a list, each item after a dash';
    throw new TrustMonitorError('input.invalid', message, { where: '/maintenance' });
  }
  const fields = maintenance.flatMap((window, i) =>
    faultsOfWindow(window, checks).map((field) => ({
      ...field,
      pointer: `/maintenance/${i}${field.pointer}`,
    })),
  );
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', first.detail, { where: first.pointer, fields });
}

function faultsOfWindow(window: MonitorMaintenanceInput, checks: Checks): readonly FieldError[] {
  try {
    checks.window(
      maintenanceInputParser.parse({ id: 'x', ...window, selector: { monitors: ['x'] } }),
    );
    return [];
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const { fields, where = '', message } = error;
    return fields.length > 0 ? fields : [{ pointer: where, detail: message }];
  }
}

/** The windows written inside monitors, each scoped to its monitor, with their positions. */
export function windowsOf(monitors: readonly Placed<FiledMonitor>[]): Placed<MaintenanceInput>[] {
  return monitors.flatMap(({ source, path, item }) =>
    (item.maintenance ?? []).map((window, i) => {
      const monitor = monitorIdOf(item);
      const id = window.id ?? nestedWindowId(monitor, i + 1);
      const whole = { ...window, id, selector: { monitors: [monitor] } };
      return { source, path: [...path, 'maintenance', String(i)], item: whole };
    }),
  );
}
