// `npm run test:first-try`: what a newcomer does with a bare clone, on whichever system this is. Built-ins only.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT, runNpm, withSeconds } from '../steps.mjs';

const IS_WINDOWS = process.platform === 'win32';
const RELEASED = join(ROOT, 'packages/evidence/test/fixture/released');
const run = promisify(execFile);

const folder = await mkdtemp(join(tmpdir(), 'first try '));
try {
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  await withSeconds('npm start', IS_WINDOWS ? expectAdvice : takeTour);
  const program = await withSeconds('npm pack, npm install -g', installPackage);
  await withSeconds('verify, check --local', () => useWithoutServer(program));
} finally {
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}

async function expectAdvice() {
  const { ok, output } = await runNpm(['start']);
  assert(!ok && output.includes('use WSL'), output);
}

async function takeTour() {
  const { server, address } = await listen();
  await once(server.close(), 'close');
  const withoutLocale = Object.entries(process.env).filter(([name]) => !/^(LANG|LC_)/.test(name));
  const data = join(folder, 'data');
  const env = { ...Object.fromEntries(withoutLocale), TM_DATA_DIR: data, TM_HTTP_ADDR: address };
  const trustmonitor = (...args) =>
    run(process.execPath, [join(ROOT, 'bin/trustmonitor.js'), ...args], { env });
  const stack = spawn('npm', ['start'], { cwd: ROOT, env, stdio: ['ignore', 'inherit', 'pipe'] });
  const ended = once(stack, 'close');
  try {
    await untilRunning(stack);
    await checkServedFiles(`http://${address}`);
    await trustmonitor('demo', 'break', '--wait');
    const evidence = join(folder, 'evidence.json');
    await writeFile(evidence, (await trustmonitor('evidence', 'demo-shop')).stdout);
    await trustmonitor('verify', evidence, '--root', join(data, 'root.json'));
  } finally {
    stack.kill('SIGINT');
    await ended;
  }
  assert.equal(stack.exitCode, 0);
}

function untilRunning(stack) {
  return new Promise((resolve, reject) => {
    let log = '';
    stack.stderr.on('data', (chunk) => {
      log += chunk;
      if (log.includes('is running.')) resolve();
    });
    stack.once('close', () => reject(new Error(`npm start ended:\n${log}`)));
  });
}

/** CRLF breaks both: a shell refuses it, and a browser hashes a style sheet without it. */
async function checkServedFiles(url) {
  const get = async (path) => (await fetch(url + path)).text();
  await writeFile(join(folder, 'install.sh'), await get('/install'));
  await run('sh', ['-n', join(folder, 'install.sh')]);
  const page = await get('/verify');
  const style = /<style>([^]*?)<\/style>/.exec(page)[1].replaceAll('\r\n', '\n');
  assert(
    page.includes(createHash('sha256').update(style).digest('base64')),
    'the policy of /verify forbids its styles',
  );
}

/** Returns the installed command's script. */
async function installPackage() {
  const npm = async (...args) => {
    const { ok, output } = await runNpm(args);
    assert(ok, output);
  };
  await npm('pack', '--pack-destination', folder);
  const tarball = (await readdir(folder)).find((name) => name.endsWith('.tgz'));
  await npm('install', '-g', '--prefix', folder, join(folder, tarball));
  return join(folder, IS_WINDOWS ? '' : 'lib', 'node_modules/trustmonitor/bin/trustmonitor.js');
}

async function useWithoutServer(program) {
  const trustmonitor = (...args) => run(process.execPath, [program, ...args], { cwd: folder });
  const verified = await trustmonitor(
    'verify',
    join(RELEASED, 'incident.bundle'),
    '--root',
    join(RELEASED, 'root.json'),
  );
  assert.match(verified.stderr, /PASSED/);
  const { server, address } = await listen();
  try {
    const check = ['check', `http://${address}/`, '--local', '--assert'];
    await trustmonitor(...check, 'status == 200');
    await assert.rejects(trustmonitor(...check, 'status == 204'), { code: 1 });
  } finally {
    server.close();
  }
}

async function listen() {
  const server = createServer((_request, response) => response.end('ok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, address: `127.0.0.1:${server.address().port}` };
}
