import { execFile } from 'node:child_process';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { loadMonitors } from '../../../../cli-base/src/monitors-file/load.ts';
import { scratchFolder, tm } from '../../support/harness.ts';
import { BACKUP, DATABASE, ENV, MONITORS } from '../../support/kuma-samples.ts';

const run = promisify(execFile);
/** sqlite3 is not installed everywhere, and the test needs it to create a database. */
const hasSqlite = await run('sqlite3', ['-version']).then(
  () => true,
  () => false,
);
/** The import itself needs no other program. */
const env = { PATH: '/nowhere' };

test('converts every monitor type in a backup, and lists the rest', async () => {
  const folder = await scratchFolder();
  const [backup, file] = [join(folder, 'backup.json'), join(folder, 'trustmonitor.yaml')];
  await writeFile(backup, JSON.stringify(BACKUP));
  const { code, stdout, stderr } = await tm(['import', 'uptime-kuma', backup]);
  expect(code).toBe(EXIT.ok);
  expect(stdout + stderr).not.toContain('planted');
  for (const name of Object.keys(ENV)) expect(stderr).toContain(`  ${name}  `);
  await writeFile(file, stdout);
  expect((await tm(['validate', file])).code).toBe(EXIT.ok);
  const result = await loadMonitors(file, ENV);
  expect(result.ok ? result.loaded.body.monitors : result.faults).toMatchObject(MONITORS);
  for (const message of [
    'monitor 5 "Stock": its proxy was left out',
    'monitor 6 "Sum": "$sum(items.left) == 5" was left out: it computes a value',
    'monitor 9 "Name": queries only 1.1.1.1',
    'monitor 10 "Backup": reports to another address now',
    'monitor 11 "Rpc": asks the standard health service',
    'monitor 15 "Box": needs an agent on its machine',
    'monitor 16 "Closed": was left out: it is upside down, so that any failure would be good',
    'monitor 17 "Broken": was left out: url "ftp://d.example/" is not an http',
    'monitor 18 "Sso": its auth_method (ntlm) was left out',
    'notification "Sms": (smsir) was left out: write a channel of type template',
    '  TEAM_CHAT_URL  url of team-chat',
    '16 monitors would notify nobody',
    'Imported 18 monitors; 17 notes above.',
  ]) {
    expect(stderr).toContain(message);
  }
});

test.skipIf(because('sqlite3 is not installed', !hasSqlite))(
  'a database gives the same result, even a read-only copy',
  { tags: 'scenario' },
  async () => {
    const folder = await scratchFolder();
    const [database, copy] = [join(folder, 'kuma.db'), join(folder, 'a copy?.db')];
    const pages = join(folder, 'pages');
    await run('sqlite3', [database, `pragma journal_mode = wal; ${DATABASE}`]);
    await copyFile(database, copy);
    for (const file of [database, copy]) {
      const { code, stdout, stderr } = await tm(['import', 'uptime-kuma', file, '--json'], { env });
      expect([code, stderr]).toEqual([EXIT.ok, expect.stringContaining('--pages FOLDER')]);
      expect(stdout).not.toContain('planted');
      const { document, statusPages } = JSON.parse(stdout) as Record<string, unknown>;
      expect(statusPages).toEqual([
        {
          id: 'public',
          title: 'Our services',
          groups: [{ name: 'Shop', select: { monitors: ['it-s-up'] } }],
        },
      ]);
      expect(document).toMatchObject({
        channels: [
          {
            id: 'mail',
            type: 'email',
            from: 'a@b.example',
            to: ['c@d.example'],
            password: '${MAIL_PASSWORD}',
          },
        ],
        maintenance: [
          {
            id: 'maintenance-1',
            selector: { monitors: ['it-s-up'] },
            cron: '30 23 * * 0,6',
            duration: '3600s',
            timezone: 'Europe/Berlin',
            reason: 'Weekly restart',
          },
        ],
        monitors: [
          {
            id: 'it-s-up',
            group: 'Shop',
            labels: { team: 'pay' },
            interval: '30s',
            timeout: '800ms',
            http: { tls: { verify: false } },
            assertions: ['status in 200..299, 418', 'body not contains "down"'],
          },
          { id: 'db', type: 'tcp', host: 'db.example', port: 5432, enabled: false },
        ],
      });
    }
    const { stderr } = await tm(['import', 'uptime-kuma', copy, '--pages', pages], { env });
    expect(stderr).toContain(`status-pages add --file ${join(pages, 'public.yaml')}`);
    expect(await readFile(join(pages, 'public.yaml'), 'utf8')).toContain('title: Our services');
  },
);

test('gives a hint for unreadable input', async () => {
  const file = join(await scratchFolder(), 'kuma.db');
  await writeFile(file, 'SQLite format 3\0 and then nothing');
  const broken = await tm(['import', 'uptime-kuma', file]);
  expect(broken).toMatchObject({ code: EXIT.usage, stdout: '' });
  expect(broken.stderr).toContain('kuma.db cannot be read: it is truncated');
  expect(broken.stderr).toContain('kuma.db-wal');
  await writeFile(file, '{"some": "json"}');
  expect((await tm(['import', 'uptime-kuma', file])).stderr).toContain('name the JSON backup');
});

test.each([
  [{ type: 'http', url: 'https://a.example/' }, EXIT.ok],
  [{ type: 'smtp', hostname: 'a.example' }, EXIT.failed],
])('--strict with %j in a group that notifies', async (monitor, exit) => {
  const backup = join(await scratchFolder(), 'backup.json');
  const monitorList = [
    { id: 1, name: 'Branch', type: 'group', notificationIDList: { 1: true } },
    { id: 2, name: 'Till', parent: 1, ...monitor },
  ];
  await writeFile(
    backup,
    JSON.stringify({ ...BACKUP, notificationList: BACKUP.notificationList.slice(1), monitorList }),
  );
  const { code, stdout, stderr } = await tm(['import', 'uptime-kuma', backup, '--strict']);
  expect([code, stdout]).toEqual([exit, expect.stringContaining('notify: team-chat')]);
  expect(stderr).not.toContain('would notify nobody');
});

test('does not overwrite its source', async () => {
  const folder = await scratchFolder();
  const backup = join(folder, 'backup.json');
  await writeFile(backup, JSON.stringify(BACKUP));
  const { code, stderr } = await tm([
    'import',
    'uptime-kuma',
    backup,
    '-o',
    `${folder}/./backup.json`,
  ]);
  expect(stderr).toContain('is an input, and would be overwritten');
  expect(code).toBe(EXIT.usage);
  expect(await readFile(backup, 'utf8')).toBe(JSON.stringify(BACKUP));
});
