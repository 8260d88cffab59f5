// Module hooks that add the toy type to the sources: two files, and a line in each of two indexes.
import { readFile } from 'node:fs/promises';
import { URL } from 'node:url';

const FILES = {
  'protocol/src/check-definitions/toy.ts': 'kind.mjs',
  'probes/src/checks/toy.ts': 'probe.mjs',
};
const LINES = {
  'protocol/src/check-definitions/index.ts':
    "import { TOY } from './toy.ts'; CHECK_KINDS.push(TOY);",
  'probes/src/registry.ts': "import { probeToy } from './checks/toy.ts'; PROBES.toy = probeToy;",
};

export function resolve(specifier, context, next) {
  if (!specifier.endsWith('/toy.ts')) return next(specifier, context);
  return { url: new URL(specifier, context.parentURL).href, shortCircuit: true };
}

export async function load(url, context, next) {
  const path = url.split('/packages/').at(-1);
  const module = (source) => ({ format: 'module-typescript', source, shortCircuit: true });
  const read = (name) => readFile(new URL(name, import.meta.url), 'utf8');
  if (path in FILES) return module(await read(FILES[path]));
  if (path in LINES) return module(`${await read(url)}\n${LINES[path]}`);
  return next(url, context);
}
