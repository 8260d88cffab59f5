// Bundles the libraries of an ES module bundle apart, because esbuild cannot hold them beside our own code on
// a small machine. Our code is built first, and each import of a library that is left in it then gets a file.
import { hash } from 'node:crypto';
import { dirname, join, relative, sep } from 'node:path';
import { buildWithinBudget } from './bundling.mjs';
import { groupByLibraries } from './library-groups.mjs';

/** Of TypeBox, esbuild drops the unused parts only if it sees their uses. */
const LIBRARY = /^(?!node:|@trustmonitor\/|typebox\b)[@a-z]/;
/** As esbuild writes them without whitespace. */
const STATIC_IMPORT =
  /\bimport ?((?:[\w$]+,?)?(?:\{[^{}]*\}|\* ?as [\w$]+)?) ?from"library:(\d+)"/g;
const DYNAMIC_IMPORT = /\bimport\("library:(\d+)"\)/g;

/** Like esbuild's `build` with `write: false`, but resolves to `[path, text]` pairs and the names of the input files. */
export async function buildWithLibrariesApart(options, librariesFolder) {
  const libraries = [];
  const ours = await buildWithinBudget({
    ...options,
    plugins: [leaveOut(libraries, options.external), ...options.plugins],
  });
  const entries = new Map();
  const files = ours.outputFiles.map(({ path, text }) => {
    const refer = (number, writeSource) => {
      const { specifier, resolveDir } = libraries[number];
      const contents = writeSource(JSON.stringify(specifier));
      const digest = hash('sha256', relative(options.absWorkingDir, resolveDir) + contents);
      const name = `${specifier.replaceAll(/\W+/g, '-')}-${digest.slice(0, 8)}`;
      entries.set(name, { specifier, contents, resolveDir });
      const file = join(options.outdir, librariesFolder, `${name}.js`);
      return JSON.stringify(`./${relative(dirname(path), file).replaceAll(sep, '/')}`);
    };
    return [path, redirectImports(path, text, refer)];
  });
  const inputs = Object.keys(ours.metafile.inputs);
  for (const names of groupByLibraries([...entries.keys()], (name) => [
    entries.get(name).specifier,
  ])) {
    const { outputFiles, metafile } = await buildWithinBudget({
      ...options,
      entryPoints: names.map((name) => ({
        in: `entry:${name}`,
        out: `${librariesFolder}/${name}`,
      })),
      plugins: [provide(entries)],
    });
    files.push(...outputFiles.map(({ path, text }) => [path, text]));
    inputs.push(...Object.keys(metafile.inputs).filter((path) => !path.startsWith('entry:')));
  }
  return { files, inputs };
}

/** Adds each library to `libraries`, once for each package of ours, which may have a version of its own. */
function leaveOut(libraries, external) {
  const setup = (build) => {
    build.onResolve({ filter: /^[@a-z]/ }, ({ path: specifier, kind, importer }) => {
      const resolveDir = /^.*[\\/]packages[\\/][^\\/]+(?=[\\/]dist[\\/])/.exec(importer)?.[0];
      const isOurs =
        kind !== 'entry-point' &&
        !/node_modules/.test(relative(build.initialOptions.absWorkingDir, importer));
      if (!isOurs || !LIBRARY.test(specifier) || external.includes(specifier)) return undefined;
      const isSame = (one) => one.specifier === specifier && one.resolveDir === resolveDir;
      if (!libraries.some(isSame)) libraries.push({ specifier, resolveDir });
      return { path: `library:${libraries.findIndex(isSame)}`, external: true, sideEffects: false };
    });
  };
  return { name: 'leave-out-libraries', setup };
}

/** `refer` takes a function that writes a module which imports the library, and returns the specifier of that module. */
function redirectImports(path, text, refer) {
  const redirected = text
    .replaceAll(STATIC_IMPORT, (_statement, clause, number) => {
      const bindings = parseClause(clause);
      const names = [...new Set(bindings.map(([name]) => name))].toSorted();
      const from = refer(number, (library) => names.map((name) => passOn(name, library)).join(''));
      return `import{${bindings.map(([name, local]) => `${toExport(name)} as ${local}`).join()}}from${from}`;
    })
    .replaceAll(DYNAMIC_IMPORT, (_call, number) => {
      const from = refer(number, (library) => passOn('*', library));
      return `import(${from}).then(library=>library.${toExport('*')})`;
    });
  const [unknown] = /.{0,80}"library:\d+"/.exec(redirected) ?? [];
  if (unknown === undefined) return redirected;
  throw new Error(`cannot bundle the library that ${path} imports with: ${unknown}`);
}

const toExport = (name) => (name === '*' ? '__namespace' : name);

const passOn = (name, library) =>
  name === '*'
    ? `export * as ${toExport(name)} from ${library};`
    : `export { ${name} } from ${library};`;

/** `a,{b as c}` gives `[default, a]` and `[b, c]`. */
function parseClause(clause) {
  const [, local, rest] = /^([\w$]*),?(.*)$/.exec(clause);
  const listed = [...rest.matchAll(/([\w$]+|\*)(?: ?as ([\w$]+))?/g)];
  const named = listed.map(([, name, alias = name]) => [name, alias]);
  return local === '' ? named : [['default', local], ...named];
}

function provide(entries) {
  const setup = (build) => {
    // With this ending, a CommonJS library has the default export that Node.js gives it.
    build.onResolve({ filter: /^entry:/ }, ({ path }) => ({
      path: path.replace(/^entry:(.*)/, '$1.mjs'),
      namespace: 'entry',
    }));
    build.onLoad({ filter: /^/, namespace: 'entry' }, ({ path }) => {
      const { contents, resolveDir } = entries.get(path.replace(/\.mjs$/, ''));
      return { contents, resolveDir };
    });
  };
  return { name: 'provide-libraries', setup };
}
