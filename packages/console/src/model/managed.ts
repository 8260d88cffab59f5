/** Which of the selected monitors a bulk edit changes. */
import { IMPORT_OWNER, type MonitorUptime } from '@trustmonitor/protocol';

export function splitManaged<T extends Pick<MonitorUptime, 'owner'>>(
  chosen: readonly T[],
  includesManaged: boolean,
) {
  const isManaged = ({ owner }: T): boolean => owner !== null && owner !== IMPORT_OWNER;
  const managed = chosen.filter(isManaged);
  const changed = includesManaged ? chosen : chosen.filter((one) => !isManaged(one));
  return {
    managed,
    owners: [...new Set(managed.flatMap(({ owner }) => owner ?? []))].toSorted(),
    changed,
    /** Otherwise the server refuses a monitor that a file has adopted meanwhile. */
    includeOwned: changed.some(({ owner }) => owner !== null),
  };
}
