// An earlier release, bundled by its own scripts as its users got it.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { runnerImport } from 'vite';
import { ROOT } from '../../scripts/steps.mjs';

/** The program's folder for a version such as `0.7.0`. Any other name is such a folder already. */
export async function locateProgram(name) {
  const { module: released } = await runnerImport(join(ROOT, 'test/released/program.ts'));
  if (!released.VERSIONS.includes(name)) {
    if (existsSync(name)) return name;
    throw new Error(`"${name}" is neither a folder nor one of ${released.VERSIONS.join(', ')}`);
  }
  const folder = join(ROOT, '.cache', `bundled-${released.RELEASES[name]}`);
  const program = join(folder, 'dist/program');
  if (existsSync(program)) return program;
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  await released.extract(folder, ['.'], name);
  for (const args of [['ci'], ['run', 'build']])
    execFileSync('npm', args, { cwd: folder, stdio: 'inherit' });
  // Releases up to 0.10.0 have the script at the second path.
  const script = ['scripts/build/program.mjs', 'scripts/build-program.mjs'].find((path) =>
    existsSync(join(folder, path)),
  );
  execFileSync(process.execPath, [script], { cwd: folder, stdio: 'inherit' });
  return program;
}
