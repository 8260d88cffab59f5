/** A small repository with our scripts, in which tests are planted. It has nothing to build, and needs no judges. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';

const ROOT = resolve(import.meta.dirname, '../../..');

const SKELETON = {
  '.gitignore': 'node_modules\n.cache\n',
  'package.json': '{ "type": "module", "version": "1.0.0" }',
  'scripts/start/bootstrap.mjs': 'export async function bootstrap() {}',
  'scripts/judges/main.mjs': 'export async function installJudges() {}',
  'vitest.config.ts': `const tags = [{ name: 'scenario' }, { name: 'soak' }, { name: 'long', skip: process.env.TM_LONG !== '1' }];
    export default { cacheDir: '.cache/vite', test: { tags, setupFiles: ['test/support/stop-on-interrupt.ts'], maxWorkers: 1, testTimeout: 0 } };`,
};

/** Written out with its `@`, it would tag the file that has it. */
const TAG_COMMENT = 'module-tag';

/** The text of a test file. */
export const testFile = (body: string, tag?: string): string =>
  `${tag === undefined ? '' : `// @${TAG_COMMENT} ${tag}\n`}import { describe, expect, test } from 'vitest';\n${body}\n`;

/** A test's options. The runner, too, would take them for those of the file that has them written out. */
export const tagged = (tag: string): string => `{ tags: '${tag}' }`;

export const PASSES = `test('passes', () => {});`;

/** The name of such a function puts a file among those that start a server. */
export const STARTS_SERVER = `// testPostgres(\n`;

export function plant(files: Readonly<Record<string, string>>) {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'tm-planted-')));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const write = (more: Readonly<Record<string, string>>): void => {
    for (const [file, text] of Object.entries(more)) {
      fs.mkdirSync(dirname(join(root, file)), { recursive: true });
      fs.writeFileSync(join(root, file), text, { mode: 0o755 });
    }
  };
  for (const path of [
    'scripts',
    'packages/testkit/src/skip-reason.ts',
    'test/support/stop-on-interrupt.ts',
  ])
    fs.cpSync(join(ROOT, path), join(root, path), { recursive: true });
  fs.symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  write({ ...SKELETON, ...files });

  // `npm test` installs no browser where it finds one.
  write({ '.cache/bin/chromium': '', '.cache/bin/chromium-headless-shell': '' });
  const base = { PATH: `${root}/.cache/bin:${process.env['PATH']}`, NO_COLOR: '1' };
  const git = (...args: string[]) => execFileSync('git', args, { cwd: root, env: base });
  git('init', '--quiet', '--initial-branch=main');
  git('add', '.');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '-m.');

  /** Starts a script such as `tests/all --shard=1/2`. */
  const start = (command: string, env: NodeJS.ProcessEnv = {}) => {
    const [script, ...args] = command.split(' ');
    const [path = ''] = fs.globSync(`scripts/${script}.{ts,mjs}`, { cwd: root });
    const child = spawn(process.execPath, [path, ...args], {
      cwd: root,
      env: { ...base, ...env },
      detached: true,
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, output }));
    return {
      ended,
      kill: (signal: NodeJS.Signals) => child.kill(signal),
      killGroup: (signal: NodeJS.Signals) => process.kill(-child.pid!, signal),
    };
  };
  const run = (command: string, env?: NodeJS.ProcessEnv) => start(command, env).ended;
  return { root, write, start, run };
}
