/** `plan` as a pull request's job runs it, and what a file leaves of other tools' work, on a real coordinator. */
import type { CreatedToken, RoutingResource } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import MarkdownIt from 'markdown-it';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { joined } from '../../../../coordinator/test/support/people.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
await joined(api, 'ada@example.com', { role: 'responder' });
const asked = { body: { name: 'ci', scopes: ['read'] } };
const READER = { TM_TOKEN: (await api.call<CreatedToken>('POST', '/v1/tokens', asked)).body.token };
const ADMIN = { TM_URL: api.url, TM_TOKEN: await network.token() };
const HOST = `127.0.0.1:${await closedPort()}`;

async function run(verb: string, text: string, env: object = {}, ...flags: string[]) {
  const path = join(await scratchFolder(), 'm.yaml');
  await writeFile(path, `apiVersion: trustmonitor/v1\n${text}`);
  return tm([verb, path, ...flags], { env: { ...ADMIN, ...env } });
}

describe('a plan', () => {
  const SECRETS = { PW: 'long-enough', TOKEN: 'abcdefgh1234', HOOK: `http://${HOST}/hook` };
  const FILE = `
owner: shop
defaults: { enabled: false }
channels:
  - { id: chat, type: slack, url: '\${HOOK}' }
  - { id: hook, type: webhook, url: '\${HOOK}' }
personalChannels:
  - { id: ada, person: ada@example.com, by: channel, channel: { id: own, type: slack, url: '\${HOOK}' } }
monitors:
  - { id: db, url: 'postgres://${HOST}/x', postgres: { password: '\${PW}' } }
  - { id: api, url: 'http://${HOST}/', http: { headers: { authorization: 'Bearer \${TOKEN}' } } }
  - { id: plain, enabled: true, url: 'http://${HOST}/' }
`;
  const applied = async (): Promise<void> => {
    const { code, stderr } = await run('apply', FILE, SECRETS);
    expect(code, stderr).toBe(0);
  };

  test('of new resources needs no secrets, which an apply does', async () => {
    const { code, stderr } = await run('plan', FILE, {}, '--exit-code');
    expect([code, stderr]).toEqual([1, expect.stringContaining('Plan: 6 to create.')]);
    expect((await run('apply', FILE)).stderr).toContain('the environment has no PW');
  });

  test.each([
    ['a reader without secrets', READER],
    ['a reader with them', { ...READER, ...SECRETS }],
    ['a writer without them', {}],
  ])('shows %s no change in an unchanged file', async (_who, env) => {
    await applied();
    const { code, stdout, stderr } = await run('plan', FILE, env, '--exit-code');
    expect([code, stderr]).toEqual([0, expect.stringContaining('1 unchanged, 5 not compared.')]);
    expect(stdout).toMatch(/^Not compared.*\n {2}db: postgres.password\n/m);
    expect(stdout).not.toContain('plain');
  });

  test('shows a reader an edit beside a secret, and a secret that is added', async () => {
    await applied();
    const edited = FILE.replace('id: db,', 'id: db, interval: 1m,').replace(
      'id: plain,',
      "id: plain, http: { auth: { bearer: '${TOKEN}' } },",
    );
    const { code, stdout, stderr } = await run('plan', edited, READER, '--exit-code');
    expect([code, stderr]).toEqual([1, expect.stringContaining('2 to update, 4 not compared.')]);
    expect(stdout).toContain('interval: "30s" -> "1m"');
    expect(stdout).not.toContain('not-yet-set');
  });

  test('fails without a variable that is no secret', async () => {
    const text = FILE.replace('authorization:', 'x-env:');
    const { code, stderr } = await run('plan', text, READER, '--exit-code');
    expect([code, stderr]).toEqual([2, expect.stringContaining('the environment has no TOKEN')]);
  });

  test('tells a refusal from a change by its exit code', async () => {
    await applied();
    const { code } = await run('plan', FILE, SECRETS, '--exit-code', '--owner', 'other');
    expect(code).toBe(2);
  });

  test('in Markdown keeps hostile names as text, and has the replay', async () => {
    await applied();
    const name = JSON.stringify('``` <img src=x> [a](b)');
    const edited = FILE.replace(
      'id: plain,',
      `id: plain, name: ${name}, confirm: { after: 5m },`,
    ).replace(/ {2}- \{ id: api.*\n/, '');
    const { stdout } = await run('plan', edited, READER, '--prune', '--format', 'markdown');
    const json = await run('plan', edited, READER, '--prune', '--json');
    const { replay } = JSON.parse(json.stdout) as { replay: { summary: string } };
    const html = new MarkdownIt({ html: true }).render(stdout);
    expect(html).toMatch(/^<h3>Plan for shop: 1 to update, 1 to delete, 4 not compared<\/h3>/);
    expect(html).toContain(
      '<code class="language-diff">- delete monitor api\n! update monitor plain',
    );
    expect(html).toContain('``` &lt;img src=x&gt; [a](b)');
    expect(html).toContain(replay.summary);
    expect(html).toContain('<li>db: postgres.password</li>');
  });
});

test("a file's routing removes only the escalations that a file has applied", async () => {
  const escalation = (id: string) => ({
    name: id,
    match: { labels: { escalation: id } },
    notify: [id],
  });
  const fileOf = (routes: object[], channels = ['filed', 'other']) =>
    `owner: routes\nrouting: ${JSON.stringify({ notify: ['filed'], routes })}\nchannels: ${JSON.stringify(
      channels.map((id) => ({ id, type: 'webhook', url: `http://${HOST}/${id}` })),
    )}`;
  const listNames = async () =>
    (await api.get<RoutingResource>('/v1/routing')).spec.routes?.map(({ name }) => name);
  const put = (routes: object[]) =>
    api.call('PUT', '/v1/routing', { body: { notify: ['filed'], routes } });
  const rest = { name: 'rest', notify: ['filed'] };

  await run('apply', fileOf([escalation('filed'), rest]));
  await put([escalation('other'), escalation('filed'), rest]);
  expect((await run('plan', fileOf([escalation('filed'), rest]), {}, '--exit-code')).code).toBe(0);
  await run('apply', fileOf([rest]));
  expect(await listNames()).toEqual(['other', 'rest']);

  const pruning = await run('apply', fileOf([rest], ['filed']), {}, '--prune-channels');
  expect(pruning.stderr).toContain('the escalation other, which no file has applied, would lose');

  await run('apply', fileOf([escalation('other'), rest]));
  await put([rest]);
  expect(await listNames()).toEqual(['rest']);
  await put([escalation('other'), rest]);
  await run('apply', fileOf([rest]));
  expect(await listNames()).toEqual(['other', 'rest']);
});

test.each(['label=env=prod&label=env=test', 'label=env!=prod'])(
  'the API refuses %s',
  async (query) => {
    expect((await api.call('GET', `/v1/monitors?${query}`)).status).toBe(422);
  },
);
