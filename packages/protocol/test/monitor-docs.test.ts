/** The tables of fields and types in docs/monitors.md follow from their descriptions. TM_UPDATE_DOCS=1 writes them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CHECK_KINDS, FIELD_ROWS, type CheckKind, type MonitorField } from '../src/index.ts';

const PAGE = new URL('../../../docs/monitors.md', import.meta.url);

const code = (text: string): string => `\`${text}\``;

function yamlOf(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return JSON.stringify(value);
  }
  const pairs = Object.entries(value).map(([name, member]) => `${name}: ${yamlOf(member)}`);
  return `{ ${pairs.join(', ')} }`;
}

function fieldRow([name, field]: readonly [string, MonitorField]): string[] {
  return [
    code(name) + (field.secondName === undefined ? '' : ` or ${code(field.secondName)}`),
    field.defaultText ?? (field.default === undefined ? 'none' : code(yamlOf(field.default))),
    field.inherited === true ? 'yes' : '',
    field.meaning,
  ];
}

function typeRow({ type, target, input, hint }: CheckKind): string[] {
  const { properties = {} } = (input[type] ?? {}) as { properties?: object };
  const beside = Object.keys(input).filter((name) => name !== type);
  const usual = target?.port === 'required' ? '' : ` (${target?.port})`;
  const port = target?.port === undefined ? [] : [code('port') + usual];
  return [
    code(type),
    hint,
    [...(target === null ? [] : [code(target.field)]), ...port, ...beside.map(code)].join(', '),
    Object.keys(properties).map(code).join(', '),
  ];
}

/** Aligned as the formatter aligns it. */
function tableOf(head: string[], rows: string[][]): string {
  const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i]!.length)));
  const line = (cells: string[]) =>
    `| ${cells.map((cell, i) => cell.padEnd(widths[i]!)).join(' | ')} |\n`;
  return [head, widths.map((width) => '-'.repeat(width)), ...rows].map(line).join('');
}

test.each([
  ['fields', tableOf(['field', 'default', 'in `defaults`', 'meaning'], FIELD_ROWS.map(fieldRow))],
  ['types', tableOf(['type', 'checks', 'target', 'options'], CHECK_KINDS.map(typeRow))],
])('the docs list the %s as they are described (TM_UPDATE_DOCS=1 writes them)', (name, table) => {
  const place = new RegExp(`(?<=<!-- generated: ${name} -->\\n\\n)(?:\\|.*\\n)+`);
  if (process.env['TM_UPDATE_DOCS'] === '1') {
    writeFileSync(
      PAGE,
      readFileSync(PAGE, 'utf8').replace(place, () => table),
    );
  }

  expect(place.exec(readFileSync(PAGE, 'utf8'))?.[0]).toBe(table);
});
