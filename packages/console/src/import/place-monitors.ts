/** Which imported monitors exist on the server, and the id that each has or gets there. */
import { addressOf } from '@trustmonitor/import';
import {
  checkKindOf,
  newIdOf,
  slugOf,
  type FiledMonitor,
  type MonitorResource,
} from '@trustmonitor/protocol';

export type StoredTarget = MonitorResource['spec'];

/**
 * By the id in the files. Ids come from names, and two sites can both be "Homepage", so a monitor exists only if its
 * target is the same too.
 */
export function placeMonitors(
  imported: readonly FiledMonitor[],
  stored: ReadonlyMap<string, StoredTarget>,
): Map<string, string> {
  const places = new Map<string, string>();
  const unclaimed = new Map(stored);
  const claim = (one: FiledMonitor, ids: readonly string[]): void => {
    const found = ids.find((id) => hasTarget(unclaimed.get(id), one));
    if (found === undefined || places.has(one.id ?? '')) return;
    places.set(one.id ?? '', found);
    unclaimed.delete(found);
  };
  for (const one of imported) {
    const { id = '', name = id } = one;
    // An earlier release's import split the name at its accents.
    claim(one, id === newIdOf(name) ? [slugOf(name), id] : [id]);
  }
  const byName = Map.groupBy(unclaimed.keys(), (id) => stored.get(id)?.name);
  for (const one of imported) claim(one, byName.get(one.name) ?? []);
  const taken = new Set([...stored.keys(), ...imported.map(({ id = '' }) => id)]);
  for (const { id = '' } of imported) {
    if (!places.has(id)) places.set(id, stored.has(id) ? freeId(id, taken) : id);
  }
  return places;
}

/** A heartbeat or a composite has no address, so its name and type decide. */
const hasTarget = (stored: StoredTarget | undefined, one: FiledMonitor): boolean =>
  stored !== undefined &&
  checkKindOf(stored).type === checkKindOf(one).type &&
  addressOf(stored) === addressOf(one) &&
  (stored.port ?? one.port) === (one.port ?? stored.port);

/** Numbers the id if it is taken, and takes it. */
export function freeId(wanted: string, taken: Set<string>): string {
  let id = wanted;
  for (let i = 2; taken.has(id); i++) id = `${wanted.slice(0, 56)}-${i}`;
  taken.add(id);
  return id;
}
