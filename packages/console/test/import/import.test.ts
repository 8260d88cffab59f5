/** Importing in the browser. The sqlite3 CLI writes the database. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PlanInput, parserOf } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { afterAll, describe, expect, test } from 'vitest';
import { candidatesOf, pagesOf, planOf } from '../../src/import/plan.ts';
import type { StoredTarget } from '../../src/import/place-monitors.ts';
import { PASTED, readFiles } from '../../src/import/read-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'tm-sqlite-'));
afterAll(() => rmSync(folder, { recursive: true }));
const sqlite = (name: string, input: string): string =>
  execFileSync('sqlite3', ['-bail', '-json', name], {
    cwd: folder,
    input,
    encoding: 'utf8',
    maxBuffer: 1e8,
  });
const fileOf = (name: string): File => new File([readFileSync(join(folder, name))], name);

const none = new Set<string>();
const having = (...monitors: StoredTarget[]) => ({
  monitor: new Map(monitors.map((one) => [one.id ?? '', one])),
  channel: none,
  maintenance: none,
  page: none,
});
const EMPTY = having();

describe.skipIf(
  because('sqlite3 is not installed', spawnSync('sqlite3', ['-version']).status !== 0),
)('a database (needs sqlite3)', { tags: 'scenario' }, () => {
  test('of a running Uptime Kuma is read with its log, its secrets included', async () => {
    sqlite(
      'live.db',
      `pragma journal_mode = wal;
       create table monitor (id integer primary key, name, type, url, headers, auth_method, basic_auth_user, basic_auth_pass);
       create table notification (id integer primary key, name, config);
       create table monitor_notification (monitor_id, notification_id);
       insert into notification values (4, 'Chat', '{"type":"slack","slackwebhookURL":"https://chat.example/x"}');
       insert into monitor_notification values (8, 4);
       insert into monitor values (7, 'Shop', 'http', 'https://a.example/', null, 'basic', 'me', 'first');
       pragma wal_checkpoint(truncate);
       insert into monitor values (8, 'Shop', 'http', 'https://b.example/', '{"X-Key":"second"}', null, null, null);
.shell cp live.db kuma.db && cp live.db-wal kuma.db-wal
`,
    );
    const [database, log] = [fileOf('kuma.db'), fileOf('kuma.db-wal')];
    const source = await readFiles([log, database]);
    const plan = planOf(source, candidatesOf(source, EMPTY, new Map()), EMPTY);
    expect(parserOf(PlanInput).parse(plan)).toMatchObject({
      channels: [{ id: 'chat', url: 'https://chat.example/x' }],
      monitors: [
        { http: { auth: { basic: { password: { secret: 'first' } } } } },
        { http: { headers: { 'x-key': { secret: 'second' } } }, alerts: [{ notify: 'chat' }] },
      ],
    });
    const torn = new File([log.slice(0, -4), 'torn'], log.name);
    expect((await readFiles([database, torn])).imported.monitors).toHaveLength(1);
    await expect(readFiles([new File([database.slice(0, 5_000)], 'kuma.db')])).rejects.toThrow(
      'it is truncated',
    );
  });
});

test('asks for variables, and neither replaces nor mutes a monitor that exists', async () => {
  const config = `maintenance: { start: '23:00', duration: 1h }
endpoints:
  - { name: Shop, url: 'https://shop.example/', conditions: ['[STATUS] == 200'] }
  - { name: API, url: 'https://\${HOST}/', conditions: ['[STATUS] == 200'] }`;
  const source = await readFiles([new File([config], 'config.yaml')]);
  const existing = having({ id: 'shop', name: 'Shop', url: 'https://shop.example/' });
  expect(candidatesOf(source, existing, new Map()).monitors).toMatchObject([
    { state: 'exists' },
    { state: 'incomplete', asks: ['HOST'] },
  ]);
  const { monitors } = candidatesOf(source, existing, new Map([['HOST', 'api.example']]));
  const plan = planOf(
    source,
    { monitors: monitors.filter(({ state }) => state === 'ready'), channels: [] },
    existing,
  );
  expect(parserOf(PlanInput).parse(plan)).toMatchObject({
    monitors: [{ url: 'https://api.example/' }],
    maintenance: [{ selector: { monitors: ['api'] } }],
  });
});

const url = 'https://shop.example/';
test.each([
  ['Uptime Kuma', { monitorList: [{ id: 1, name: 'Shop', type: 'http', url }] }],
  ['UptimeRobot', { data: [{ id: 1, friendlyName: 'Shop', type: 'HTTP', url }] }],
  ['Checkly', [{ id: 1, name: 'Shop', checkType: 'API', request: { url } }]],
  ['Better Stack', { data: [{ id: 1, attributes: { monitor_type: 'status', url } }] }],
])('recognises a file of %s', async (tool, content) => {
  const source = await readFiles([new File([JSON.stringify(content)], 'export.json')]);
  expect(source).toMatchObject({ tool, imported: { monitors: [{ url }] } });
});

test('names an unrecognised file', async () => {
  await expect(readFiles([new File(['milk'], 'notes.md')])).rejects.toThrow(
    'Can’t import notes.md',
  );
});

test('pasted text is a list, unless it is the file of a tool', async () => {
  const paste = (text: string) => readFiles([new File([text], PASTED)]);
  const { imported } = await paste('Shop\thttps://shop.example/\nBlog\tblog.example');
  expect(imported.monitors).toMatchObject([{ name: 'Shop' }, { url: 'https://blog.example' }]);
  const gatus = await paste("endpoints: [{ name: Db, url: 'tcp://db.example:$PORT' }]");
  const { monitors } = candidatesOf(gatus, EMPTY, new Map([['PORT', '5432']]));
  expect(monitors).toMatchObject([{ state: 'ready', spec: { port: 5432 } }]);
});

describe('a monitor with the name of one that exists', () => {
  const home = { id: 'homepage', name: 'Homepage', url: 'https://xn--bcher-kva.example/' };
  const other = { ...home, id: 'homepage-2', url: 'https://other.example/' };
  const database = {
    id: 'homepage',
    name: 'Homepage',
    type: 'tcp',
    host: 'db.example',
    port: 5432,
  } as const;

  test.each([
    ['https://other.example', [home], 'ready', 'homepage-2'],
    ['https://third.example', [home, other], 'ready', 'homepage-3'],
    ['https://bücher.example/shop', [home], 'ready', 'homepage-2'],
    ['https://Bücher.example', [home], 'exists', 'homepage'],
    ['https://other.example', [home, other], 'exists', 'homepage-2'],
    ['tcp://db.example:5432', [database], 'exists', 'homepage'],
    ['tcp://db.example:5433', [database], 'ready', 'homepage-2'],
    ['https://db.example', [database], 'ready', 'homepage-2'],
  ])('%s beside %j is %s as %s', async (target, stored, state, id) => {
    const source = await readFiles([new File([`Homepage,${target},Another client`], PASTED)]);
    const { monitors } = candidatesOf(source, having(...stored), new Map());
    expect(monitors).toMatchObject([{ state, spec: { id } }]);
  });

  test('is followed to its new id by composites, maintenance and status pages', () => {
    const select = { monitors: ['homepage'] };
    const imported = {
      monitors: [
        { id: 'homepage', name: 'Homepage', url: other.url },
        { id: 'all', name: 'All', type: 'composite', members: ['homepage'] },
      ],
      channels: [],
      maintenance: [{ id: 'night', selector: select }],
      statusPages: [{ id: 'status', title: 'Status', groups: [{ name: 'Web', select }] }],
    };
    const source = { tool: 'a tool', imported } as never;
    const all = candidatesOf(source, having(home), new Map());
    const moved = { monitors: ['homepage-2'] };
    expect(planOf(source, all, having(home))).toMatchObject({
      monitors: [{ id: 'homepage-2' }, { members: ['homepage-2'] }],
      maintenance: [{ selector: moved }],
    });
    expect(pagesOf(source, all, having(home))).toMatchObject([{ groups: [{ select: moved }] }]);
  });
});
