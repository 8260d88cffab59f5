// Bundles the agent and the coordinator into one file each, in which a module stays compressed until
// one of its exports is used. So a process holds only the code and schemas that its network needs,
// and needs no disk to load the rest. The rule of `lazy-chunks.ts` applies.
import { createHash } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import type { BuildOptions, Metafile, Plugin } from 'esbuild';
import { buildWithinBudget, OPTIONS, plainNamespaces, toAscii, type Built } from './bundling.ts';
import { link, toFunctions, type Chunk } from './lazy-chunks.ts';
import { groupByLibraries } from './library-groups.ts';
import { plainGuardsOfTypebox, postgresOnNode } from './library-patches.ts';
import {
  scanImports,
  separateModules,
  type EntryPoint,
  type Imports,
  type SeparateModules,
} from './module-chunks.ts';
import { MODULES_AT_ONCE, placeInProgram } from './modules.ts';
import { ROOT } from '../steps.mjs';

const LOADER = 'packages/cli/src/service-bundle.ts';
/** In the order of `scope` in `start`. */
const SCOPE = '__root,__url,__filename,__dirname';
const LAZY_BUILTINS = /^node:(?:child_process|dgram|http2)$/;
/** Parts of Fastify that the coordinator replaces or never calls. They would share its chunk. */
const UNUSED = [
  '@fastify/ajv-compiler',
  '@fastify/fast-json-stringify-compiler',
  'light-my-request',
];
const LIBRARY_IMPORT = /^import \{([^}]*\w[^}]*)\} from ['"](?!\.|node:|@trustmonitor\/)(.+)['"]/gm;

/** A library's specifier. Our own modules are chunks by then. */
const BUNDLED_IMPORT =
  /(?:^(?:import|export) [^;]*?\bfrom |\bimport\()['"](?!\.|node:)([^'"]+)['"]/gm;

type Options = BuildOptions & { readonly outdir: string };

/** Writes each of `entries` to its place below `folder`. Returns the absolute paths of all input files. */
export async function buildServices(entries: readonly string[], folder: string): Promise<string[]> {
  const options: Options = { ...OPTIONS, format: 'esm', outdir: folder };
  const inputs = scanImports(entries);
  const files = [];
  // One at a time, to save memory.
  for (const entry of entries) files.push(...(await buildService(entry, inputs, options)));
  return files;
}

/** In batches, to save memory. Only modules that contain the same library share chunks. */
async function buildChunks(entry: string, inputs: Imports, options: Options): Promise<Built> {
  const modules = [...new Set([entry, ...inputs.keys()])];
  const { entryPoints, external, read } = separateModules(modules, inputs);
  const libraries = separateLibraries(entryPoints, read, modules.length);
  const all = [...entryPoints, ...libraries.entryPoints];
  const listLibraries = (one: EntryPoint) =>
    [...libraries.read(one.in).matchAll(BUNDLED_IMPORT)].map(([, specifier = '']) => specifier);
  const plain = all.filter((one) => listLibraries(one).length === 0);
  const batches = groupByLibraries(
    all.filter((one) => !plain.includes(one)),
    listLibraries,
  );
  while (plain.length > 0) batches.push(plain.splice(0, MODULES_AT_ONCE));
  const { outputFiles, metafile }: Built = {
    outputFiles: [],
    metafile: { inputs: {}, outputs: {} },
  };
  for (const batch of batches) {
    const built = await buildWithinBudget({
      ...options,
      entryPoints: batch,
      external: [...OPTIONS.external, ...UNUSED, ...external, ...libraries.external],
      splitting: true,
      define: { 'import.meta.url': '__url' },
      logOverride: { 'import-is-undefined': 'error' },
      plugins: [
        libraries.plugin,
        postgresOnNode,
        plainGuardsOfTypebox,
        plainNamespaces(libraries.read),
      ],
    });
    outputFiles.push(...built.outputFiles);
    Object.assign(metafile.inputs, built.metafile.inputs);
    Object.assign(metafile.outputs, built.metafile.outputs);
  }
  return { outputFiles, metafile };
}

async function buildService(entry: string, inputs: Imports, options: Options): Promise<string[]> {
  const built = await buildChunks(entry, inputs, options);
  const { functions } = await toFunctions(built, 'm0.js');
  const { metafile } = built;
  const lines = Object.entries(metafile.outputs)
    .filter(([path]) => functions.has(basename(path)))
    .map(([path, output]) => {
      // In parentheses, V8 compiles a function at once, and does not parse it twice.
      const source = `'use strict';(function(${SCOPE}){return(${functions.get(basename(path))})})`;
      const code = deflateRawSync(toAscii(source)).toString('base64');
      return `./${basename(path)} ${largestInput(output)} ${code}`;
    });
  const file = join(options.outdir, placeInProgram(entry));
  await mkdir(dirname(file), { recursive: true });
  // V8 would copy a string literal, but a function's text is a slice of the source.
  const table = `String(()=>{/*\n${lines.join('\n')}\n*/})`;
  const loader = await buildWithinBudget({
    ...options,
    entryPoints: [LOADER],
    format: 'iife',
    globalName: 'loader',
  });
  const loaderText = loader.outputFiles[0]?.text ?? '';
  // The loader decides the form of the cache.
  const digest = createHash('sha256').update(loaderText).update(table).digest('hex').slice(0, 16);
  const call = `(${String(start)})(import.meta.url,loader.beginStart('${digest}'),${String(link)},${String(LAZY_BUILTINS)},${table})`;
  await writeFile(file, `${loaderText}${call};\n`);
  const files = Object.keys(metafile.inputs).filter((path) => !path.startsWith('library:'));
  return files.map((path) => join(ROOT, path));
}

/** What stack traces call the chunk. */
function largestInput({ inputs }: Metafile['outputs'][string]): string {
  const [largest] = Object.entries(inputs).toSorted(
    ([, a], [, b]) => b.bytesInOutput - a.bytesInOutput,
  );
  return encodeURI(largest?.[0] ?? 'exports');
}

/** Puts a module between each of ours and a library, which would otherwise run together with it. */
function separateLibraries(
  entryPoints: readonly EntryPoint[],
  read: SeparateModules['read'],
  firstNumber: number,
) {
  const sources = new Map<string, string>();
  const between: { contents: string; resolveDir: string }[] = [];
  for (const { in: path } of entryPoints) {
    const redirect = (_statement: string, list: string, library: string): string => {
      const contents = passOn(list, library);
      sources.set(`library:${between.length}`, contents);
      between.push({ contents, resolveDir: join(ROOT, dirname(path)) });
      return `import {${list}} from './m${firstNumber + between.length - 1}.js'`;
    };
    sources.set(path, read(path).replaceAll(LIBRARY_IMPORT, redirect));
  }
  const setup: Plugin['setup'] = (build) => {
    build.onResolve({ filter: /^library:/ }, ({ path }) => ({
      // Its chunk then counts as a library's.
      path: path.replace('library:', 'node_modules/'),
      namespace: 'library',
    }));
    build.onLoad(
      { filter: /^/, namespace: 'library' },
      ({ path }) => between[Number(basename(path))],
    );
  };
  return {
    entryPoints: between.map((_, i) => ({ in: `library:${i}`, out: `m${firstNumber + i}` })),
    external: between.map((_, i) => `./m${firstNumber + i}.js`),
    plugin: { name: 'separate-libraries', setup },
    read: (name: string) => sources.get(name) ?? read(name),
  };
}

/** As copies. A re-export would lead past this module, which initialises a library that others `require`. */
function passOn(list: string, library: string): string {
  const names = list.replaceAll(/ as \w+/g, '').match(/[\w$]+/g) ?? [];
  const copy = (name: string, i: number) =>
    `import {${name} as i${i}} from '${library}'; const e${i} = i${i}; export {e${i} as ${name}};`;
  return names.map(copy).join('');
}

type Evaluate = (...fields: string[]) => (...scope: string[]) => Chunk;

/** Runs in the bundle, so it uses nothing from this file. */
function start(
  url: string,
  evaluate: Evaluate,
  linkChunks: typeof link,
  lazyBuiltins: RegExp,
  table: string,
): void {
  const require = process.getBuiltinModule('node:module').createRequire(url);
  const { fileURLToPath } = process.getBuiltinModule('node:url');
  // Libraries find their data files here.
  const shared = new URL('../../shared/', url);
  const root = new URL('../../', shared).href;
  const scope = [root, `${shared.href}library.js`, fileURLToPath(url), fileURLToPath(shared)];
  const chunks: Record<string, Chunk> = {};
  // Each line has a chunk's name, its source file, and its code: deflated, in base64.
  for (const line of table.split('\n').slice(1, -1)) {
    chunks[line.slice(0, line.indexOf(' '))] = (...args) =>
      evaluate(...line.split(' '))(...scope)(...args);
  }
  linkChunks(chunks, require, lazyBuiltins)('./m0.js');
}
