/** Finds the machine's browser, and whether it can be isolated, once when the agent starts. */
import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { excerpt, messageOf } from '../failure.ts';
import { innerWall, outerWall, wouldShow } from './sandbox.ts';

export interface BrowserSettings {
  /** `auto`, `off`, a program's path, or `unix:PATH` for a runner that systemd starts. */
  readonly browser: string;
  /** False: the operator accepts Chromium's own sandbox as the only one. */
  readonly isIsolated: boolean;
  /** The folder of the agent's keys. */
  readonly hidden: string;
  /** The value of `PATH`. */
  readonly searchPath: string;
}

/** How to get a runner. */
export type Launch = { readonly command: readonly string[] } | { readonly socket: string };

export type Found =
  | { readonly launch: Launch; readonly program: string; readonly protection: string }
  | { readonly missing: string };

/** The headless shell is first, because it takes less than half of the CPU time. */
const PROGRAMS = [
  'chromium-headless-shell',
  'chrome-headless-shell',
  '/usr/lib64/chromium-browser/headless_shell',
  'chromium',
  'chromium-browser',
  'google-chrome-stable',
  'google-chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url)).replace(/[/\\]$/, '');
const RUNNER = fileURLToPath(import.meta.resolve('./runner/main.ts'));

/** How bubblewrap fails where AppArmor restricts user namespaces. */
const BY_APPARMOR = /setting up uid map: Permission denied|Failed RTM_NEWADDR/;

const OPT_OUT = 'or accept less protection with TM_BROWSER_ISOLATION=off.';

export async function findBrowser(settings: BrowserSettings): Promise<Found> {
  const { browser, searchPath } = settings;
  if (browser === 'off') return { missing: 'TM_BROWSER is off.' };
  if (browser.startsWith('unix:')) return findService(browser.slice('unix:'.length));
  if (!existsSync(RUNNER)) {
    return { missing: 'The agent was installed without one: run `trustmonitor-agent browser on`.' };
  }
  const program = findProgram(browser === 'auto' ? PROGRAMS : [browser], searchPath);
  if (program === undefined) {
    return browser === 'auto'
      ? {
          missing:
            'Install Chromium and bubblewrap, and restart the agent. In a container, use the browser image.',
        }
      : { missing: excerpt(`TM_BROWSER names no program that can be run: ${browser}.`, 300) };
  }
  const runner = [realpathSync(process.execPath), '--max-old-space-size=256', RUNNER, program];
  if (settings.isIsolated) return isolate(runner, program, settings);
  if (process.getuid?.() === 0) {
    return {
      missing: 'Chromium has no sandbox as root: unset TM_BROWSER_ISOLATION, or use another user.',
    };
  }
  return { launch: { command: runner }, program, protection: 'only by Chromium’s own sandbox' };
}

function findService(socket: string): Found {
  try {
    accessSync(socket, constants.W_OK);
    return { launch: { socket }, program: socket, protection: 'as another user, by its service' };
  } catch (error) {
    return { missing: excerpt(`The browser’s service is not there: ${messageOf(error)}.`, 300) };
  }
}

async function isolate(
  runner: readonly string[],
  program: string,
  { hidden, searchPath }: BrowserSettings,
): Promise<Found> {
  if (process.platform !== 'linux') {
    return { missing: `A browser can be isolated only on Linux: use an agent there, ${OPT_OUT}` };
  }
  const bwrap = findProgram(['bwrap'], searchPath);
  if (bwrap === undefined) {
    return {
      missing: `Install bubblewrap, which isolates the browser, and restart the agent, ${OPT_OUT}`,
    };
  }
  const folder = dirname(program);
  const paths = [...runner.slice(0, 1), bwrap, PACKAGE, ...playwrightFolder(), folder];
  // `check --local` may have no data folder.
  if (existsSync(hidden) && wouldShow(realpathSync(hidden), paths)) {
    return {
      missing: 'The browser would see the agent’s keys: move TM_DATA_DIR away from programs.',
    };
  }
  const outer = outerWall(bwrap, paths);
  const inner = innerWall(bwrap, [folder]);
  // A wrapper of a snap fails here too.
  const refusal = await whyFails([...outer, ...inner, program, '--version']);
  if (refusal !== null) {
    const advice = BY_APPARMOR.test(refusal)
      ? 'On Ubuntu, bwrap needs an AppArmor profile: see'
      : 'See';
    return {
      missing: `The browser does not start in isolation (${refusal}). ${advice} docs/browser.md.`,
    };
  }
  const user = process.getuid?.() === 0 ? 'as the user nobody' : 'under the agent’s user id';
  const command = [...outer, ...runner, bwrap];
  return { launch: { command }, program, protection: `in namespaces, ${user}` };
}

/** None in a release, which has Playwright beside the runner. */
function playwrightFolder(): string[] {
  if (existsSync(join(dirname(RUNNER), 'playwright'))) return [];
  return [dirname(createRequire(RUNNER).resolve('playwright-core/package.json'))];
}

export const RUNNER_ENVIRONMENT = { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', LANG: 'C.UTF-8' };

async function whyFails([file = '', ...args]: readonly string[]): Promise<string | null> {
  try {
    const limits = { timeout: 20_000, killSignal: 'SIGKILL' } as const;
    await promisify(execFile)(file, args, { ...limits, env: RUNNER_ENVIRONMENT });
    return null;
  } catch (error) {
    const { stderr = '' } = error as { stderr?: string };
    return excerpt(stderr.trim().split('\n').at(-1) || 'it printed no reason', 180);
  }
}

/** The paths of the browser and of bubblewrap. */
export const findBrowserPrograms = (searchPath: string): (string | undefined)[] =>
  [PROGRAMS, ['bwrap']].map((names) => findProgram(names, searchPath));

export function findProgram(names: readonly string[], searchPath: string): string | undefined {
  const folders = searchPath.split(delimiter).filter((folder) => isAbsolute(folder));
  const found = names
    .flatMap((name) => (isAbsolute(name) ? [name] : folders.map((folder) => join(folder, name))))
    .find(isExecutable);
  return found === undefined ? undefined : realpathSync(found);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
