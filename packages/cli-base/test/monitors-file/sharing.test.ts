/** What monitors share is written once: in defaults, anchors, subfolders and files of variables. */
import { formatFault } from '@trustmonitor/import/monitors-file';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scratchFolder, tm } from '../../../cli/test/support/harness.ts';
import { loadMonitors, type LoadOptions } from '../../src/monitors-file/load.ts';

const HEAD = 'apiVersion: trustmonitor/v1\n';
const oneMonitor = (id: string) => `${HEAD}monitors: [{ id: ${id}, url: 'https://a.example/' }]`;

async function writeTree(files: Record<string, string>): Promise<string> {
  const folder = await scratchFolder();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

/** The plan's body, or the faults without their file. */
async function load(text: string, env = {}, options: LoadOptions = {}) {
  const result = await loadMonitors(await writeTree({ 'm.yaml': HEAD + text }), env, options);
  if (result.ok) return result.loaded.body;
  return result.faults.map((fault) => formatFault({ ...fault, file: '' }));
}

describe('defaults', () => {
  test('merge maps by key, and give a block only to its type', async () => {
    const body = await load(`
defaults:
  interval: 1m
  group: Shop
  runbook: https://wiki.example/
  labels: { env: prod, tier: 007 }
  dependsOn: [db]
  http: { headers: { X-Env: prod, accept: a }, auth: { bearer: x }, tls: { verify: false } }
monitors:
  - id: a
    url: https://a.example/
    labels: { env: test, team: web }
    http: { headers: { x-env: test }, auth: { basic: { username: u, password: p } }, tls: { serverName: b.example } }
  - { id: db, type: tcp, host: db.example, port: 1, group: null, labels: { tier: null } }`);
    const runbook = 'https://wiki.example/';
    expect(body).toHaveProperty('defaults', { interval: '1m' });
    expect(body).toHaveProperty('monitors', [
      {
        id: 'a',
        url: 'https://a.example/',
        group: 'Shop',
        runbook,
        labels: { env: 'test', tier: '007', team: 'web' },
        dependsOn: ['db'],
        http: {
          headers: { 'x-env': 'test', accept: 'a' },
          auth: { basic: { username: 'u', password: 'p' } },
          tls: { verify: false, serverName: 'b.example' },
        },
      },
      {
        id: 'db',
        type: 'tcp',
        host: 'db.example',
        port: 1,
        runbook,
        labels: { env: 'prod' },
        dependsOn: [],
      },
    ]);
  });

  test('give way to what a monitor says in another field', async () => {
    const body = await load(`
defaults: { expected_status: 200, http: { auth: { bearer: x } } }
monitors: [{ url: 'https://u:p@a.example/', assertions: [status == 404] }]`);
    expect(body).toHaveProperty('monitors', [
      { url: 'https://u:p@a.example/', assertions: ['status == 404'], http: {} },
    ]);
  });

  test.each([
    ['{ url: "https://b.example/" }', /^:2:13 defaults.url: cannot be a default; .*merge key/],
    ['{ http: { methd: GET } }', /^:2:21 defaults.http.methd: .*did you mean "method"/],
    ['{ http: { headers: { "a b": c } } }', /^:2:39 defaults.http.headers.a b: is not a header/],
  ])('%s is one fault, in the defaults', async (defaults, fault) => {
    const text = `defaults: ${defaults}\nmonitors: [{ url: 'https://a.example/' }, { url: 'https://c.example/' }]`;
    expect(await load(text)).toEqual([expect.stringMatching(fault)]);
  });

  test('leave a faulty monitor its own faults', async () => {
    const text = 'defaults: { group: g }\nmonitors: [{ type: htp, name: a }, { url: [1] }, 3]';
    expect(await load(text)).toEqual(
      ['[0].type', '[1].url', '[2]'].map((field): unknown => expect.stringContaining(field)),
    );
  });
});

describe('anchors', () => {
  test('are read where they are used, with own keys first, and then the earlier map', async () => {
    const text = `
x-unused: \${UNSET}
x-web: &web { group: 404, runbook: '$\${LITERAL}', retries: 1 }
x-slow: &slow { <<: *web, retries: 2, timeout: 20s }
monitors:
  - { retries: 3, <<: *slow, url: 'https://a.example/' }
  - { <<: [*web, *slow], url: 'https://b.example/' }`;
    const shared = { group: '404', runbook: '${LITERAL}', timeout: '20s' };
    expect(await load(text)).toHaveProperty('monitors', [
      { ...shared, retries: 3, url: 'https://a.example/' },
      { ...shared, retries: 1, url: 'https://b.example/' },
    ]);
  });

  test.each([
    ['{ intervall: 1m }', ':2:11 monitors[0].intervall: is not a known field'],
    ['{ group: "${G}" }', ':2:18 monitors[0].group: the environment has no G'],
  ])('a fault in %s is reported once, at its line', async (anchor, fault) => {
    const text = `x-a: &a ${anchor}\nmonitors: [{ <<: *a, url: 'https://a.example/' }, { <<: *a, url: 'https://b.example/' }]`;
    expect(await load(text)).toEqual([expect.stringContaining(fault)]);
  });

  test('only maps can be merged', async () => {
    expect(await load('monitors: [{ <<: a }]')).toEqual([expect.stringContaining('takes a map')]);
  });
});

describe('a selection', () => {
  const TEXT = `
owner: \${OWNER}
defaults: { labels: { tier: web }, postgres: { password: '\${DB_PASSWORD}' } }
channels: [{ id: ops, type: slack, url: '\${SLACK}' }]
monitors:
  - { id: shop, url: 'https://a.example/' }
  - { id: db, url: 'postgres://\${DB_HOST}/x', labels: { tier: db } }`;
  const ofTier = (tier: string): LoadOptions => ({
    select: ({ labels }) => labels['tier'] === tier,
  });

  test('needs only the variables of its monitors', async () => {
    expect(await load(TEXT, {}, ofTier('web'))).toMatchObject({ monitors: [{ id: 'shop' }] });
    expect(await load(TEXT, {}, ofTier('none'))).toMatchObject({ monitors: [] });
    expect(await load(TEXT, {}, ofTier('db'))).toEqual([
      expect.stringContaining('no DB_PASSWORD'),
      expect.stringContaining('no DB_HOST'),
    ]);
  });

  test('matches an accent however it is saved', async () => {
    const text = TEXT.replace('tier: web', 'tier: cafe\u0301');
    expect(await load(text, {}, ofTier('caf\u00E9'))).toMatchObject({ monitors: [{ id: 'shop' }] });
  });

  test('does not pass over a monitor whose label has no value', async () => {
    const text = TEXT.replace('tier: db', "tier: '${TIER}'");
    expect(await load(text, {}, ofTier('web'))).toEqual([expect.stringContaining('no TIER')]);
  });
});

test('subfolders, links and several paths are read, each file once', async () => {
  const root = await writeTree({
    'monitors/a.yaml': oneMonitor('a'),
    'monitors/db/deep/b.yml': oneMonitor('b'),
    'monitors/.github/workflow.yaml': 'on: push',
    'linked/c.yaml': oneMonitor('c'),
    'd.yaml': oneMonitor('d'),
  });
  await symlink(join(root, 'linked'), join(root, 'monitors/more'));
  await symlink(join(root, 'monitors'), join(root, 'monitors/db/circle'));
  const paths = ['monitors', 'd.yaml', 'linked/c.yaml'].map((path) => join(root, path));
  expect(await loadMonitors(paths, {})).toMatchObject({
    loaded: { body: { monitors: ['a', 'b', 'c', 'd'].map((id) => ({ id })) } },
  });
  await symlink(join(root, 'gone'), join(root, 'monitors/broken'));
  await expect(loadMonitors(paths, {})).rejects.toThrow('broken cannot be read');
});

describe('--env-file', () => {
  const MONITORS = `${HEAD}monitors: [{ name: '\${A} \${B} \${C}', url: 'https://a.example/' }]`;

  test('yields to a later file, and to a variable that has a value', async () => {
    const root = await writeTree({
      'm.yaml': MONITORS,
      'all.env': '\uFEFFA=1\r\nB=1\r\nC=1 # note\r\n',
      'prod.env': 'export B="2#"\nC=2',
    });
    const envFile = [join(root, 'all.env'), join(root, 'prod.env')];
    expect(await loadMonitors(root, { A: '', C: '3' }, { envFile })).toMatchObject({
      loaded: { body: { monitors: [{ name: '1 2# 3' }] } },
    });
  });

  test.each([
    ['A=pass#word', 'the value of A has a #'],
    ['TM_URL=https://staging.example', 'TM_URL has no effect here'],
  ])('refuses %s', async (line, message) => {
    const root = await writeTree({ 'm.yaml': MONITORS, 'a.env': line });
    const { code, stderr } = await tm(['validate', root, '--env-file', join(root, 'a.env')]);
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
