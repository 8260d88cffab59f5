// Module hooks that add the toy type to the compiled packages: two files, and a line in each of two indexes.
import { readFile } from 'node:fs/promises';
import { URL } from 'node:url';

const FILES = {
  'protocol/dist/check-definitions/toy.js': 'kind.mjs',
  'probes/dist/checks/toy.js': 'probe.mjs',
};
const LINES = {
  'protocol/dist/check-definitions/index.js':
    "import { TOY } from './toy.js'; CHECK_KINDS.push(TOY);",
  'probes/dist/registry.js': "import { probeToy } from './checks/toy.js'; PROBES.toy = probeToy;",
};

export function resolve(specifier, context, next) {
  if (!specifier.endsWith('/toy.js')) return next(specifier, context);
  return { url: new URL(specifier, context.parentURL).href, shortCircuit: true };
}

export async function load(url, context, next) {
  const path = url.split('/packages/').at(-1);
  const module = (source) => ({ format: 'module', source, shortCircuit: true });
  const read = (name) => readFile(new URL(name, import.meta.url), 'utf8');
  if (path in FILES) return module(await read(FILES[path]));
  if (path in LINES) return module(`${await read(url)}\n${LINES[path]}`);
  return next(url, context);
}
