// `npm run docs`: writes the reference of commands, settings and fields from the sources.
// With `--check` it only names the pages that are out of date.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from '../steps.mjs';
import { commandLists } from './commands.mjs';
import { failureTables } from './failures.mjs';
import { fieldTables, judgementTables } from './fields.mjs';
import { limitTables } from './limits.mjs';
import { withNotice, withParts } from './markdown.mjs';
import { withMonitorSchema } from './monitor-crd.ts';
import { settingTables } from './settings.mjs';
import { spellingTables } from './spellings.mjs';

const PARTS = {
  'docs/cli.md': commandLists,
  'docs/configuration.md': settingTables,
  'docs/evidence.md': spellingTables,
  'docs/failures.md': failureTables,
  'docs/limits.md': limitTables,
  'docs/reference/monitors.md': fieldTables,
  'docs/reference/upgrades.md': judgementTables,
};

async function update(path, rewrite) {
  const page = await readFile(join(ROOT, path), 'utf8');
  const wanted = await rewrite(page);
  if (wanted === page) return;
  process.stdout.write(`${path}\n`);
  if (!process.argv.includes('--check')) await writeFile(join(ROOT, path), wanted);
}

for (const [path, partsOf] of Object.entries(PARTS))
  await update(path, async (page) => withNotice(withParts(page, await partsOf())));
await update('deploy/kubernetes/trustmonitor/files/monitor-crd.yaml', withMonitorSchema);
