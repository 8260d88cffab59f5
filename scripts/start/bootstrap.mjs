// From a bare clone to the bundled program: checks Node, installs, builds. Built-ins only.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInstalled } from './installed.mjs';
import { MEMORY_ADVICE, requireRoom, sizeEnvironment } from './room.mjs';
import {
  lastLines,
  ROOT,
  runMain,
  runNpm,
  runQuietly,
  StepFailed,
  withSeconds,
} from '../steps.mjs';

const OLDEST_NODE = 26;

/**
 * Installs and builds the repository. Returns quickly if both are up to date.
 * @param {{ needsTools?: boolean }} [options] as for `install`
 * @throws StepFailed with the end of the failing tool's output and what to do
 */
export async function bootstrap(options) {
  await install(options);
  // Imported only now: it is TypeScript, and `install` has checked the version of Node.js.
  const { digestSources, isBuiltFrom, PROGRAM, writeVersions } =
    await import('../build/freshness.ts');
  if (isBuiltFrom(digestSources())) return writeVersions(PROGRAM);
  requireRoom('build');
  // In its own process, because the bundler keeps hundreds of megabytes until that ends.
  const result = await withSeconds('building', () =>
    runQuietly(process.execPath, ['scripts/build/program.ts'], sizeEnvironment()),
  );
  if (result.ok) return;
  requireNotKilled('The build', result);
  throw new StepFailed(
    `${lastLines(result.output)}\n\n` +
      'The build failed; the reason is above. If you have changed no source, remove ' +
      'node_modules and run the same command again.',
  );
}

/** What Node.js and esbuild leave behind without memory. A process that the kernel kills prints nothing. */
const WITHOUT_MEMORY = /out of memory|The service (?:was stopped|is no longer running)/;

function requireNotKilled(what, { signal, output }) {
  if (signal !== 'SIGKILL' && !WITHOUT_MEMORY.test(output)) return;
  throw new StepFailed(`${what} was killed, most likely because memory ran out.\n${MEMORY_ADVICE}`);
}

function checkNode(version) {
  if (Number.parseInt(version, 10) >= OLDEST_NODE) return;
  throw new StepFailed(
    `TrustMonitor needs Node ${OLDEST_NODE} or newer, and this is Node ${version}.\n` +
      'Install a newer one from nodejs.org or with your version manager, then try again.',
  );
}

/** A clone that is older than the rule in .gitattributes keeps CRLF in the files that no pull has changed. */
function checkLineEnds() {
  const converted = ['LICENSE', 'packages/coordinator/pages/install.sh']
    .map((name) => join(ROOT, name))
    .find((file) => existsSync(file) && readFileSync(file, 'utf8').includes('\r\n'));
  if (converted === undefined) return;
  throw new StepFailed(
    `${converted} has Windows line ends (CRLF), and such a checkout builds a broken installer.\n` +
      'Clone the repository again. Or commit your changes, and run `git rm -rq --cached .` and `git reset --hard`.',
  );
}

/** @param {{ needsTools?: boolean }} [options] without tools, only what running needs: no compiler, linter or test runner */
export async function install({ needsTools = true } = {}) {
  checkNode(process.versions.node);
  checkLineEnds();
  if (await isInstalled(ROOT, needsTools)) return;
  if (!existsSync(join(ROOT, 'package-lock.json'))) {
    throw new StepFailed('package-lock.json is missing: this is not a whole checkout.');
  }
  requireRoom(existsSync(join(ROOT, 'node_modules')) ? 'build' : 'install');
  // `npm ci` empties node_modules first, from which a running stack may have its PostgreSQL.
  const command = (await isInstalled(ROOT, false)) ? ['install', '--no-save'] : ['ci'];
  const hasTools = existsSync(join(ROOT, 'node_modules/vitest'));
  const result = await withSeconds(`installing dependencies (npm ${command[0]})`, () =>
    runNpm(
      [...command, needsTools || hasTools ? '--include=dev' : '--omit=dev'],
      sizeEnvironment(),
    ),
  );
  if (result.ok) return;
  requireNotKilled('npm', result);
  throw new StepFailed(
    `${npmErrors(result.output)}\n\n` +
      'npm failed; the reason is above. If it is the network, check `npm ping` and your proxy ' +
      'settings; if it is a permission, check who owns node_modules. Then run the same command again.',
  );
}

/** npm prints the reason first, followed by lengthy usage text. */
function npmErrors(output) {
  const errors = output.split('\n').filter((line) => line.startsWith('npm error'));
  return errors.length === 0 ? lastLines(output) : errors.slice(0, 15).join('\n');
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url))
  await runMain(() => bootstrap({ needsTools: false }));
