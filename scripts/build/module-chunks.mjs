// Gives each of our modules a chunk of its own. They import each other as external files, and esbuild splits only the
// libraries: splitting modules that reach each other takes time with the square of their number.
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../steps.mjs';

// As transpile.mjs writes them.
const NAMED_IMPORT = /^import \{([^}]*)\} from ['"](.+)['"];/gm;
const NAMESPACE_IMPORT = /^import \* as (\w+) from ['"](.+)['"];/gm;
const DECLARED = /^export (?:const|let|class|(?:async )?function\*?) ([\w$]+)/gm;
const LISTED = /^export (?:const )?\{([^}]*)\}(?: from ['"](.+)['"])?/gm;
const ALL_OF = /^export \* from ['"](.+)['"];/gm;
const SPECIFIER =
  /(?<=^(?:import|export) (?:(?:.*|\{[^}]*\}) from )?|\bimport\()['"]([^'"]+)['"]/gm;

/**
 * What each of our modules that `entries` reach imports. A library has its specifier as its path. esbuild would take
 * 250 MB to find the same.
 * @param {readonly string[]} entries relative to the repository's root, like all paths here
 * @returns {Record<string, { imports: { original: string, path: string }[] }>}
 */
export function scanImports(entries) {
  const [reached, inputs] = [new Set(entries), {}];
  for (const from of reached) {
    const imports = [...readSource(from).matchAll(SPECIFIER)].map(([, original]) => {
      const isOurs = /^(?:\.|@trustmonitor\/)/.test(original);
      const path = isOurs ? locate(original, from) : original;
      if (isOurs) reached.add(path);
      return { original, path };
    });
    inputs[from] = { imports };
  }
  return inputs;
}

function locate(specifier, from) {
  const file = specifier.startsWith('.')
    ? join(ROOT, from, '..', specifier)
    : fileURLToPath(import.meta.resolve(specifier));
  return relative(ROOT, file).replaceAll(sep, '/');
}

/**
 * Returns the entry points that the first of `modules` reaches, the names for esbuild's `external`, and a function that
 * gives the source to build for an absolute path.
 * @param {readonly string[]} modules of which number N becomes `mN.js`
 * @param {ReturnType<typeof scanImports>} inputs
 */
export function separateModules(modules, inputs) {
  const numbers = new Map(modules.map((path, i) => [path, i]));
  const resolve = (from, specifier) =>
    inputs[from].imports.find(({ original, path }) => original === specifier && numbers.has(path))
      ?.path;
  const { listExports, findOrigin } = traceExports(resolve);
  const [reached, sources] = [new Set([modules[0]]), new Map()];
  const refer = (path) => {
    reached.add(path);
    return `'./m${numbers.get(path)}.js'`;
  };
  for (const path of reached) {
    // Past every index, which would reach its whole package.
    const importDirectly = (statement, list, specifier) => {
      const from = resolve(path, specifier);
      if (from === undefined) return statement;
      const each = parseNames(list).map(([name, local]) => [...findOrigin(from, name), local]);
      return each
        .map(([origin, name, local]) => `import { ${name} as ${local} } from ${refer(origin)};`)
        .join('\n');
    };
    const rename = (quoted, specifier) => {
      const from = resolve(path, specifier);
      return from === undefined ? quoted : refer(from);
    };
    const listNames = (specifier) => {
      const from = resolve(path, specifier);
      return from && [...listExports(from).keys()].toSorted((a, b) => (a < b ? -1 : 1));
    };
    const source = expandStars(readSource(path), listNames)
      .replaceAll(NAMED_IMPORT, importDirectly)
      .replaceAll(SPECIFIER, rename);
    sources.set(join(ROOT, path), source);
  }
  const entryPoints = [...reached].map((path) => ({ in: path, out: `m${numbers.get(path)}` }));
  return {
    entryPoints,
    external: entryPoints.map(({ out }) => `./${out}.js`),
    read: (file) => sources.get(file),
  };
}

/** The exports of a chunk that has not run yet cannot be listed. `listNames` gives undefined for a library. */
function expandStars(source, listNames) {
  const exported = new Set(
    [...source.matchAll(LISTED)].flatMap(([, list]) => parseNames(list).map(([, alias]) => alias)),
  );
  const exportEach = (_statement, specifier) => {
    const names = listNames(specifier).filter((name) => !exported.has(name));
    for (const name of names) exported.add(name);
    return `export {${names.join()}} from '${specifier}';`;
  };
  const importEach = (statement, namespace, specifier) => {
    const names = listNames(specifier);
    if (names === undefined) return statement;
    const list = names.map((name) => `${name} as ${namespace}$${name}`).join();
    const getters = names.map((name) => `get ${name}() { return ${namespace}$${name}; }`).join();
    return `import {${list}} from '${specifier}';\nconst ${namespace} = {${getters}};`;
  };
  return source.replaceAll(ALL_OF, exportEach).replaceAll(NAMESPACE_IMPORT, importEach);
}

/** An export's origin is the module that declares it, and its name there. */
function traceExports(resolve) {
  const known = new Map();
  function listExports(path) {
    if (known.has(path)) return known.get(path);
    const source = readSource(path);
    const origins = new Map(
      [...source.matchAll(ALL_OF)].flatMap(([, from]) => [...listExports(resolve(path, from))]),
    );
    for (const [, name] of source.matchAll(DECLARED)) origins.set(name, [path, name]);
    for (const [, list, specifier] of source.matchAll(LISTED)) {
      const from = specifier && resolve(path, specifier);
      for (const [name, alias] of parseNames(list))
        origins.set(alias, from ? findOrigin(from, name) : [path, alias]);
    }
    known.set(path, origins);
    return origins;
  }
  function findOrigin(path, name) {
    const origin = listExports(path).get(name);
    if (origin === undefined)
      throw new Error(`cannot find the export ${name} of ${path}: declare it on a line of its own`);
    return origin;
  }
  return { listExports, findOrigin };
}

const readSource = (path) => readFileSync(join(ROOT, path), 'utf8');

/** `a, b as c` gives `[a, a]` and `[b, c]`. */
const parseNames = (list) =>
  [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, name, alias = name]) => [name, alias]);
