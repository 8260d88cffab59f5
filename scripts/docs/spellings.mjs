// The tables of spellings in docs/evidence.md, from the codec of check definitions.
import { LAYOUTS, SPELLINGS } from '../../packages/protocol/src/index.ts';
import { code, tableOf } from './markdown.mjs';

export const spellingTables = () => ({
  spellings: tableOf(
    ['field', 'value', 'unless `retries.classes` has', 'means'],
    SPELLINGS.map(({ field, value, unless, means }) => [
      code(field),
      code(value),
      unless === undefined ? '' : code(unless),
      code(means.join(': ')),
    ]),
  ),
  layouts: tableOf(
    ['with', 'field', 'holds'],
    LAYOUTS.map(({ of, field, holds }) => [code(of), code(field), holds]),
  ),
});
