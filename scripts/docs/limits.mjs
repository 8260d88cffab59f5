// The tables of docs/limits.md, from the coordinator's adjustable limits and the fixed ones.
import { LIMITS } from '../../packages/coordinator/src/api/http/rate-and-size-limits.ts';
import { INPUT_LIMITS } from '../../packages/protocol/src/limits.ts';
import { code, tableOf } from './markdown.mjs';

const tableOfLimits = (limits) =>
  tableOf(
    ['limit', 'value', 'counts'],
    Object.entries(limits).map(([name, { value, of }]) => [
      code(name),
      value.toLocaleString('en'),
      of,
    ]),
  );

export const limitTables = () => ({
  adjustable: tableOfLimits(LIMITS),
  fixed: tableOfLimits(INPUT_LIMITS),
});
