// Gives each of our modules a chunk of its own. They import each other as external files, and esbuild splits only the
// libraries: splitting modules that reach each other takes time with the square of their number.
import { readModule, resolveModule } from './modules.ts';

// As `readModule` gives them.
const NAMED_IMPORT = /^import \{([^}]*)\} from ['"](.+)['"];/gm;
const NAMESPACE_IMPORT = /^import \* as (\w+) from ['"](.+)['"];/gm;
const DECLARED = /^export (?:const|let|class|(?:async )?function\*?) ([\w$]+)/gm;
const LISTED = /^export (?:const )?\{([^}]*)\}(?: from ['"](.+)['"])?/gm;
const ALL_OF = /^export \* from ['"](.+)['"];/gm;
const SPECIFIER =
  /(?<=^(?:import|export) (?:(?:.*|\{[^}]*\}) from )?|\bimport\()['"]([^'"]+)['"]/gm;

/** What each module imports. A library has its specifier as its path. */
export type Imports = ReadonlyMap<string, readonly { original: string; path: string }[]>;

export interface EntryPoint {
  readonly in: string;
  readonly out: string;
}

export interface SeparateModules {
  readonly entryPoints: readonly EntryPoint[];
  /** For esbuild's option of that name. */
  readonly external: readonly string[];
  /** The source to build for a module. */
  readonly read: typeof readModule;
}

/** Undefined for a library. */
type Resolve = (from: string, specifier: string) => string | undefined;
/** The module that declares an export, and its name there. */
type Origin = readonly [path: string, name: string];

/** The imports of our modules that `entries` reach. esbuild would take 250 MB to find the same. */
export function scanImports(entries: readonly string[]): Imports {
  const reached = new Set(entries);
  const imports = new Map<string, { original: string; path: string }[]>();
  for (const from of reached) {
    const own = [...readModule(from).matchAll(SPECIFIER)].map(([, original = '']) => {
      const isOurs = /^(?:\.|@trustmonitor\/)/.test(original);
      const path = isOurs ? resolveModule(original, from) : original;
      if (isOurs) reached.add(path);
      return { original, path };
    });
    imports.set(from, own);
  }
  return imports;
}

/** Returns what the first of `modules` reaches. Number N of them becomes `mN.js`. */
export function separateModules(modules: readonly string[], imports: Imports): SeparateModules {
  const numbers = new Map(modules.map((path, i) => [path, i]));
  const resolve: Resolve = (from, specifier) =>
    imports.get(from)?.find(({ original, path }) => original === specifier && numbers.has(path))
      ?.path;
  const { listExports, findOrigin } = traceExports(resolve);
  const [reached, sources] = [new Set(modules.slice(0, 1)), new Map<string, string>()];
  const refer = (path: string): string => {
    reached.add(path);
    return `'./m${numbers.get(path)}.js'`;
  };
  for (const path of reached) {
    // Past every index, which would reach its whole package.
    const importDirectly = (statement: string, list: string, specifier: string): string => {
      const from = resolve(path, specifier);
      if (from === undefined) return statement;
      const each = parseNames(list).map(
        ([name, local]) => [...findOrigin(from, name), local] as const,
      );
      return each
        .map(([origin, name, local]) => `import { ${name} as ${local} } from ${refer(origin)};`)
        .join('\n');
    };
    const rename = (quoted: string, specifier: string): string => {
      const from = resolve(path, specifier);
      return from === undefined ? quoted : refer(from);
    };
    const listNames = (specifier: string): string[] | undefined => {
      const from = resolve(path, specifier);
      return from === undefined ? undefined : [...listExports(from).keys()].toSorted();
    };
    const source = expandStars(readModule(path), listNames)
      .replaceAll(NAMED_IMPORT, importDirectly)
      .replaceAll(SPECIFIER, rename);
    sources.set(path, source);
  }
  const entryPoints = [...reached].map((path) => ({ in: path, out: `m${numbers.get(path)}` }));
  return {
    entryPoints,
    external: entryPoints.map(({ out }) => `./${out}.js`),
    read: (path) => sources.get(path) ?? readModule(path),
  };
}

/** The exports of a chunk that has not run yet cannot be listed. `listNames` gives undefined for a library. */
function expandStars(
  source: string,
  listNames: (specifier: string) => string[] | undefined,
): string {
  const exported = new Set(
    [...source.matchAll(LISTED)].flatMap(([, list = '']) =>
      parseNames(list).map(([, alias]) => alias),
    ),
  );
  const exportEach = (statement: string, specifier: string): string => {
    const names = listNames(specifier)?.filter((name) => !exported.has(name));
    if (names === undefined) return statement;
    for (const name of names) exported.add(name);
    return `export {${names.join()}} from '${specifier}';`;
  };
  const importEach = (statement: string, namespace: string, specifier: string): string => {
    const names = listNames(specifier);
    if (names === undefined) return statement;
    const list = names.map((name) => `${name} as ${namespace}$${name}`).join();
    const getters = names.map((name) => `get ${name}() { return ${namespace}$${name}; }`).join();
    return `import {${list}} from '${specifier}';\nconst ${namespace} = {${getters}};`;
  };
  return source.replaceAll(ALL_OF, exportEach).replaceAll(NAMESPACE_IMPORT, importEach);
}

function traceExports(resolve: Resolve) {
  const known = new Map<string, Map<string, Origin>>();
  function readExports(path: string): Map<string, Origin> {
    const source = readModule(path);
    const origins = new Map<string, Origin>(
      [...source.matchAll(ALL_OF)].flatMap(([, specifier = '']) => {
        const from = resolve(path, specifier);
        if (from === undefined)
          throw new Error(`${path} exports all of ${specifier}: name each export`);
        return [...listExports(from)];
      }),
    );
    for (const [, name = ''] of source.matchAll(DECLARED)) origins.set(name, [path, name]);
    for (const [, list = '', specifier] of source.matchAll(LISTED)) {
      const from = specifier === undefined ? undefined : resolve(path, specifier);
      for (const [name, alias] of parseNames(list))
        origins.set(alias, from === undefined ? [path, alias] : findOrigin(from, name));
    }
    return origins;
  }
  const listExports = (path: string) => known.getOrInsertComputed(path, readExports);
  function findOrigin(path: string, name: string): Origin {
    const origin = listExports(path).get(name);
    if (origin === undefined)
      throw new Error(`cannot find the export ${name} of ${path}: declare it on a line of its own`);
    return origin;
  }
  return { listExports, findOrigin };
}

/** `a, b as c` gives `[a, a]` and `[b, c]`. */
const parseNames = (list: string): [name: string, alias: string][] =>
  [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, name = '', alias = name]) => [
    name,
    alias,
  ]);
