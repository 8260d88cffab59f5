// `npm run check`: the fast gate for a change. Results are cached until their inputs change.
import { bootstrap } from './bootstrap.mjs';
import { runGates } from './gates.mjs';
import { runMain } from './steps.mjs';

await runMain(async () => {
  await bootstrap();
  const { failed } = await runGates();
  return failed === 0 ? 0 : 1;
});
