/** Status pages on a running coordinator: viewing and editing. */
import type { AuditResource, StatusPage, StatusPageFiles } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { openPageUpdates } from '../../support/page-updates.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';
import { expectVerifies } from '../../support/verify.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const anonymous = api.as(null);
beforeEach(() => network.showLogsOnFailure());

const SECRET = 'a-token-that-nobody-may-see';
const PAGE: StatusPage = {
  id: 'shop',
  title: 'The shop',
  groups: [{ name: 'Everything', select: { labels: { public: 'yes' } } }],
  evidence: true,
};
const put = (page: StatusPage, headers = {}) =>
  api.call<StatusPage>('PUT', `/v1/status-pages/${page.id}`, { body: page, headers });

let incident = '';
beforeAll(async () => {
  const http = { headers: { authorization: SECRET } };
  network.voteAll('broken', 'up');
  await api.create('broken', { labels: { public: 'yes', cost: 'cost-centre-7' }, http });
  await api.create('inner', { name: 'Internal monitor' });
  await api.verdict('broken', 'up');
  network.voteAll('broken', 'down');
  incident = (await api.incidentOf('broken', 'open')).id;
  expect((await put(PAGE)).status).toBe(200);
});

describe('a page', () => {
  test('is public, and shows ongoing incidents', async () => {
    const redirect = await fetch(`${api.url}/status`, { redirect: 'manual' });
    expect(redirect.headers.get('location')).toBe('/status/shop/');
    const { status, text, headers } = await anonymous.call('GET', '/status/shop/');
    expect(status).toBe(200);
    expect(headers.get('content-security-policy')).toContain("default-src 'none'");
    expect(text).toContain('is down');
    const again = { 'if-none-match': headers.get('etag') ?? '' };
    expect((await anonymous.call('GET', '/status/shop/', { headers: again })).status).toBe(304);
    expect((await anonymous.call('GET', `/status/shop/incidents/${incident}.html`)).status).toBe(
      200,
    );
  });

  test('emails confirmed subscribers until they unsubscribe', async () => {
    const smtp = await startSmtp();
    onTestFinished(smtp.close);
    const { channel } = smtp;
    // The channel is notified of alerts, too.
    const sent = () => smtp.mails.filter(({ to }) => to.includes('ada@example.com'));
    await api.call('POST', '/v1/channels', { body: channel });
    await put({ ...PAGE, id: 'news', updates: { channel: channel.id } });
    const at = `${api.url}/status/news`;
    const post = (url: string, form: Record<string, string> = {}) =>
      fetch(url, { method: 'POST', body: new URLSearchParams(form) });
    const linkIn = (mail: string, kind: string) => {
      const text = mail.replaceAll('=\r\n', '');
      const [, path = ''] = new RegExp(`/status/news/(${kind}/[\\w-]+)`).exec(text) ?? [];
      return `${at}/${path}`;
    };
    const database = await openDatabase({ url: network.config.databaseUrl });
    onTestFinished(() => database.close());
    const updates = openPageUpdates({
      database,
      subscriberNetworks: [],
      secretBox: await openSecretBox(network.config.secretKeyFile),
      clock: Date.now,
      log: pino({ level: 'silent' }),
      publicUrl: api.url,
      settleMs: 0,
    });
    const postNote = async (note: string) => {
      const body = { note, public: true };
      await api.call('POST', `/v1/incidents/${incident}/notes`, { body });
      await updates.sendDue();
    };

    expect(await (await fetch(`${at}/`)).text()).toContain('Get updates');
    expect((await post(`${at}/subscribe`, { email: 'nobody' })).status).toBe(400);
    // Two requests send one email, so the form cannot flood a mailbox.
    for (let i = 0; i < 2; i++) await post(`${at}/subscribe`, { email: 'ada@example.com' });
    const [asked] = await until('a confirmation', () => (sent().length > 0 ? sent() : null));
    const confirm = linkIn(asked!.text, 'confirm');
    // Opening the link confirms nothing.
    expect(await (await fetch(confirm)).text()).toContain('<button>');
    await postNote('Too early for anybody');
    expect(sent()).toHaveLength(1);
    expect((await post(confirm)).status).toBe(200);
    await postNote('Identified: a disk is full');
    await updates.sendDue();
    expect(sent().map(({ to }) => to)).toEqual([['ada@example.com'], ['ada@example.com']]);
    const { text } = sent()[1]!;
    expect(text).toContain('Identified: a disk is full');
    expect(text).not.toContain('Too early for anybody');
    expect(text).toContain('List-Unsubscribe-Post: List-Unsubscribe=One-Click');
    await post(linkIn(text, 'unsubscribe'), { 'List-Unsubscribe': 'One-Click' });
    await postNote('Monitoring: it was replaced');
    expect(sent()).toHaveLength(2);
    expect((await post(confirm)).status).toBe(404);
  });

  test('has the same content security policy in its documents and headers', async () => {
    for (const path of ['', 'history.html', `incidents/${incident}.html`]) {
      const { text, headers } = await anonymous.call('GET', `/status/shop/${path}`);
      const [, said] = /http-equiv="content-security-policy" content="([^"]+)"/.exec(text) ?? [];
      expect(said).toContain("default-src 'none'");
      expect(headers.get('content-security-policy')).toBe(`${said}; frame-ancestors 'none'`);
    }
    const verifier = await anonymous.call('GET', '/status/shop/verify.html');
    expect(verifier.headers.get('content-security-policy')).toBeNull();
  });

  test("shows an incident's public updates, and no internal notes", async () => {
    const note = (body: object) => api.call('POST', `/v1/incidents/${incident}/notes`, { body });
    await note({ note: 'It was Eve who pulled the plug' });
    const { body } = await note({ note: 'We know why, and are fixing it', public: true });
    expect(body).toMatchObject({ kind: 'note', public: true });
    // A page that is not cached yet is rendered from current data.
    await put({ ...PAGE, id: 'updated' });
    const { files } = await api.get<StatusPageFiles>(
      '/v1/status-pages/updated/files?base=https://status.example/',
    );
    const text = new Map(files.map((file) => [file.path, file.text]));
    const paths = [`incidents/${incident}.html`, 'feed.atom', 'api/v2/summary.json', 'index.html'];
    for (const path of paths) {
      expect([path, text.get(path)?.includes('We know why, and are fixing it')]).toEqual([
        path,
        true,
      ]);
    }
    expect(JSON.stringify(files)).not.toContain('pulled the plug');
    expect(text.get(`incidents/${incident}.html`)).toContain('>Outage confirmed: down<');
  });

  test('shows past maintenance of its monitors', async () => {
    const now = Date.now();
    const at = (agoMs: number) => new Date(now - agoMs).toISOString();
    const definition = { selector: {}, reason: 'A new rack' };
    await network.sql.rows(
      `insert into maintenance_window (id, definition, planned_until, removed_at) values ('rack', '{}', now(), now())`,
    );
    await network.sql.rows(
      `insert into maintenance_occurrence (id, window_id, definition, starts_at, ends_at, monitors)
       select uuid7(), 'rack', '${JSON.stringify(definition)}', '${at(7_200_000)}', ends, monitors
         from (values ('${at(3_600_000)}'::timestamptz, '{broken,inner}'::text[]),
                      ('${at(7_200_000)}', '{broken}'), ('${at(3_600_000)}', '{inner}')) v (ends, monitors)`,
    );
    await put({ ...PAGE, id: 'racks' });
    const { text } = await anonymous.call('GET', '/status/racks/history.html');
    expect(text.match(/Maintenance: <bdi>A new rack.*?: <bdi>broken</gs)).toHaveLength(1);
    expect(text.match(/A new rack/g)).toHaveLength(1);
    const json = await anonymous.call('GET', '/status/racks/api/v2/scheduled-maintenances.json');
    expect(json.body).toMatchObject({ scheduled_maintenances: [{ status: 'completed' }] });
  });

  test('publishes evidence for its incidents if enabled, and it verifies', async () => {
    const { text } = await anonymous.call('GET', `/status/shop/evidence/${incident}.json`);
    await expectVerifies(network, Buffer.from(text));
    await put({ ...PAGE, id: 'silent', evidence: false });
    const silent = await anonymous.call('GET', `/status/silent/evidence/${incident}.json`);
    expect(silent.status).toBe(404);
  });

  test.each([true, false])(
    'reveals no monitor configuration, except in its evidence (evidence: %s)',
    async (evidence) => {
      await put({ ...PAGE, id: 'bare', evidence });
      const { files } = await api.get<StatusPageFiles>(
        '/v1/status-pages/bare/files?base=https://status.example/',
      );
      expect(files.map(({ path }) => path)).toEqual(
        expect.arrayContaining(['index.html', 'feed.atom', 'api/v2/summary.json', 'style.css']),
      );
      const { check } = await api.monitor('broken');
      const address = new URL('url' in check ? check.url : '').host;
      for (const { path, text } of files) {
        const isBundle = path.startsWith('evidence/');
        expect(isBundle && !evidence).toBe(false);
        // The signed check definition includes the URL, header names and assertions.
        if (isBundle) expect(text).toContain('authorization');
        const secrets = isBundle ? [] : [SECRET, 'cost-centre-7', 'Internal monitor', address];
        for (const secret of secrets) {
          expect([path, secret, text.includes(secret)]).toEqual([path, secret, false]);
        }
      }
    },
  );

  test.each(['/status/none/', '/status/shop/other.html', '/status/shop/../../etc/passwd'])(
    'that does not exist returns 404: %s',
    async (path) => {
      expect((await anonymous.call('GET', path)).status).toBe(404);
    },
  );
});

describe('a page definition', () => {
  test('is written, read, guarded by its ETag, audited and deleted', async () => {
    const made = await put({ ...PAGE, id: 'made' });
    const stale = { 'if-match': made.headers.get('etag') ?? '' };
    expect((await put({ ...PAGE, id: 'made', title: 'Other' }, stale)).status).toBe(200);
    expect((await put({ ...PAGE, id: 'made', title: 'Late' }, stale)).body).toMatchObject({
      code: 'conflict',
    });
    const { data } = await api.get<List<StatusPage>>('/v1/status-pages');
    expect(data.find(({ id }) => id === 'made')?.title).toBe('Other');
    expect((await api.call('DELETE', '/v1/status-pages/made')).status).toBe(204);
    expect((await anonymous.call('GET', '/status/made/')).status).toBe(404);
    const audit = await api.get<List<AuditResource>>('/v1/audit?subject=made');
    expect(audit.data.map(({ action }) => action)).toEqual([
      'status_page.deleted',
      'status_page.written',
      'status_page.written',
    ]);
  });

  test('may have a custom logo, served with its media type', async () => {
    const png = Buffer.from('89504e470d0a1a0a00ff', 'hex');
    const logo = `data:image/png;base64,${png.toString('base64')}`;
    expect((await put({ ...PAGE, id: 'branded', logo })).status).toBe(200);
    const response = await fetch(`${api.url}/status/branded/logo.png`);
    expect(Buffer.from(await response.arrayBuffer())).toEqual(png);
    expect(response.headers.get('content-type')).toBe('image/png');
    expect(response.headers.get('x-content-type-options')).toBe('nosniff');
  });

  test('appears in the index, unless it is unlisted', async () => {
    await put({ ...PAGE, id: 'other', title: 'Another <shop>' });
    await put({ ...PAGE, id: 'quiet', title: 'For those who know', listed: false });
    const { status, text, headers } = await anonymous.call('GET', '/status');
    expect(status).toBe(200);
    expect(headers.get('content-security-policy')).toContain("default-src 'none'");
    expect(text).toContain('<a href="/status/other/"><b><bdi>Another &lt;shop&gt;</bdi></b></a>');
    expect(text).toContain('<a href="/status/shop/">');
    expect(text).not.toContain('For those who know');
  });

  test.each([
    ['a selector with an unknown field', { groups: [{ name: 'All', select: { tags: ['x'] } }] }],
    ['an invalid logo URL', { logo: 'javascript:alert(1)' }],
    ['an invalid colour', { accent: 'red;}' }],
    [
      'colours that cannot be read',
      { colours: { dark: { background: '#777777', text: '#888888' } } },
    ],
    ['a logo that can hold scripts', { logo: 'data:image/svg+xml;base64,PHN2Zy8+' }],
    ['a logo that is not an image', { logo: 'data:image/png;base64,PHN2Zy8+' }],
    ['no group', { groups: [] }],
  ])('is refused with %s', async (_name, changes) => {
    const body = { ...PAGE, id: 'bad', ...changes };
    const { status, body: problem } = await api.call('PUT', '/v1/status-pages/bad', { body });
    expect([status, problem.code]).toEqual([422, 'input.invalid']);
  });
});
