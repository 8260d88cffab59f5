// The changes that the bundles make to libraries, each to shorten a start. An update of a library can outdate its patch,
// so each says what it expects, and the build fails without that.
import { readFile } from 'node:fs/promises';
import { relative, sep } from 'node:path';

/** To find out whether it runs at Cloudflare, `pg` makes a `Response`, for which Node.js loads all of `fetch`. */
export const postgresOnNode = patchLibrary('pg', {
  file: /lib\/stream\.js/,
  expects: ["typeof Response === 'function'"],
  apply: (source) => `const Response = undefined;${source}`,
});

/** The index of undici also loads `fetch` and WebSockets, which takes longer than a request. */
export const onlyAgentOfUndici = patchLibrary('undici', {
  file: /index\.js/,
  expects: [
    "Agent = require('./lib/dispatcher/agent')",
    'Object.assign(Dispatcher.prototype, api)',
  ],
  apply:
    () => `require('./lib/dispatcher/dispatcher.js').prototype.request = require('./lib/api/api-request.js');
        exports.Agent = require('./lib/dispatcher/agent.js');
        __beforeRequests();`,
});

/** Its HTTP/2 client would load TLS and crypto. Our connections offer only HTTP/1.1. */
export const undiciWithoutHttp2 = patchLibrary('undici', {
  file: /lib\/dispatcher\/client-h2\.js/,
  expects: ['module.exports = connectH2'],
  apply: () => '',
});

const GUARDS = /^import \{ (.*) \} from '(.*\/guard)\/index\.mjs'/m;
const GUARD_FILES = { Guard: 'guard', EmitGuard: 'emit', GlobalsGuard: 'globals' };

/** esbuild resolves only `import * as`. Through TypeBox's own namespaces, nothing is dropped and each call is slower. */
export const plainGuardsOfTypebox = patchLibrary('typebox', {
  file: /.*\.mjs/,
  apply(source, refuse) {
    const importOne = (folder, [name, local = name]) =>
      `import * as ${local} from '${folder}/${GUARD_FILES[name] ?? refuse(`imports the unknown guard ${name}`)}.mjs'`;
    const importEach = (_statement, list, folder) =>
      list
        .split(', ')
        .map((one) => importOne(folder, one.split(' as ')))
        .join(';');
    return source.replace(GUARDS, importEach);
  },
});

/**
 * Returns a plugin for esbuild. A build that includes the library fails unless the patch changes one of its files.
 * @param {string} library
 * @param {object} patch
 * @param {RegExp} patch.file matches the whole path within the library
 * @param {readonly string[]} [patch.expects] texts that such a file must contain
 * @param {(source: string, refuse: (why: string) => never) => string} patch.apply
 */
function patchLibrary(library, { file, expects = [], apply }) {
  const folder = `node_modules/${library}/`;
  const explain = (why) =>
    `the patch of ${library} no longer applies: ${why}. Adapt it in scripts/build/library-patches.mjs, or install the earlier version of ${library}`;
  const filter = new RegExp(`${folder}${file.source}$`.replaceAll(/\\?\//g, String.raw`[\\/]`));
  return {
    name: `patch-${library}`,
    setup(build) {
      let isApplied = false;
      build.onLoad({ filter }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        const refuse = (why) => {
          const name = relative(build.initialOptions.absWorkingDir, path).replaceAll(sep, '/');
          throw new Error(explain(`${name} ${why}`));
        };
        for (const text of expects) if (!source.includes(text)) refuse(`lacks \`${text}\``);
        const contents = apply(source, refuse);
        isApplied ||= contents !== source;
        return { contents };
      });
      build.onEnd(({ errors, metafile }) => {
        if (isApplied || errors.length > 0) return null;
        const isIncluded = Object.keys(metafile.inputs).some((path) => path.includes(folder));
        return isIncluded
          ? { errors: [{ text: explain(`it changed no file of ${folder}`) }] }
          : null;
      });
    },
  };
}
