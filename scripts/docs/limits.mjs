// The table of docs/limits.md, from the coordinator's adjustable limits and the fixed ones.
import { LIMITS } from '../../packages/coordinator/src/api/http/rate-and-size-limits.ts';
import { INPUT_LIMITS } from '../../packages/protocol/src/limits.ts';
import { code, tableOf } from './markdown.mjs';

const listRows = (limits, adjustable) =>
  Object.entries(limits).map(([name, { value, of }]) => [
    code(name),
    value.toLocaleString('en'),
    of,
    adjustable,
  ]);

export const limitTables = () => ({
  limits: tableOf(
    ['limit', 'value', 'counts', 'adjustable'],
    [...listRows(LIMITS, 'yes'), ...listRows(INPUT_LIMITS, 'no')],
  ),
});
