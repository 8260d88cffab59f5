/** For a `from` clause: every minute, whether it is a row, on a sheet or in a block. */
import { allRows } from '../../src/platform/store/blocks/rollup-block.ts';

const MONITORS = ['rollup_minute', 'verdict_minute', 'rollup_due', 'rollup_block']
  .map((table) => `select monitor from ${table}`)
  .join(' union ');
const EVER = { monitor: `any (${MONITORS})`, from: "'-infinity'", to: "'infinity'" };

export const REGION_MINUTES = `${allRows('rollup', 'minute', EVER)} as minutes`;
export const VERDICT_MINUTES = `${allRows('verdict', 'minute', EVER)} as minutes`;
