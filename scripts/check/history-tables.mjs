// Only the folders that store rounds and rollups know their forms. `npm run check` holds that.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const SOURCES = 'packages/coordinator/src/';
const STORES = ['rounds', 'rollups'].map((name) => `${SOURCES}platform/store/${name}/`);

const WRITE = /\b(?:insert into|delete from) (\w+)/g;
const COMMENT = /^\s*(?:\/\/|--|\/?\*).*$/gm;

const isInStore = (file) => STORES.some((store) => file.startsWith(store));

/** A name such as `round` is also a plain word, so it counts only where SQL expects a table. */
const mention = (table) =>
  table.includes('_')
    ? new RegExp(`\\b${table}\\b`)
    : new RegExp(`\\b(?:from|join|into|update|table|truncate)\\s+${table}(?:_\\d+|_default)?\\b`);

/**
 * No other source names a table that these folders write, or imports any of their files but `index.ts`.
 * @param {string} baseDir
 * @param {readonly { source: string, dependencies: readonly { resolved: string }[] }[]} modules
 * @returns {{ rule: string, text: string }[]}
 */
export function checkHistoryTables(baseDir, modules) {
  const own = modules.filter(({ source }) => source.startsWith(SOURCES));
  if (own.length === 0) return [];
  for (const path of readdirSync(join(baseDir, SOURCES), { recursive: true, encoding: 'utf8' })) {
    if (path.endsWith('.sql')) own.push({ source: SOURCES + path, dependencies: [] });
  }
  const read = ({ source }) => readFileSync(join(baseDir, source), 'utf8').replace(COMMENT, '');
  const written = own
    .filter(({ source }) => isInStore(source))
    .flatMap((module) => [...read(module).matchAll(WRITE)].map(([, table]) => table));
  const tables = [...new Set(written)].map((table) => [table, mention(table)]);
  return own
    .filter(({ source }) => !isInStore(source))
    .flatMap((module) => {
      const text = read(module);
      const named = tables.filter(([, pattern]) => pattern.test(text));
      const inner = module.dependencies.filter(
        ({ resolved }) => isInStore(resolved) && !resolved.endsWith('/index.ts'),
      );
      return [
        ...named.map(([table]) => violation('history-tables', module, `names the table ${table}`)),
        ...inner.map(({ resolved }) => violation('history-index', module, `imports ${resolved}`)),
      ];
    });
}

const violation = (rule, { source }, what) => ({
  rule,
  text: `${rule}: ${source} ${what}; use the index.ts of ${STORES.join(' or ')}`,
});
