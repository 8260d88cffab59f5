// A skeleton workspace for planting violations of the dependency rules.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const PACKAGES = [
  'protocol',
  'quorum',
  'evidence',
  'alerting',
  'import',
  'probes',
  'bus',
  'timeouts',
  'locks',
  'tracing',
  'outbound',
  'channels',
  'servers',
  'agent',
  'coordinator',
  'cli-base',
  'supervisor',
  'auditor',
  'cli',
  'client',
  'console',
  'testkit',
];

const NPM_PACKAGES = ['pg', 'undici', 'vitest', 'undeclared'];

const INNER = 'export const inner = 1;';

/**
 * Each entry adds a line to one file to break one rule. Layer rules are broken by importing a
 * package that is never in a lower layer.
 */
export const VIOLATIONS = [
  ...PACKAGES.map((name) => {
    const forbidden = name === 'testkit' ? 'coordinator' : 'testkit';
    return planted(`layer-${name}`, `packages/${name}/src/main.ts`, `@trustmonitor/${forbidden}`);
  }),
  planted('layer-agent', 'packages/agent/src/main.ts', '@trustmonitor/quorum'),
  planted('layer-coordinator', 'packages/coordinator/src/main.ts', '@trustmonitor/agent'),
  planted('layer-coordinator', 'packages/coordinator/src/main.ts', '@trustmonitor/servers'),
  planted('layer-evidence', 'packages/evidence/src/main.ts', '@trustmonitor/bus'),
  planted('known-package', 'packages/brandnew/src/main.ts', '@trustmonitor/protocol'),
  planted('no-cycles', 'packages/agent/src/inner.ts', './index.ts'),
  planted('no-deep-imports', 'packages/agent/src/main.ts', '../../protocol/src/inner.ts'),
  planted('by-package-name', 'packages/agent/src/main.ts', '../../protocol/src/index.ts'),
  planted('pure-without-node', 'packages/protocol/src/main.ts', 'node:fs'),
  planted('pure-without-node', 'packages/evidence/src/main.ts', 'crypto'),
  planted('pure-without-node-entry', 'packages/evidence/src/main.ts', './node/index.ts'),
  planted('declared-only', 'packages/probes/src/main.ts', 'undeclared'),
  planted('vitest-in-testkit', 'packages/bus/src/main.ts', 'vitest'),
  planted('store-in-coordinator', 'packages/agent/src/main.ts', 'pg'),
  plantedUpwards('coordinator', 'core', 'fleet'),
  plantedUpwards('cli', 'terraform', 'commands'),
  plantedUpwards('console', 'parts', 'monitors'),
  planted('folder-order', 'packages/coordinator/src/ungrouped/main.ts', '../inner.ts'),
  {
    // No module is in a circle, only the two folders, and by a type.
    rule: 'folder-circle',
    file: 'packages/agent/src/one/main.ts',
    line: `export type { inner } from '../other/inner.ts';`,
    needs: {
      'packages/agent/src/one/inner.ts': INNER,
      'packages/agent/src/other/inner.ts': INNER,
      'packages/agent/src/other/main.ts': `export { inner } from '../one/inner.ts';`,
    },
  },
  ...[
    ['history-tables', `export const sql = 'select id from round';`],
    ['history-tables', `export const table = 'round_block';`],
    ['history-index', `export { sql } from '../platform/store/rounds/inner.ts';`],
  ].map(([rule, line]) => ({
    rule,
    file: 'packages/coordinator/src/alerting/main.ts',
    line,
    needs: {
      'packages/coordinator/src/platform/store/rounds/inner.ts': `export const sql = ['insert into round', 'delete from round_block'];`,
    },
  })),
  ...[
    `export const sql = "definition #>> '{check,type}'";`,
    `export const header = 'trustmonitor-number';`,
    `export const takesPings = ({ check }) => check.type === 'heartbeat';`,
    `export { decodeCheck } from '../../protocol/src/check-definitions/codec/public.ts';`,
  ].map((line) => ({
    rule: 'only-the-codec',
    file: 'packages/coordinator/src/main.ts',
    line,
    needs: {
      'packages/protocol/src/check-definitions/codec/public.ts': 'export const decodeCheck = 1;',
    },
  })),
  planted('tests-mirror-sources', 'packages/bus/test/astray/one.test.ts', '../../src/inner.ts'),
  planted('undici-where-allowed', 'packages/coordinator/src/main.ts', 'undici'),
  planted('no-unresolvable', 'packages/bus/src/main.ts', './nowhere.ts'),
  { rule: 'no-orphans', file: 'packages/bus/src/alone.ts', line: 'export const alone = 1;' },
];

function planted(rule, file, target) {
  return { rule, file, line: `export * as planted from '${target}';` };
}

/** An import from one top folder of a package of an existing file in a higher one. */
function plantedUpwards(name, from, to) {
  const needs = { [`packages/${name}/src/${to}/inner.ts`]: INNER };
  const file = `packages/${name}/src/${from}/main.ts`;
  return { ...planted('folder-order', file, `../${to}/inner.ts`), needs };
}

/**
 * Runs `work` on a copy with one violation in it, or with none.
 * @template T
 * @param {{ file: string, line: string, needs?: Record<string, string> } | undefined} violation
 * @param {(folder: string) => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withPlanted(violation, work) {
  const folder = await mkdtemp(join(tmpdir(), 'trustmonitor-rule-'));
  try {
    for (const name of PACKAGES) await addPackage(folder, name);
    for (const name of NPM_PACKAGES) await addNpmPackage(folder, name);
    for (const [file, line] of Object.entries(violation?.needs ?? {}))
      await write(folder, file, line);
    if (violation !== undefined) await write(folder, violation.file, `${violation.line}\n`);
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function addPackage(folder, name) {
  const place = `packages/${name}`;
  const exports = { '.': './src/index.ts', './node': './src/node/index.ts' };
  // All but one are declared, so that only the rule under test can fail.
  const dependencies = { pg: '*', undici: '*', vitest: '*' };
  const manifest = { name: `@trustmonitor/${name}`, type: 'module', exports, dependencies };
  await write(folder, `${place}/package.json`, JSON.stringify(manifest));
  await write(folder, `${place}/src/index.ts`, `export { inner } from './inner.ts';\n`);
  await write(folder, `${place}/src/inner.ts`, INNER);
  if (name === 'evidence') {
    await write(folder, `${place}/src/node/index.ts`, `export { inner } from '../inner.ts';\n`);
  }
  const link = join(folder, 'node_modules/@trustmonitor', name);
  await mkdir(dirname(link), { recursive: true });
  await symlink(join(folder, place), link);
}

async function addNpmPackage(folder, name) {
  const manifest = { name, version: '1.0.0', main: 'index.js' };
  await write(folder, `node_modules/${name}/package.json`, JSON.stringify(manifest));
  await write(folder, `node_modules/${name}/index.js`, 'module.exports = 1;\n');
}

async function write(folder, path, content) {
  await mkdir(dirname(join(folder, path)), { recursive: true });
  await writeFile(join(folder, path), content);
}
