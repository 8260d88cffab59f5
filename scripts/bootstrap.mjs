// From a bare clone to built packages: checks Node, installs, compiles. Built-ins only.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buildConsole } from './build-console.mjs';
import { buildPage } from './build-page.mjs';
import { buildFunctions } from './build-functions.mjs';
import { buildVerifier } from './build-verifier.mjs';
import { compile } from './compile.mjs';
import { isInstalled } from './installed.mjs';
import { lastLines, ROOT, runQuietly, StepFailed, withSeconds } from './steps.mjs';

const OLDEST_NODE = [20, 19];

/**
 * Installs and builds the repository. Returns quickly if both are up to date.
 * @throws StepFailed with the end of the failing tool's output and what to do
 */
export async function bootstrap() {
  checkNode(process.versions.node);
  if (!(await isInstalled(ROOT))) await install();
  await build();
}

function checkNode(version) {
  const [major, minor] = version.split('.').map(Number);
  const [oldestMajor, oldestMinor] = OLDEST_NODE;
  if (major > oldestMajor || (major === oldestMajor && minor >= oldestMinor)) return;
  throw new StepFailed(
    `TrustMonitor needs Node ${OLDEST_NODE.join('.')} or newer, and this is Node ${version}.\n` +
      'Install a newer one from nodejs.org or with your version manager, then try again.',
  );
}

async function install() {
  if (!existsSync(join(ROOT, 'package-lock.json'))) {
    throw new StepFailed('package-lock.json is missing: this is not a whole checkout.');
  }
  const result = await withSeconds('installing dependencies (npm ci)', () => npm(['ci']));
  if (result.ok) return;
  throw new StepFailed(
    `${npmErrors(result.output)}\n\n` +
      'npm ci failed; the reason is above. If it is the network, check `npm ping` and your proxy ' +
      'settings; if it is a permission, check who owns node_modules. Then run the same command again.',
  );
}

/** npm prints the reason first, followed by lengthy usage text. */
function npmErrors(output) {
  const errors = output.split('\n').filter((line) => line.startsWith('npm error'));
  return errors.length === 0 ? lastLines(output) : errors.slice(0, 15).join('\n');
}

/** Uses the npm that started this script, or else the one on PATH. */
function npm(args) {
  const running = process.env.npm_execpath;
  return running?.endsWith('.js') === true
    ? runQuietly(process.execPath, [running, ...args])
    : runQuietly('npm', args);
}

async function build() {
  // The console and the pages build from source, in parallel. If both fail, the compiler's error is clearer.
  const sites = buildConsole().then(buildPage);
  const [result] = await Promise.all([
    // Checking types would double the time, and `npm run check` does it.
    withSeconds('building (tsc -b)', () => compile(['--noCheck'])),
    sites.catch(() => undefined),
  ]);
  if (result.ok) {
    await sites;
    await buildVerifier();
    await buildFunctions();
    return;
  }
  throw new StepFailed(
    `${lastLines(result.output)}\n\n` +
      'The build failed; the reason is above. If you have changed no source, remove ' +
      'node_modules and packages/*/dist and run the same command again.',
  );
}
