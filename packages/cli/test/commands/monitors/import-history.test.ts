/** `import uptime-kuma-history` against a real coordinator. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
const hasSqlite = spawnSync('sqlite3', ['-version']).status === 0;

const DATABASE = `
create table monitor (id integer primary key, name, type, url);
insert into monitor values (7, 'Shop', 'http', 'https://shop.example/'), (8, 'Blog', 'http', 'https://blog.example/'),
  (10, 'Web', 'http', 'https://second.example');
create table heartbeat (monitor_id, status, time);
insert into heartbeat values (7, 1, '2025-01-30 10:00:00'), (7, 1, '2025-01-30 10:01:00'),
  (7, 0, '2025-01-30 10:02:00'), (8, 1, '2025-01-30 10:00:00'), (10, 1, '2025-01-30 10:00:00');`;

test.skipIf(because('sqlite3 is not installed', !hasSqlite))(
  'adds the history to the imported monitors, and not to another with the same id',
  { tags: 'scenario' },
  async () => {
    await network.start();
    const { api } = network;
    const file = join(await scratchFolder(), 'kuma.db');
    execFileSync('sqlite3', [file, DATABASE]);
    await api.create('shop', { name: 'Shop' });
    await api.create('blog', { name: 'Another blog' });
    // Kuma had two of this name when they were imported, and the first has been deleted there since.
    await api.create('web', { name: 'Web', url: 'https://first.example/' });
    await api.create('web-2', { name: 'Web', url: 'https://second.example/' });
    const env = { PATH: process.env['PATH'], TM_URL: api.url, TM_TOKEN: await network.token() };
    const { code, stdout, stderr } = await tm(['import', 'uptime-kuma-history', file], { env });
    expect(stderr).toContain('blog: was left out: there is no monitor "Blog" with this id');
    expect(stderr).toContain('web: was left out');
    expect([code, stdout]).toEqual([EXIT.failed, 'Imported the history of 1 monitor.\n']);
    expect(await api.get('/v1/monitors/shop/imported-history')).toMatchObject({
      days: [{ day: '2025-01-30', up: 2, down: 1 }],
    });
    expect(await api.get('/v1/monitors/blog/imported-history')).toMatchObject({ days: [] });
  },
);
