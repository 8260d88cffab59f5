// The previous release, built from this repository's history as its users built it: by its own scripts, with its own lock file.
// `node scripts/judges/releases.mjs` builds it ahead of the tests. Built-ins only.
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { lastLines, ROOT, runMain, runQuietly, StepFailed, withSeconds } from '../steps.mjs';

export const RELEASES = {
  '0.1.0': '9439c5b',
  '0.2.0': '3bddea0',
  '0.3.0': 'c6b90ab6',
  '0.4.0': 'f6dd1786',
  '0.5.0': '4d507454',
  '0.6.0': '5f71ff84',
  '0.7.0': '525b4c3f',
  '0.8.0': 'c35d866f',
  '0.9.0': '653ecb4d',
  '0.10.0': '49c880fe4',
  '0.11.0': 'f3ac53c2c',
};

/** The only release whose programs may run beside the current ones. */
export const PREVIOUS = Object.keys(RELEASES).at(-1);

/** Its checkout, once it is built. */
export const PREVIOUS_CHECKOUT = join(ROOT, '.cache', `release-${RELEASES[PREVIOUS]}`);

/** Builds it once. Returns its checkout, or null if this clone lacks its commit. */
export async function installPreviousRelease() {
  const [commit, folder] = [RELEASES[PREVIOUS], PREVIOUS_CHECKOUT];
  if (existsSync(folder)) return folder;
  if (!(await runQuietly('git', ['cat-file', '-e', `${commit}^{commit}`])).ok) {
    console.warn(`Release ${PREVIOUS} is not in this clone. Run git fetch --unshallow.`);
    return null;
  }
  const partial = `${folder}.${process.pid}`;
  mkdirSync(partial, { recursive: true });
  try {
    await withSeconds(`building release ${PREVIOUS} into .cache (npm)`, () =>
      build(commit, partial),
    );
    // Another process may have been quicker.
    if (!existsSync(folder)) renameSync(partial, folder);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return folder;
}

async function build(commit, folder) {
  const archive = join(folder, 'source.tar');
  await run('git', ['archive', '--output', archive, commit]);
  await run('tar', ['-xf', archive, '-C', folder]);
  rmSync(archive);
  // Or its `--version` would name the commit of this checkout.
  const env = { ...process.env, GIT_CEILING_DIRECTORIES: dirname(folder) };
  await run(process.execPath, [join(folder, 'scripts/start/bootstrap.mjs')], env);
}

async function run(command, args, env) {
  const { ok, output } = await runQuietly(command, args, env);
  if (!ok) throw new StepFailed(`${lastLines(output)}\n\nThe release could not be built.`);
}

if (import.meta.main) await runMain(async () => ((await installPreviousRelease()) ? 0 : 1));
