// The changes that the bundles make to libraries, each to shorten a start. An update of a library can outdate its patch,
// so each says what it expects, and the build fails without that.
import { readFile } from 'node:fs/promises';
import { relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';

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
const GUARD_FILES: Readonly<Record<string, string>> = {
  Guard: 'guard',
  EmitGuard: 'emit',
  GlobalsGuard: 'globals',
};

/** esbuild resolves only `import * as`. Through TypeBox's own namespaces, nothing is dropped and each call is slower. */
export const plainGuardsOfTypebox = patchLibrary('typebox', {
  file: /.*\.mjs/,
  apply(source, refuse) {
    const importOne = (folder: string, [name = '', local = name]: string[]) =>
      `import * as ${local} from '${folder}/${GUARD_FILES[name] ?? refuse(`imports the unknown guard ${name}`)}.mjs'`;
    const importEach = (_statement: string, list: string, folder: string) =>
      list
        .split(', ')
        .map((one) => importOne(folder, one.split(' as ')))
        .join(';');
    return source.replace(GUARDS, importEach);
  },
});

interface Patch {
  /** Matches the whole path within the library. */
  readonly file: RegExp;
  /** Texts that such a file must contain. */
  readonly expects?: readonly string[];
  readonly apply: (source: string, refuse: (why: string) => never) => string;
}

/** A build that includes the library fails unless the patch changes one of its files. */
function patchLibrary(library: string, { file, expects = [], apply }: Patch): Plugin {
  const folder = `node_modules/${library}/`;
  const explain = (why: string) =>
    `the patch of ${library} no longer applies: ${why}. Adapt it in scripts/build/library-patches.ts, or install the earlier version of ${library}`;
  const filter = new RegExp(`${folder}${file.source}$`.replaceAll(/\\?\//g, String.raw`[\\/]`));
  return {
    name: `patch-${library}`,
    setup(build) {
      let isApplied = false;
      build.onLoad({ filter }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        const refuse = (why: string): never => {
          const name = relative(build.initialOptions.absWorkingDir ?? '.', path).replaceAll(
            sep,
            '/',
          );
          throw new Error(explain(`${name} ${why}`));
        };
        for (const text of expects) if (!source.includes(text)) refuse(`lacks \`${text}\``);
        const contents = apply(source, refuse);
        isApplied ||= contents !== source;
        return { contents };
      });
      build.onEnd(({ errors, metafile }) => {
        if (isApplied || errors.length > 0) return null;
        const isIncluded = Object.keys(metafile?.inputs ?? {}).some((path) =>
          path.includes(folder),
        );
        return isIncluded
          ? { errors: [{ text: explain(`it changed no file of ${folder}`) }] }
          : null;
      });
    },
  };
}
