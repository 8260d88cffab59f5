/** A check type that consists of two files and two index lines works everywhere: see toy-type/hooks.mjs. */
// @module-tag scenario
// @module-tag soak
import { listen } from '@trustmonitor/testkit/targets';
import { build } from 'esbuild';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { SOURCE_COORDINATOR } from '../support/program.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const HOOKS = new URL('toy-type/hooks.mjs', import.meta.url).href;
const REGISTER = `import { register } from 'node:module'; register('${HOOKS}');`;
const NODE_OPTIONS = `--no-deprecation --import=data:text/javascript,${encodeURIComponent(REGISTER)}`;

const greeter = await listen(
  createServer((socket) => socket.on('error', () => undefined).end('hello\n')),
);
afterAll(() => greeter.close());
const network = await startNetwork({
  members: [{ region: 'eu-west', group: 'eu-west' }],
  coordinatorScript: SOURCE_COORDINATOR,
  agentScript: join(ROOT, 'packages/agent/src/main.ts'),
  env: () => ({ NODE_OPTIONS }),
});
beforeEach(() => showLogsOnFailure(network, ['eu-west']));

function node(...args: string[]): Promise<{ code: unknown; output: string }> {
  const env = { NODE_OPTIONS, TM_URL: network.api.url, TM_TOKEN_FILE: network.adminTokenFile };
  return new Promise((done) => {
    execFile(process.execPath, args, { cwd: ROOT, env }, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

const tm = (...args: string[]) => node('packages/cli/src/main.ts', ...args);

async function fileWith(word: string): Promise<string> {
  const path = join(dirname(network.adminTokenFile), `${word}.yaml`);
  const toy = { id: 'toy', type: 'toy', host: '127.0.0.1', port: greeter.port, toy: { word } };
  await writeFile(path, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors: [toy] }));
  return path;
}

test('is validated by its schema', async () => {
  const { code, output } = await tm('validate', await fileWith('far-too-long'));

  expect(code).not.toBe(0);
  expect(output).toContain('monitors[0].toy.word');
});

test('is applied, probed, exported and run as a test', async () => {
  expect(await tm('apply', await fileWith('hell'))).toMatchObject({ code: 0 });
  const monitor = () => network.api.call('GET', '/v1/monitors/toy');
  await expect.poll(monitor).toMatchObject({ body: { verdict: 'up' } });

  expect((await tm('export')).output).toMatch(/toy:\s+word: hell\b/);
  expect(await tm('check', `toy://127.0.0.1:${greeter.port}`)).toMatchObject({ code: 0 });
  expect(await tm('check', '--file', await fileWith('bye'))).toMatchObject({
    code: 1,
    output: expect.stringContaining('down'),
  });
});

test('has a tile and a port in the editor, whose monitor the server takes', async () => {
  const { outputFiles } = await build({
    entryPoints: [join(ROOT, 'packages/console/src/model/draft.ts')],
    bundle: true,
    packages: 'external',
    format: 'esm',
    write: false,
  });
  const editor = outputFiles[0]!.text;
  const steps = `
    const before = { name: 'Edited', url: 'http://127.0.0.1/', http: { method: 'HEAD' } };
    const form = { type: 'toy', target: '127.0.0.1', port: '${greeter.port}' };
    const body = applyDraft(before, { ...draftOf(before), ...form });
    console.log(JSON.stringify({ tile: KINDS.at(-1), port: defaultPort('toy'), body }));`;

  const { output } = await node('--input-type=module', '--eval', editor + steps);

  const { body, ...shown } = JSON.parse(output) as { body: object };
  expect(shown).toEqual({ tile: ['toy', 'Toy', 'a greeting'], port: '7' });
  expect(await network.api.call('POST', '/v1/monitors', body)).toMatchObject({
    status: 201,
    body: { check: { type: 'toy', toy: { word: 'hello' } } },
  });
});
