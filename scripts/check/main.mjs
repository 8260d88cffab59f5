// `npm run check`: the fast gate for a change. Results are cached until their inputs change.
import { install } from '../start/bootstrap.mjs';
import { runGates } from './gates.mjs';
import { runMain, runOrFail } from '../steps.mjs';
import { transpile } from '../build/transpile.mjs';

await runMain(async () => {
  await install();
  await runOrFail('scripts/tests/budget.ts');
  await transpile();
  const { failed } = await runGates();
  return failed === 0 ? 0 : 1;
});
