import { closedPort } from '@trustmonitor/testkit/targets';
import { describe, expect, test } from 'vitest';
import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { ApiClient } from '../../src/api/client.ts';
import { locateApi, type ApiOptions } from '../../src/api/locate.ts';
import { listen, stop } from '../../../supervisor/src/demo-target/shop.ts';
import { readSettings } from '../../src/settings.ts';
import { fakeApi, problem, type FakeResponse } from '../../../cli/test/support/fake-api.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';

const CLOSED_PORT = await closedPort();
const STACK_URLS = ['127.0.0.1', 'localhost'].map((host) => `http://${host}:${CLOSED_PORT}`);
const TOKEN = 'tm_secret';
const region = (name: string) => ({
  id: name,
  region: name,
  group: `${name}-group`,
  agents: 1,
  alive: 1,
  flagged: 0,
  agreement: null,
  quarantine: null,
  sharesMachineWith: [],
  drain: null,
  location: null,
});

function clientOf(url: string): ApiClient {
  return new ApiClient({ url: new URL(url), token: TOKEN });
}

async function clientWith(answer: FakeResponse): Promise<ApiClient> {
  return clientOf((await fakeApi(() => answer)).url);
}

describe('the API client', () => {
  test('sends the token and follows pagination', async () => {
    const api = await fakeApi(({ url }) => ({
      body: url.includes('cursor=c1')
        ? { data: [region('us-east')], nextCursor: null }
        : { data: [region('eu-west')], nextCursor: 'c1' },
    }));
    expect(await clientOf(api.url).regions()).toEqual([region('eu-west'), region('us-east')]);
    expect(api.asked.map(({ url }) => url)).toEqual([
      '/v1/regions?limit=200',
      '/v1/regions?limit=200&cursor=c1',
    ]);
    expect(api.asked[0]?.authorization).toBe(`Bearer ${TOKEN}`);
  });

  test('passes on the limit', async () => {
    const api = await fakeApi(() => ({ body: { data: [], nextCursor: null } }));
    await clientOf(api.url).rounds('shop', { limit: 5 });
    expect(api.asked[0]?.url).toBe('/v1/monitors/shop/rounds?limit=5');
  });

  test('returns evidence byte for byte', async () => {
    const client = await clientWith({ body: '{ "spelling":  "kept" }' });
    expect(new TextDecoder().decode(await client.evidence('latest', 'bundle'))).toBe(
      '{ "spelling":  "kept" }',
    );
  });

  test('rejects a response that violates the schema, naming the field', async () => {
    const client = await clientWith({ body: { data: [{ region: 'x' }], nextCursor: null } });
    await expect(client.regions()).rejects.toMatchObject({
      code: 'message.malformed',
      where: expect.stringMatching(/^\/data\/0\//),
    });
  });

  test('validates plan responses', async () => {
    const client = await clientWith({
      body: { owner: 'default', changes: [{ id: 'a', action: 7, previousOwner: null }] },
    });
    const body = { monitors: [], defaults: {}, channels: [] };
    await expect(client.plan(body)).rejects.toMatchObject({ code: 'message.malformed' });
  });

  test('accepts 503 from the readiness check', async () => {
    const checks = [{ name: 'database', ok: false, detail: 'gone' }];
    const client = await clientWith({ status: 503, body: { status: 'failing', checks } });
    expect(await client.readiness()).toEqual({ status: 'failing', checks });
  });

  test('keeps ids from reaching other paths', async () => {
    const api = await fakeApi(() => problem(404, 'not_found'));
    await expect(clientOf(api.url).incident('../tokens?x=1')).rejects.toThrow();
    expect(api.asked[0]?.url).toBe('/v1/incidents/..%2Ftokens%3Fx%3D1');
  });
});

describe('an error response:', () => {
  test('keeps its code, hint and fields', async () => {
    const errors = [{ pointer: '/monitors/0/quorum', detail: 'is too large' }];
    const client = await clientWith(
      problem(422, 'quorum.unreachable', { hint: 'lower it', errors }),
    );
    await expect(client.monitors()).rejects.toMatchObject({
      code: 'quorum.unreachable',
      message: 'what happened in this case',
      hint: 'lower it',
      fields: errors,
    });
  });

  test.each([
    [401, 'auth.refused'],
    [403, 'auth.forbidden'],
    [404, 'not_found'],
    [409, 'conflict'],
    [422, 'input.invalid'],
    [429, 'rate.limited'],
    [503, 'api.unreachable'],
  ])('%i with an unknown code becomes %s', async (status, code) => {
    const client = await clientWith(problem(status, 'code.of_tomorrow'));
    await expect(client.monitors()).rejects.toMatchObject({ code });
  });

  test('a proxy error page is reported as unreachable', async () => {
    const client = await clientWith({ status: 502, body: '<html>Bad Gateway</html>' });
    await expect(client.monitors()).rejects.toMatchObject({
      code: 'api.unreachable',
      hint: expect.stringContaining('proxy'),
    });
  });

  test('a redirect is not followed, so the token cannot leak', async () => {
    const client = await clientWith({ status: 302, body: '' });
    await expect(client.monitors()).rejects.toMatchObject({ code: 'input.malformed' });
  });
});

describe('the API is unreachable', () => {
  test('when nothing listens', async () => {
    const server = createHttpServer();
    const port = await listen(server, 0);
    await stop(server);
    await expect(clientOf(`http://127.0.0.1:${port}`).monitors()).rejects.toMatchObject({
      code: 'api.unreachable',
      message: `the API at http://127.0.0.1:${port} does not answer: the connection was refused`,
    });
  });

  test('when the server hangs up', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as { port: number };
    try {
      await expect(clientOf(`http://127.0.0.1:${port}`).monitors()).rejects.toMatchObject({
        code: 'api.unreachable',
      });
    } finally {
      await new Promise((resolve) => server.close(resolve));
    }
  });
});

describe('locating the API', () => {
  /** Its coordinators are down. */
  async function folderWithStack(): Promise<string> {
    const folder = await scratchFolder();
    const coordinators = STACK_URLS.map((url, i) => ({ url, pid: i + 1 }));
    const apiUrl = coordinators[0]?.url;
    const stack = { apiUrl, coordinators, natsUrl: '', pids: {}, demo: null };
    await writeFile(join(folder, 'stack.json'), JSON.stringify(stack));
    await writeFile(join(folder, 'admin.token'), 'local-token\n');
    return folder;
  }

  const locate = (options: ApiOptions, env: NodeJS.ProcessEnv = {}) =>
    locateApi(options, readSettings(env, '0', 'trustmonitor'));

  test('uses the files of the local stack', async () => {
    const { url, token } = await locate({ data: await folderWithStack() });
    expect([url.origin, token]).toEqual([STACK_URLS[0], 'local-token']);
  });

  test('prefers flags to variables', async () => {
    const file = join(await scratchFolder(), 'token');
    await writeFile(file, 'from-file');
    const env = { TM_URL: 'http://env.example', TM_TOKEN: 'from-env' };
    const flags = { url: 'http://flag.example', tokenFile: file, data: '/nonexistent' };
    expect(await locate(flags, env)).toMatchObject({ token: 'from-file' });
    expect((await locate(flags, env)).url.hostname).toBe('flag.example');
    expect(await locate({ data: '/nonexistent' }, env)).toMatchObject({ token: 'from-env' });
  });

  test('sends the local admin token to no other server', async () => {
    const data = await folderWithStack();
    await expect(locate({ data, url: 'http://elsewhere.example' })).rejects.toMatchObject({
      code: 'auth.missing',
    });
    for (const url of STACK_URLS) {
      expect(await locate({ data, url })).toMatchObject({ token: 'local-token' });
    }
    await expect(locate({ data, url: 'http://127.0.0.1:7072' })).rejects.toMatchObject({
      code: 'auth.missing',
    });
  });

  test('names the data folder if no stack is running', async () => {
    await expect(locate({ data: '/nonexistent/data' })).rejects.toMatchObject({
      code: 'stack.not_running',
      message: 'no stack runs in /nonexistent/data',
    });
  });

  test.each(['shop', 'ftp://x', ''])('rejects the URL "%s"', async (url) => {
    const code = 'config.invalid';
    await expect(locate({ url, data: '/nonexistent' })).rejects.toMatchObject({ code });
  });

  test('fails if the token file is missing', async () => {
    await expect(
      locate({ url: 'http://x', tokenFile: '/nonexistent/token' }),
    ).rejects.toMatchObject({ code: 'auth.missing', where: '/nonexistent/token' });
  });
});
