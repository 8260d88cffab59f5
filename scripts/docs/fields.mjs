// The tables of monitors.md and upgrades.md in docs/reference, from the descriptions of fields, check types and judgements.
import {
  CHECK_KINDS,
  FIELD_ROWS,
  JUDGEMENTS,
  isIdentifying,
} from '../../packages/protocol/src/index.ts';
import { code, tableOf } from './markdown.mjs';

function yamlOf(value) {
  if (typeof value === 'string') return value;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return JSON.stringify(value);
  }
  const pairs = Object.entries(value).map(([name, member]) => `${name}: ${yamlOf(member)}`);
  return `{ ${pairs.join(', ')} }`;
}

/** A description links relative to docs/, and its table is one folder down. */
const rebaseLinks = (text) =>
  text.replaceAll(/\]\((?!#)/g, '](../').replaceAll('../reference/', '');

function fieldRow([name, field]) {
  return [
    code(name),
    field.defaultText ?? (field.default === undefined ? 'none' : code(yamlOf(field.default))),
    isIdentifying(name) ? '' : 'yes',
    field.meaning,
  ].map(rebaseLinks);
}

function typeRow({ type, target, input, hint }) {
  const { properties = {} } = input[type] ?? {};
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

export const judgementTables = () => ({
  judgements: tableOf(
    ['name', 'since', 'on', 'off'],
    Object.entries(JUDGEMENTS).map(([name, { since, on, off }]) => [code(name), since, on, off]),
  ),
});

export const fieldTables = () => ({
  fields: tableOf(['field', 'default', 'in `defaults`', 'meaning'], FIELD_ROWS.map(fieldRow)),
  types: tableOf(['type', 'checks', 'target', 'options'], CHECK_KINDS.map(typeRow)),
});
