// A release needs one whole pass of the gate on its own commit.
import { spawnSync } from 'node:child_process';
import { ROOT, StepFailed } from '../steps.mjs';

/**
 * Runs the gate as CI does, where a skipped test fails too.
 * @param {string} [passedCommit] the commit on which the same run of the workflow has passed it
 * @throws StepFailed unless it passes
 */
export function requireGate(passedCommit) {
  const commit = readCleanCommit();
  if (passedCommit === commit) return;
  if (passedCommit !== undefined)
    throw refuse(`the gate ran on ${passedCommit}, and not on ${commit}`);
  const options = { cwd: ROOT, stdio: 'inherit', env: { ...process.env, CI: 'true' } };
  if (spawnSync(process.execPath, ['scripts/tests/all.ts'], options).status !== 0)
    throw refuse('the gate has failed. Fix the product or the test, and tag the new commit');
  if (readCleanCommit() !== commit) throw refuse('the commit changed while the gate ran');
}

function readCleanCommit() {
  const changes = git('status', '--porcelain');
  if (changes !== '')
    throw refuse(`these changes are not committed:\n${changes}\nCommit or remove them`);
  return git('rev-parse', 'HEAD');
}

/** @throws StepFailed outside a clone */
function git(...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  throw refuse(`git ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}`);
}

const refuse = (why) => new StepFailed(`Nothing is published, because ${why}.`);
