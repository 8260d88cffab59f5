/** Finds dependency cycles within the files. Only the server can find those through stored monitors. */
import { dependencyPath, monitorIdOf, type FiledMonitor } from '@trustmonitor/protocol';
import type { Placed } from './duplicates.ts';
import type { Fault } from './fault.ts';

export function cycles(monitors: readonly Placed<FiledMonitor>[]): Fault[] {
  const dependents = monitors.filter(({ item }) => item.dependsOn !== undefined);
  const all = new Map(dependents.map(({ item }) => [monitorIdOf(item), item]));
  return dependents.flatMap(({ source, path, item }) =>
    (item.dependsOn ?? []).flatMap((other, i) => {
      const id = monitorIdOf(item);
      const back = typeof other === 'string' ? dependencyPath(other, id, all) : null;
      if (back === null) return [];
      const what = `forms a cycle: ${[id, ...back].join(' -> ')}`;
      return [source.fault([...path, 'dependsOn', String(i)], what)];
    }),
  );
}
