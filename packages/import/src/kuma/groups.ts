/** Uptime Kuma's monitor hierarchy. A group is a monitor with children. */
import { isTrue, numberOf, textOf, type Fields } from '../values.ts';

export const nameOf = (monitor: Fields): string =>
  textOf(monitor['name']) ?? `monitor ${textOf(monitor['id']) ?? ''}`;

export const placeOf = (monitor: Fields): string =>
  `monitor ${textOf(monitor['id']) ?? '?'} "${nameOf(monitor)}"`;

export class MonitorTree {
  readonly #byId: ReadonlyMap<number | null, Fields>;

  constructor(monitors: readonly Fields[]) {
    this.#byId = new Map(monitors.map((monitor) => [numberOf(monitor['id']), monitor]));
  }

  /** The names of its ancestors, outermost first; null if it has none. */
  pathOf(monitor: Fields): string | null {
    const names = this.groupsAbove(monitor).map((group) => textOf(group['name']) ?? '');
    return names.length === 0 ? null : names.reverse().join(' / ').slice(0, 200);
  }

  /** Pausing a group pauses its members. */
  isActive(monitor: Fields): boolean {
    return [monitor, ...this.groupsAbove(monitor)].every((one) => isTrue(one['active'] ?? true));
  }

  /** The monitor itself, or all monitors in a group. */
  within(id: number): Fields[] {
    const monitor = this.#byId.get(id);
    if (monitor === undefined) return [];
    if (monitor['type'] !== 'group') return [monitor];
    return [...this.#byId.values()].filter(
      (one) => one['type'] !== 'group' && this.groupsAbove(one).includes(monitor),
    );
  }

  /** Its ancestors, innermost first. */
  groupsAbove(monitor: Fields): Fields[] {
    const around = new Set<Fields>();
    const self = this.#byId.get(numberOf(monitor['id']));
    let parent = this.#byId.get(numberOf(monitor['parent']));
    while (parent !== undefined && parent !== self && !around.has(parent)) {
      around.add(parent);
      parent = this.#byId.get(numberOf(parent['parent']));
    }
    return [...around];
  }
}
