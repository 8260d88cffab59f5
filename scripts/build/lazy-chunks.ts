// Joins esbuild's chunks into one classic script, in which a chunk runs when one of its exports is
// first used. So a command builds only the schemas that it needs, and its cached code has no others.
// No module may rely on the side effects of another whose exports it does not use.
import { basename } from 'node:path';
import { transform, type Metafile } from 'esbuild';
import { OPTIONS, toAscii, type Built } from './bundling.ts';

/** Slow to load, and imported by much that never calls them. Each is a plain object. */
const LAZY_BUILTINS =
  /^(?:node:)?(?:child_process|crypto|(?:dns|fs)\/promises|http2?|https|net|tls|zlib)$/;

const CHUNK = String.raw`"\./((?:chunk-\w+|m\d+|[\w.-]+-[A-Z0-9]{8})\.js)"`;
const ANY_CHUNK = new RegExp(CHUNK, 'g');
const BARE_IMPORT = new RegExp(`import${CHUNK};`, 'g');
const DYNAMIC_IMPORT = new RegExp(String.raw`\bimport\(${CHUNK}\)`, 'g');
const EXPORTS = /export\{([^}]*)\};?\s*$/;
/** esbuild works on all requests together, and holds the memory of each. */
const CHUNKS_AT_ONCE = 100;

/**
 * Returns the script, whose value is a function that returns the exports of `entry`. `rangesWithout`
 * gives the ranges of it that make a shorter script, for a run that imports none of some chunks.
 */
export async function joinChunks(built: Built, entry: string) {
  const { functions, reachedWithout } = await toFunctions(built, entry);
  const names = [...functions.keys()];
  const fields = names.map((name) => `"./${name}":${functions.get(name)},\n`);
  // `__root` is the equivalent of the checkout's root.
  const opening = `(function(__require,__url,__beforeRequests){'use strict';
const __root=__url.slice(0,__url.lastIndexOf('/packages/')+1);return(${String(link)})({\n`;
  const closing = `},__require,${String(LAZY_BUILTINS)})("./${entry}")})`;
  const parts = [opening, ...fields, closing].map(toAscii);
  return {
    script: parts.join(''),
    rangesWithout: (avoided: readonly string[]) => {
      const reached = reachedWithout(avoided);
      return rangesOf(parts, [true, ...names.map((name) => reached.has(name)), true]);
    },
  };
}

/** The source of a function for each chunk that `entry` can reach, as `link` takes them. */
export async function toFunctions({ outputFiles, metafile }: Built, entry: string) {
  const texts = new Map(
    outputFiles.map(({ path, text }) => [basename(path), text.replaceAll(BARE_IMPORT, '')]),
  );
  const imports = new Map(
    [...texts].map(([name, text]) => [
      name,
      [...text.matchAll(ANY_CHUNK)].map(([, one = '']) => one),
    ]),
  );
  const reachedWithout = (avoided: readonly string[]): Set<string> => {
    const reached = new Set([entry]);
    for (const name of reached) {
      for (const other of imports.get(name) ?? []) if (!avoided.includes(other)) reached.add(other);
    }
    return reached;
  };
  const libraries = librariesIn(metafile);
  const waiting = [...reachedWithout([])].map((name) => {
    const text = texts.get(name);
    if (text === undefined) throw new Error(`the chunk ${name} is imported, but was not built`);
    return [name, text] as const;
  });
  const functions = new Map<string, string>();
  while (waiting.length > 0) {
    const batch = waiting
      .splice(0, CHUNKS_AT_ONCE)
      .map(async ([name, text]) => [name, await toFunction(text, libraries.has(name))] as const);
    for (const [name, source] of await Promise.all(batch)) functions.set(name, source);
  }
  return { functions, reachedWithout };
}

/** The chunks without code of ours. Stack traces can do without their names. */
function librariesIn({ outputs }: Metafile): Set<string> {
  return new Set(
    Object.entries(outputs)
      .filter(([, { inputs }]) =>
        Object.keys(inputs).every((path) => path.includes('node_modules/')),
      )
      .map(([path]) => basename(path)),
  );
}

/** Start and length of each run of wanted parts. */
function rangesOf(parts: readonly string[], isWanted: readonly boolean[]) {
  const ranges: [start: number, length: number][] = [];
  let at = 0;
  for (const [i, { length }] of parts.entries()) {
    const open = isWanted[i - 1] ? ranges.at(-1) : undefined;
    if (isWanted[i] && open) open[1] += length;
    else if (isWanted[i]) ranges.push([at, length]);
    at += length;
  }
  return ranges;
}

async function toFunction(text: string, minifyIdentifiers: boolean): Promise<string> {
  const asObject = (_clause: string, list: string) =>
    `;module.exports={${(list.match(/[^,]+/g) ?? []).map((one) => toField(one, text)).join()}}`;
  const { code } = await transform(
    text.replaceAll(DYNAMIC_IMPORT, '__import("./$1")').replace(EXPORTS, asObject),
    {
      format: 'cjs',
      target: OPTIONS.target,
      minifyWhitespace: true,
      minifyIdentifiers,
      // A classic script has no `import()`.
      supported: { 'dynamic-import': false },
    },
  );
  return `function(require,__import,module){${code}}`;
}

/** A variable may be assigned later, so it needs a getter. */
function toField(specifier: string, text: string): string {
  const [local = '', name = local] = specifier.split(' as ');
  return text.includes(`function ${local}(`)
    ? `${name}:${local}`
    : `get ${name}(){return ${local}}`;
}

type Exports = Record<PropertyKey, unknown>;
type Load = (name: string) => Exports;
export type Chunk = (
  require: Load,
  importChunk: (name: string) => Promise<Exports>,
  module: { exports: Exports },
) => void;

/** Runs in the script, so it uses nothing from this file. Returns the function that runs a chunk. */
export function link(
  chunks: Readonly<Record<string, Chunk>>,
  requireBuiltin: Load,
  lazyBuiltins: RegExp,
): Load {
  const [loaded, deferred] = [new Map<string, Exports>(), new Map<string, Exports>()];
  const importChunk = (name: string) => Promise.try(load, name);

  function load(name: string): Exports {
    const chunk = chunks[name];
    if (chunk === undefined) return requireBuiltin(name);
    const known = loaded.get(name);
    if (known !== undefined) return known;
    const module = { exports: {} };
    chunk(defer, importChunk, module);
    loaded.set(name, module.exports);
    return module.exports;
  }

  /** The first read goes to the proxy, and later ones straight to the exports. */
  function defer(name: string): Exports {
    if (!(name in chunks) && !lazyBuiltins.test(name)) return requireBuiltin(name);
    const known = deferred.get(name);
    if (known !== undefined) return known;
    const get = (_target: object, key: PropertyKey): unknown =>
      key === '__esModule'
        ? undefined
        : (Object.setPrototypeOf(exports, load(name)) as Exports)[key];
    const exports = Object.create(new Proxy({}, { get })) as Exports;
    deferred.set(name, exports);
    return exports;
  }

  return load;
}
