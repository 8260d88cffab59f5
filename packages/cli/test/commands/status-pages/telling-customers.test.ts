/** Declared incidents, updates, drafts and subscribers' choices, by the command line and a real coordinator. */
import { makeUuid7, type DeclaredIncident, type StatusUpdate } from '@trustmonitor/protocol';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { openSecretBox } from '../../../../coordinator/src/platform/runtime/secret-box.ts';
import { openPageUpdates } from '../../../../coordinator/test/support/page-updates.ts';
import { openDatabase } from '../../../../coordinator/src/platform/store/database.ts';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { readMail } from '../../../../coordinator/test/support/read-mail.ts';
import { startSmtp } from '../../../../coordinator/test/support/smtp.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const smtp = await startSmtp();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([smtp.close(), database.close()]));
beforeEach(() => network.showLogsOnFailure());
await api.call('POST', '/v1/channels', { body: smtp.channel });
network.voteAll('web', 'up');
network.voteAll('api', 'down');
await api.create('web', { group: 'Shop' });
await api.create('api', { group: 'API' });
await api.verdict('web', 'up');
const outage = (await api.incidentOf('api', 'open')).id;

const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
const incidents = (...args: string[]) => tm(['incidents', ...args], { env });
async function json<T = DeclaredIncident>(...args: string[]): Promise<T> {
  const { stdout, stderr } = await incidents(...args, '--json');
  expect(stderr).toBe('');
  return JSON.parse(stdout) as T;
}
const SHOP = { name: 'Shop', select: { groups: ['Shop'] } };
const PAYMENTS = { name: 'Payments', components: [{ id: 'refunds', name: 'Refunds' }] };
const WITH_API = { groups: [SHOP, { name: 'API', select: { groups: ['API'] } }] };
const put = (id: string, fields: object = {}) =>
  api.call('PUT', `/v1/status-pages/${id}`, {
    body: { id, title: id, groups: [SHOP, PAYMENTS], ...fields },
  });
const visit = async (path: string) => (await fetch(`${api.url}/status/${path}`)).text();
const hours = (n: number) => new Date(Date.now() + n * 3_600_000).toISOString();
const summaryOf = async (page: string): Promise<unknown> =>
  JSON.parse(await visit(`${page}/api/v2/summary.json`));

test('an incident is declared, corrected, resolved and explained, and is never downtime', async () => {
  await put('shop');
  expect(await visit('shop/')).not.toContain('now s-down');
  const declare = [
    'add',
    'Refunds are lat',
    '--page',
    'shop',
    '--impact',
    'down',
    '--text',
    'We are **sory**.',
  ];
  const refused = await incidents(...declare, '--component', 'Refnds');
  expect(refused.stderr).toContain('has no component "Refnds"');
  const { id } = await json(...declare, '--component', 'Refunds', '--component', 'web');
  const index = await visit('shop/');
  expect(index).toMatch(/now s-down.*?role="status"><h2><a [^>]*><bdi>Refunds are lat</);
  for (const part of ['Declared by the team', '<strong>sory</strong>', 'never down']) {
    expect(index).toContain(part);
  }
  expect(await sql.count('incident', "monitor <> 'api'")).toBe(0);
  expect((await api.monitor('web')).verdict).not.toBe('down');

  expect((await incidents()).stderr).toContain('Declared incidents are open');
  await json('edit', 'latest', '--title', 'Refunds are late');
  await json('correct', 'latest', 'We are **sorry**.');
  await json('update', 'latest', 'The bank is slow.', '--phase', 'identified');
  const details = () => visit(`shop/incidents/${id}.html`);
  expect(await details()).toMatch(
    /Refunds are lat<\/del>.*Identified.*sorry.*Edited.*sory\*\*\.<\/del>/s,
  );
  expect(await details()).not.toContain('Verify this incident');
  expect(await summaryOf('shop')).toMatchObject({
    incidents: [{ name: 'Refunds are late', status: 'identified', declared: true }],
    components: [
      {},
      { id: 'web', status: 'major_outage' },
      {},
      { id: 'refunds', status: 'major_outage' },
    ],
  });
  await json('correct', (await json('declared', id)).updates[0]!.id, '--redact');
  expect(await details()).not.toContain('sory');

  await json('update', id, 'All paid.', '--phase', 'resolved');
  expect(await visit('shop/')).not.toContain('now s-down');
  const { stdout: draft } = await incidents('postmortem', id);
  expect(draft).toMatch(
    /## Timeline\n\n- \*\*.* UTC\*\* Investigating: .*\n.*Identified: The bank is slow/,
  );
  const file = join(await scratchFolder(), 'postmortem.md');
  await writeFile(file, draft);
  await json('update', id, '--phase', 'postmortem', '--file', file);
  expect(await details()).toMatch(/Post-mortem.*<h3>Timeline<\/h3>/s);
  expect(await details()).toMatch(/<strong><time datetime="[^"]+">[^<]+ UTC<\/time>/);
  expect(draft).toContain('## Cause');
  expect(await details()).not.toMatch(/Cause|What we are changing/);
  expect(await json('declared', id)).toMatchObject({ state: 'resolved', phase: 'resolved' });
  await incidents('delete', id);
  expect(await visit('shop/feed.atom')).not.toContain('Refunds');
});

test('the phase of an update is a field, whatever its text', async () => {
  await put('phases', WITH_API);
  await api.call('POST', `/v1/incidents/${outage}/notes`, { body: { note: 'Eve did it' } });
  const update = await json<StatusUpdate>(
    'update',
    outage,
    'A disk is full.',
    '--phase',
    'identified',
  );
  expect(update.phase).toBe('identified');
  expect(await visit('phases/')).toMatch(/class="phase">Identified<.*A disk is full/s);
  const { stdout } = await incidents('postmortem', outage);
  expect(stdout).toMatch(/Outage confirmed.*Identified: A disk is full/s);
  expect(stdout).not.toContain('Eve');
  const [internal] = await sql.rows<{ id: string }>(
    'select id from incident_note where not is_public',
  );
  expect((await incidents('correct', internal!.id, 'Bob did it')).stderr).toContain(
    'no status update',
  );
});

test('measured incidents are shown as one, and again alone if they outlast it', async () => {
  await put('merged', WITH_API);
  const merge = ['add', 'Database outage', '--incident', outage, '--page'];
  expect((await incidents(...merge, 'shop')).stderr).toContain('does not show the monitor');
  const { id } = await json(...merge, 'merged');
  expect((await incidents(...merge, 'merged')).stderr).toContain('already');
  expect(await summaryOf('merged')).toMatchObject({
    status: { indicator: 'critical' },
    incidents: [{ id, components: [{ id: 'api' }] }],
  });
  const merged = await visit(`merged/incidents/${id}.html`);
  expect(merged).toContain(`"../incidents/${outage}.html"`);
  // The page publishes no evidence.
  expect(merged).not.toContain(`${outage}.html#verify`);
  await json('update', id, 'Fixed.', '--phase', 'resolved');
  expect(await summaryOf('merged')).toMatchObject({ incidents: [{ id: outage, declared: false }] });
});

test('a draft is like no page at all, except to the team', async () => {
  await put('secret', { draft: true, updates: { channel: 'mail' } });
  for (const path of ['', 'style.css', 'feed.atom', 'subscribe', 'confirm/x', 'unsubscribe/x']) {
    expect([path, (await fetch(`${api.url}/status/secret/${path}`)).status]).toEqual([path, 404]);
  }
  expect(await (await fetch(`${api.url}/status`)).text()).not.toContain('secret');
  const { text, headers } = await api.call('GET', '/status/secret/');
  expect(text).toContain('Draft: only your team');
  expect(headers.get('cache-control')).toBe('private, no-store');
  expect(
    (await api.call('GET', '/v1/status-pages/secret/files?base=https://a.example/')).status,
  ).toBe(422);
});

test('a monitor that is not saved yet has its public places listed', async () => {
  const body = { id: 'partner', name: 'Partner feed (internal)', group: 'API', labels: {} };
  expect((await api.call('POST', '/v1/public-places', { body })).body).toMatchObject({
    places: [{ page: 'merged', group: 'API' }, { page: 'phases' }],
  });
});

test('a plan names the monitors that go public', async () => {
  const file = join(await scratchFolder(), 'monitors.yaml');
  await put('open');
  await writeFile(
    file,
    'apiVersion: trustmonitor/v1\nmonitors: [{ name: intranet, url: "https://intranet.example/", group: Shop }]',
  );
  const { stdout, stderr } = await tm(['plan', file], { env });
  expect(stdout + stderr).toContain('Goes public on the status page open: intranet.');
});

test('response times are shown only on request, and a folded group opens when it is not well', async () => {
  const groups = WITH_API.groups.map((group) => ({ ...group, folded: true }));
  await sql.rows(`insert into rollup_hour (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
    values ('web', 'r', date_trunc('hour', now()) - interval '3 hours', 9999, 0, 0, 0, 0, '{300}', '{9999}')`);
  await put('times', { groups, responseTimes: true });
  const text = await visit('times/');
  expect(text).toContain('Median response time in the last 24 hours: 160 ms');
  expect(text).toMatch(/id="group-1">.*id="group-2" open>/s);
  expect(await visit('merged/')).not.toContain('response time');
});

test('subscribers get their components and maintenance, in the language of the page', async () => {
  await put('laden', {
    logo: 'data:image/png;base64,iVBORw0KGgo=',
    language: 'de',
    updates: { channel: 'mail' },
  });
  const mailsTo = (address: string) =>
    smtp.mails.filter(({ to }) => to.includes(address)).map(({ text }) => readMail(text));
  const post = (url: string, form: Record<string, string>) =>
    fetch(url, { method: 'POST', body: new URLSearchParams(form) });
  for (const component of ['refunds', 'web']) {
    const email = `${component}@example.com`;
    await post(`${api.url}/status/laden/subscribe`, { email });
    const { plain } = await until('a confirmation', () => mailsTo(email)[0] ?? null);
    const link = api.url + /\/status\/laden\/confirm\/\S+/.exec(plain)![0];
    expect((await post(link, { component: 'api' })).status).toBe(400);
    expect(await (await post(link, { component })).text()).toContain('Abonniert');
  }
  await json(
    'add',
    'Erstattungen dauern',
    '--page',
    'laden',
    '--component',
    'refunds',
    '--text',
    '**Bald**',
    '--began',
    hours(-2),
  );
  await json('add', 'Vorbei', '--page', 'laden', '--began', hours(-2), '--ended', hours(0));
  const window = {
    id: 'disks',
    selector: { monitors: ['web'] },
    from: hours(5),
    until: hours(6),
    reason: 'Platten',
  };
  expect((await api.call('POST', '/v1/maintenance', { body: window })).status).toBe(201);
  const updates = openPageUpdates({
    database,
    secretBox: await openSecretBox(network.config.secretKeyFile),
    clock: () => Date.now() + 1,
    log: network.log(),
    publicUrl: api.url,
    subscriberNetworks: [],
    settleMs: 0,
  });
  await updates.sendDue();
  await updates.sendDue();
  expect(mailsTo('refunds@example.com').slice(1)).toMatchObject([
    {
      subject: 'laden: Erstattungen dauern',
      plain: expect.stringContaining('Wird untersucht: Bald\n') as string,
      html: expect.stringContaining('<strong>Bald</strong>') as string,
    },
  ]);
  expect(mailsTo('web@example.com').slice(1)).toMatchObject([
    { subject: 'laden: Wartung: Platten' },
  ]);

  const { text: raw } = smtp.mails.findLast(({ to }) => to.includes('web@example.com'))!;
  expect(readMail(raw).html).toContain(`<img src="cid:${/Content-ID: <(.+)>/i.exec(raw)![1]}"`);

  // As if it had been announced an hour ago. Its new time is beyond the three days of notice.
  const anHourAgo = makeUuid7(Date.now() - 3_600_000, new Uint8Array(10));
  await sql.rows(
    `with moved as (update maintenance_occurrence set id = $1 where window_id = 'disks')
     update maintenance_statement set occurrence = $1`,
    [anHourAgo],
  );
  const body = { ...window, from: hours(200), until: hours(201) };
  const headers = { 'if-match': '*' };
  expect((await api.call('PUT', '/v1/maintenance/disks', { body, headers })).status).toBe(200);
  const changed = await until('the change', async () => {
    await updates.sendDue();
    return mailsTo('web@example.com')[2];
  });
  expect(changed.plain).toContain('Die Wartung wurde geändert');
  expect(changed.plain).not.toContain('abgesagt');
});

const listItems = async (page: string) =>
  [...(await visit(`${page}/feed.rss`)).matchAll(/<item>\s*<title>(.*?)<.*?<guid.*?>(.*?)</gs)].map(
    ([, title, guid]) => ({ title, guid }),
  );

test('an incident is declared for a time in the past', async () => {
  await put('past', { groups: [PAYMENTS] });
  const declare = ['add', 'Refunds were late', '--page', 'past'];
  const [openedAt, resolvedAt] = [hours(-30), hours(-28)];
  for (const [why, ...flags] of [
    ['in the future', '--began', hours(1)],
    ['last 89 days', '--began', hours(-2_400)],
    ['no start', '--ended', resolvedAt],
    ['not after the start', '--began', resolvedAt, '--ended', openedAt],
    ['no end', '--began', openedAt, '--phase', 'resolved'],
    ['is resolved', '--began', openedAt, '--ended', resolvedAt, '--phase', 'identified'],
  ]) {
    expect((await incidents(...declare, ...flags)).stderr).toContain(why);
  }
  expect(await json(...declare, '--began', openedAt, '--ended', resolvedAt)).toMatchObject({
    state: 'resolved',
    openedAt,
    resolvedAt,
  });
  expect(await visit('past/')).toMatch(/All systems operational.*Refunds were late.*<span>2 h</s);
  expect(await listItems('past')).toMatchObject([{ title: 'Resolved: Refunds were late' }]);
});

test('a feed has a new item for a resolution, for maintenance and for its cancellation', async () => {
  await api.create('till');
  const groups = [{ name: 'Tills', select: { monitors: ['till'] } }];
  await put('fed', { groups });
  const window = {
    id: 'racks',
    selector: { monitors: ['till'] },
    from: hours(200),
    until: hours(201),
    reason: 'Racks',
  };
  await api.call('POST', '/v1/maintenance', { body: window });
  const { id } = await json('add', 'Slow', '--page', 'fed');
  const before = await listItems('fed');
  expect(before).toMatchObject([
    { title: 'Slow', guid: id },
    { title: 'Maintenance: Racks · Maintenance is scheduled.' },
  ]);
  await api.call('DELETE', '/v1/maintenance/racks');
  await json('update', id, 'Fixed.', '--phase', 'resolved');
  const unread = (await listItems('fed')).filter(
    ({ guid }) => !before.some((one) => one.guid === guid),
  );
  expect(unread.map(({ title }) => title)).toEqual([
    'Resolved: Slow',
    'The maintenance is cancelled.',
  ]);
});

test('subscribers are added from a table, and each row that is left out is named', async () => {
  await put('moved', { updates: { channel: smtp.channel.id } });
  const file = join(await scratchFolder(), 'list.csv');
  await writeFile(file, 'Email;Components\nada@example.com;Refunds\nben@;\ncy@example.com;k3x9\n');
  const add = (...flags: string[]) =>
    tm(['status-pages', 'add-subscribers', 'moved', file, '--confirmed', ...flags], { env });
  expect(await add()).toMatchObject({
    stdout: 'Added 1 subscriber to moved, and left out 2 rows. They are confirmed in your name.\n',
    stderr:
      'Columns used: "Email" (address), "Components" (components).\n' +
      `Left out ${file}:3: "ben@" is not an email address\n` +
      `Left out ${file}:4: cy@example.com chose "k3x9", which the page does not show\n`,
  });
  expect(JSON.parse((await add('--all-components', '--json')).stdout)).toMatchObject({
    added: 1,
    leftOut: [{ what: 'ada@example.com is subscribed already' }, { where: `${file}:3` }],
  });

  await writeFile(file, 'Email,Wants updates\ndee@example.com,yes\neve@example.com,no\n');
  expect((await add()).stderr).toContain('--consent-column "Wants updates"');
  const named = ['--consent-column', 'Wants updates'];
  expect((await add(...named, '--dry-run')).stdout).toContain('Would add 1 subscriber');
  expect((await add(...named)).stdout).toContain('Added 1 subscriber to moved, and left out 1 row');
});
