// Installs, builds and bundles what `npm start` runs, unless it is up to date.
import { bootstrap } from './bootstrap.mjs';
import { buildProgram } from './build-program.mjs';
import { runMain, withSeconds } from './steps.mjs';

await runMain(async () => {
  await bootstrap();
  // Bundled, it starts in a third of the CPU time, and has an agent that other machines can install.
  await withSeconds('bundling (esbuild)', buildProgram);
  return 0;
});
