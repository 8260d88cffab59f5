// Divides work for esbuild by libraries, so that no call has to hold all of them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../steps.mjs';

const packageName = (specifier: string): string =>
  /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier;

/**
 * Returns `items` in groups that can be bundled apart. A library that an item imports is in one group, with all that
 * depend on it, so our code never sees two copies of a class. Only what libraries use among themselves may be repeated.
 */
export function groupByLibraries<T>(
  items: readonly T[],
  listSpecifiers: (item: T) => string[],
): T[][] {
  const listNames = (item: T) => listSpecifiers(item).map(packageName);
  const imported = new Set(items.flatMap(listNames));
  const dependencies = readDependencies();
  let groups: { names: Set<string>; items: T[] }[] = [];
  for (const item of items) {
    const reached = new Set(listNames(item));
    for (const name of reached)
      for (const other of dependencies.get(name) ?? []) reached.add(other);
    const names = [...reached].filter((name) => imported.has(name));
    const joined = groups.filter((group) => names.some((name) => group.names.has(name)));
    groups = groups.filter((group) => !joined.includes(group));
    groups.push({
      names: new Set([...names, ...joined.flatMap((group) => [...group.names])]),
      items: [...joined.flatMap((group) => group.items), item],
    });
  }
  return groups.map((group) => group.items);
}

/** By name, for all installed versions together. */
function readDependencies(): Map<string, string[]> {
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dependencies?: object; peerDependencies?: object }>;
  };
  const byName = new Map<string, string[]>();
  for (const [path, { dependencies, peerDependencies }] of Object.entries(packages)) {
    const name = path.replace(/.*node_modules\//, '');
    const own = Object.keys({ ...dependencies, ...peerDependencies });
    byName.set(name, [
      ...(byName.get(name) ?? []),
      ...own.filter((one) => !one.startsWith('@types/')),
    ]);
  }
  return byName;
}
