// Joins esbuild's chunks into one classic script, in which a chunk runs when one of its exports is
// first used. So a command builds only the schemas that it needs, and its cached code has no others.
// No module may rely on the side effects of another whose exports it does not use.
import { basename } from 'node:path';
import { OPTIONS } from './bundling.mjs';

/** Slow to load, and imported by much that never calls them. Each is a plain object. */
const LAZY_BUILTINS =
  /^(?:node:)?(?:child_process|crypto|(?:dns|fs)\/promises|http2?|https|net|tls|zlib)$/;

const CHUNK = String.raw`"\./((?:chunk-\w+|m\d+|[\w.-]+-[A-Z0-9]{8})\.js)"`;
const BARE_IMPORT = new RegExp(`import${CHUNK};`, 'g');
const DYNAMIC_IMPORT = new RegExp(String.raw`\bimport\(${CHUNK}\)`, 'g');
const EXPORTS = /export\{([^}]*)\};?\s*$/;

/** The script's value is a function, which returns the exports of `entry`. */
export async function joinChunks(files, entry) {
  const texts = new Map(files.map(({ path, text }) => [basename(path), text]));
  const reached = new Set([entry]);
  const fields = [];
  for (const name of reached) {
    const text = texts.get(name).replaceAll(BARE_IMPORT, '');
    fields.push(toFunction(text).then((code) => `"./${name}":${code}`));
    for (const [, other] of text.matchAll(new RegExp(CHUNK, 'g'))) reached.add(other);
  }
  const chunks = (await Promise.all(fields)).join(',\n');
  // `__root` is the equivalent of the checkout's root.
  return `(function(__require,__url,__beforeRequests){'use strict';
const __root=__url.slice(0,__url.lastIndexOf('/packages/')+1);
return(${link})({${chunks}},__require,${LAZY_BUILTINS})("./${entry}")})`;
}

async function toFunction(text) {
  const { transform } = await import('esbuild');
  const asObject = (_clause, list) =>
    `;module.exports={${(list.match(/[^,]+/g) ?? []).map((one) => toField(one, text)).join()}}`;
  const { code } = await transform(
    text.replaceAll(DYNAMIC_IMPORT, '__import("./$1")').replace(EXPORTS, asObject),
    {
      format: 'cjs',
      target: OPTIONS.target,
      minifyWhitespace: true,
      // A classic script has no `import()`.
      supported: { 'dynamic-import': false },
    },
  );
  return `function(require,__import,module){${code}}`;
}

/** A variable may be assigned later, so it needs a getter. */
function toField(specifier, text) {
  const [local, name = local] = specifier.split(' as ');
  return text.includes(`function ${local}(`)
    ? `${name}:${local}`
    : `get ${name}(){return ${local}}`;
}

/** Runs in the script, so it uses nothing from this file. Returns the function that runs a chunk. */
function link(chunks, requireBuiltin, lazyBuiltins) {
  const [loaded, deferred] = [new Map(), new Map()];
  const importChunk = async (name) => load(name);

  function load(name) {
    if (!(name in chunks)) return requireBuiltin(name);
    if (!loaded.has(name)) {
      const module = { exports: {} };
      chunks[name](defer, importChunk, module);
      loaded.set(name, module.exports);
    }
    return loaded.get(name);
  }

  /** The first read goes to the proxy, and later ones straight to the exports. */
  function defer(name) {
    if (!(name in chunks) && !lazyBuiltins.test(name)) return requireBuiltin(name);
    if (!deferred.has(name)) {
      const get = (_target, key) =>
        key === '__esModule'
          ? undefined
          : Object.setPrototypeOf(deferred.get(name), load(name))[key];
      deferred.set(name, Object.create(new Proxy({}, { get })));
    }
    return deferred.get(name);
  }

  return load;
}
