// Bundles the libraries of an ES module bundle apart, because esbuild cannot hold them beside our own code on
// a small machine. Our code is built first, and each import of a library that is left in it then gets a file.
import { hash } from 'node:crypto';
import { dirname, join, relative, sep } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { buildWithinBudget } from './bundling.ts';
import { groupByLibraries } from './library-groups.ts';
import { ROOT } from '../steps.mjs';

/** Of TypeBox, esbuild drops the unused parts only if it sees their uses. */
const LIBRARY = /^(?!node:|@trustmonitor\/|typebox\b)[@a-z]/;
/** As esbuild writes them without whitespace. */
const STATIC_IMPORT =
  /\bimport ?((?:[\w$]+,?)?(?:\{[^{}]*\}|\* ?as [\w$]+)?) ?from"library:(\d+)"/g;
const DYNAMIC_IMPORT = /\bimport\("library:(\d+)"\)/g;

interface Library {
  readonly specifier: string;
  readonly resolveDir: string;
}
/** A module that imports a library. */
type Entry = Library & { readonly contents: string };
type Options = BuildOptions & { outdir: string; plugins: Plugin[]; external: string[] };
/** Takes a function that writes a module which imports the library, and returns the specifier of that module. */
type Refer = (number: string, writeSource: (library: string) => string) => string;

/** Like esbuild's `build` with `write: false`, but resolves to `[path, text]` pairs and the names of the input files. */
export async function buildWithLibrariesApart(options: Options, librariesFolder: string) {
  const libraries: Library[] = [];
  const ours = await buildWithinBudget({
    ...options,
    plugins: [leaveOut(libraries, options.external), ...options.plugins],
  });
  const entries = new Map<string, Entry>();
  const files = ours.outputFiles.map(({ path, text }) => {
    const refer: Refer = (number, writeSource) => {
      const library = libraries[Number(number)];
      if (library === undefined) throw new Error(`${path} imports the unknown library ${number}`);
      const { specifier, resolveDir } = library;
      const contents = writeSource(JSON.stringify(specifier));
      const digest = hash('sha256', relative(ROOT, resolveDir) + contents);
      const name = `${specifier.replaceAll(/\W+/g, '-')}-${digest.slice(0, 8)}`;
      entries.set(name, { specifier, contents, resolveDir });
      const file = join(options.outdir, librariesFolder, `${name}.js`);
      return JSON.stringify(`./${relative(dirname(path), file).replaceAll(sep, '/')}`);
    };
    return [path, redirectImports(path, text, refer)] as const;
  });
  const inputs = Object.keys(ours.metafile.inputs);
  for (const group of groupByLibraries([...entries], ([, { specifier }]) => [specifier])) {
    const { outputFiles, metafile } = await buildWithinBudget({
      ...options,
      entryPoints: group.map(([name]) => ({
        in: `entry:${name}`,
        out: `${librariesFolder}/${name}`,
      })),
      plugins: [provide(entries)],
    });
    files.push(...outputFiles.map(({ path, text }) => [path, text] as const));
    inputs.push(...Object.keys(metafile.inputs).filter((path) => !path.startsWith('entry:')));
  }
  return { files, inputs };
}

/** Adds each library to `libraries`, once for each package of ours, which may have a version of its own. */
function leaveOut(libraries: Library[], external: readonly string[]): Plugin {
  const setup: Plugin['setup'] = (build) => {
    build.onResolve({ filter: /^[@a-z]/ }, ({ path: specifier, kind, importer }) => {
      const resolveDir = /^.*[\\/]packages[\\/][^\\/]+(?=[\\/]src[\\/])/.exec(importer)?.[0];
      const isOurs =
        resolveDir !== undefined &&
        kind !== 'entry-point' &&
        !/node_modules/.test(relative(ROOT, importer));
      if (!isOurs || !LIBRARY.test(specifier) || external.includes(specifier)) return undefined;
      const isSame = (one: Library) => one.specifier === specifier && one.resolveDir === resolveDir;
      if (!libraries.some(isSame)) libraries.push({ specifier, resolveDir });
      return { path: `library:${libraries.findIndex(isSame)}`, external: true, sideEffects: false };
    });
  };
  return { name: 'leave-out-libraries', setup };
}

function redirectImports(path: string, text: string, refer: Refer): string {
  const redirected = text
    .replaceAll(STATIC_IMPORT, (_statement, clause: string, number: string) => {
      const bindings = parseClause(clause);
      const names = [...new Set(bindings.map(([name]) => name))].toSorted();
      const from = refer(number, (library) => names.map((name) => passOn(name, library)).join(''));
      return `import{${bindings.map(([name, local]) => `${toExport(name)} as ${local}`).join()}}from${from}`;
    })
    .replaceAll(DYNAMIC_IMPORT, (_call, number: string) => {
      const from = refer(number, (library) => passOn('*', library));
      return `import(${from}).then(library=>library.${toExport('*')})`;
    });
  const [unknown] = /.{0,80}"library:\d+"/.exec(redirected) ?? [];
  if (unknown === undefined) return redirected;
  throw new Error(`cannot bundle the library that ${path} imports with: ${unknown}`);
}

const toExport = (name: string) => (name === '*' ? '__namespace' : name);

const passOn = (name: string, library: string) =>
  name === '*'
    ? `export * as ${toExport(name)} from ${library};`
    : `export { ${name} } from ${library};`;

/** `a,{b as c}` gives `[default, a]` and `[b, c]`. */
function parseClause(clause: string): (readonly [name: string, local: string])[] {
  const [, local = '', rest = ''] = /^([\w$]*),?(.*)$/.exec(clause) ?? [];
  const listed = [...rest.matchAll(/([\w$]+|\*)(?: ?as ([\w$]+))?/g)];
  const named = listed.map(([, name = '', alias = name]) => [name, alias] as const);
  return local === '' ? named : [['default', local], ...named];
}

function provide(entries: ReadonlyMap<string, Entry>): Plugin {
  const setup: Plugin['setup'] = (build) => {
    // With this ending, a CommonJS library has the default export that Node.js gives it.
    build.onResolve({ filter: /^entry:/ }, ({ path }) => ({
      path: path.replace(/^entry:(.*)/, '$1.mjs'),
      namespace: 'entry',
    }));
    build.onLoad({ filter: /^/, namespace: 'entry' }, ({ path }) => {
      const entry = entries.get(path.replace(/\.mjs$/, ''));
      return entry && { contents: entry.contents, resolveDir: entry.resolveDir };
    });
  };
  return { name: 'provide-libraries', setup };
}
