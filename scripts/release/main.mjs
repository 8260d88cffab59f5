// Builds parts of a release under the repository's name, and prints the commands that publish them:
//   GITHUB_REPOSITORY=owner/name node scripts/release/main.mjs npm|archives|images|chart|docs...
// With --publish it runs them, but only for the tag of this version, and only after the gate has passed on this commit.
// The workflow runs the gate in jobs of its own, and says so with --gate-passed=COMMIT.
import { parseArgs } from 'node:util';
import { requireGate } from './gate.mjs';
import { readRelease } from './names.mjs';
import { PARTS, runCommand } from './parts.mjs';
import { runMain, StepFailed } from '../steps.mjs';

await runMain(async () => {
  const { positionals: parts, values } = parseArgs({ strict: false });
  const { publish, 'gate-passed': passedCommit, ...unknown } = values;
  const areKnown = parts.length > 0 && parts.every((part) => Object.hasOwn(PARTS, part));
  if (!areKnown || Object.keys(unknown).length > 0) {
    throw new StepFailed(
      `usage: node scripts/release/main.mjs ${Object.keys(PARTS).join('|')}... [--publish]`,
    );
  }
  const release = await readRelease(process.env, { isPublishing: publish === true });
  if (publish === true) requireGate(passedCommit);
  else process.stdout.write('--publish runs: npm run test:all\n');
  for (const part of parts) {
    for (const command of await PARTS[part](release)) {
      if (publish === true) runCommand(command);
      else process.stdout.write(`--publish runs: ${command.join(' ')}\n`);
    }
  }
  return 0;
});
