// Asks git which files have changed. Paths are relative to the root, and may be of deleted files.
import { spawnSync } from 'node:child_process';
import { ROOT, StepFailed } from '../steps.mjs';

/** @throws StepFailed outside a clone, or for an unknown revision */
export function git(...args) {
  const options = { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 28 };
  const { status, stdout, stderr, error } = spawnSync('git', args, options);
  if (status === 0) return stdout.trim();
  throw new StepFailed(
    `git ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}\n` +
      'This command compares revisions, so it needs a git clone that has them.',
  );
}

const listPaths = (command, ...args) =>
  git(command, '-z', ...args)
    .split('\0')
    .filter(Boolean);

/** What differs from where this branch left `base`, committed or not. */
export const listChangedSince = (base) => [
  ...listPaths('ls-files', '--others', '--exclude-standard'),
  ...listPaths('diff', '--name-only', '--no-renames', git('merge-base', base, 'HEAD')),
];
