/** The id and the name of a monitor that is not validated yet. */
import { monitorIdOf, monitorNameOf, type MonitorInput } from '@trustmonitor/protocol';

/** Null if the monitor is too faulty to have a name. */
export function findNames(written: unknown): { id: string; name: string } | null {
  try {
    const monitor = written as MonitorInput;
    return { id: monitorIdOf(monitor), name: monitorNameOf(monitor) };
  } catch {
    return null;
  }
}
