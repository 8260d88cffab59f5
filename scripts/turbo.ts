// `node scripts/turbo.ts TASK...` runs tasks of turbo.json, after installing the tools if they are missing.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { install } from './start/bootstrap.mjs';
import { COMPILE_CACHE, ROOT, runMain } from './steps.mjs';

await runMain(async () => {
  await install();
  const turbo = join(ROOT, 'node_modules/turbo/bin/turbo');
  const options = ['--filter=//', '--continue=dependencies-successful', '--log-order=grouped'];
  const env = {
    NODE_COMPILE_CACHE: COMPILE_CACHE,
    // The compiler is a Go program: fewer collections trade memory for CPU time.
    GOGC: '300',
    ...process.env,
    // turbo.json cannot switch this off.
    TURBO_TELEMETRY_DISABLED: '1',
    // Part of every task's hash, so results are not reused across Node versions.
    TM_RUNTIME: `${process.version} ${process.platform} ${process.arch}`,
  };
  const args = [turbo, 'run', ...options, ...process.argv.slice(2)];
  return spawnSync(process.execPath, args, { cwd: ROOT, env, stdio: 'inherit' }).status ?? 1;
});
