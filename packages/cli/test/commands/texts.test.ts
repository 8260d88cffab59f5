/** Awkward text goes into every user-editable field, and must stay text in every output. */
import { cleanText, type StatusPageFiles } from '@trustmonitor/protocol';
import { spawnSync } from 'node:child_process';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { seriesCsv } from '../../../console/src/model/csv.ts';
import { DigestSender } from '../../../coordinator/src/publishing/digest/sender.ts';
import { openSecretBox } from '../../../coordinator/src/platform/runtime/secret-box.ts';
import { openPageUpdates } from '../../../coordinator/test/support/page-updates.ts';
import { openDatabase } from '../../../coordinator/src/platform/store/database.ts';
import { readMail } from '../../../coordinator/test/support/read-mail.ts';
import { Browser } from '../../../coordinator/test/support/services/push-service.ts';
import { startService } from '../../../coordinator/test/support/services/service.ts';
import { testNetwork } from '../../../coordinator/test/support/network.ts';
import { PROVIDERS } from '../../../coordinator/test/support/providers.ts';
import { startReceiver } from '../../../coordinator/test/support/receiver.ts';
import { startSmtp } from '../../../coordinator/test/support/smtp.ts';
import {
  ALL,
  FIELDS,
  KEPT,
  CONTROL_CHARACTERS,
  TEXTS,
  later,
  page,
} from '../support/awkward-texts.ts';
import { tm } from '../support/harness.ts';
import { runWithMail } from '../../../coordinator/test/support/mail-queue.ts';

// They outlive the coordinator, which would otherwise write to ports that others may have by then.
const [receiver, smtp] = await Promise.all([startReceiver(), startSmtp()]);
afterAll(() => Promise.all([receiver.close(), smtp.close()]));
const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());

test('invisible text counts as empty', () => {
  expect(['\u200B', ' \t', '\u202E', '\u2800'].map((text) => cleanText(text))).toEqual(
    Array(4).fill(''),
  );
  expect(cleanText(' a\r\n\tb\u0000 ', 'lines')).toBe('a\n\tb');
});

/** Decodes the encoded parts of an email. */
const decoded = (mail: string): string =>
  mail
    .replaceAll('=\r\n', '')
    .replaceAll(/(?:^[\w+/]{76}\r\n)+[\w+/]+=*/gm, (part) =>
      Buffer.from(part, 'base64').toString(),
    );

const escaped = (text: string) =>
  text.replace(
    /[&<>"]/g,
    (sign) => `&${{ '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot' }[sign]!};`,
  );
const withoutIsolates = (text: string): string => text.replaceAll(/[\u2068\u2069]/g, '');

async function put(path: string, body: object): Promise<void> {
  const { status, text } = await api.call('PUT', path, { body });
  expect(status, text).toBeLessThan(300);
}

const READER = 'reader@example.com';

describe('every field stores the same cleaned text', () => {
  beforeAll(async () => {
    const body = { id: 'one', selector: {}, reason: 'One', ...later };
    expect((await api.call('POST', '/v1/maintenance', { body })).status).toBe(201);
  });

  test.each(Object.keys(FIELDS))('%s', async (name) => {
    const [to, bodyOf, read] = FIELDS[name]!;
    const [method = '', path = ''] = to.split(' ');
    for (const [sent, kept = sent] of TEXTS) {
      const body = bodyOf(sent);
      const id = path === '/v1/maintenance/one' ? { id: 'one' } : {};
      const answer = await api.call<never>(method, path, { body: { ...id, ...body } });
      expect([answer.status, answer.text]).toEqual([expect.toBeOneOf([200, 201]), answer.text]);
      expect(read(answer.body)).toBe(kept);
    }
  });
});

describe('every output treats it as plain text', () => {
  let incident = '';
  const received: string[] = [];

  beforeAll(async () => {
    await api.call('DELETE', '/v1/regions/eu/drain');
    const channels = [
      smtp.channel,
      ...Object.values(PROVIDERS).map((of) => of.channel(receiver.url)),
    ];
    for (const channel of channels) {
      const { type } = channel;
      const body = { ...channel, id: type };
      const { status, text } = await api.call('PUT', `/v1/channels/${type}`, { body });
      expect([type, status, text]).toEqual([type, 200, text]);
    }
    network.voteAll('shop', 'down');
    await api.create('shop', { name: ALL, group: ALL.slice(0, 60), runbook: ALL });
    incident = (await api.incidentOf('shop', 'open')).id;
    const body = { note: ALL, public: true };
    await api.call('POST', `/v1/incidents/${incident}/notes`, { body });
    await api.call('POST', '/v1/maintenance', {
      body: { id: 'all', selector: {}, reason: ALL, ...later },
    });
    await api.call('PUT', '/v1/status-pages/page', {
      body: { ...page, title: 'עגלה | <b>', description: ALL },
    });
    // Only this incident: there are also notifications about regions and agents.
    const isMeant = (text: string) => text.includes('xfdp');
    await until('each channel to have been notified', () => {
      const mails = smtp.mails.map(({ text }) => decoded(text)).filter(isMeant);
      const others = receiver.messages
        .map(({ path, body: sent }) => ({ path, text: JSON.stringify(sent) }))
        .filter(({ text }) => isMeant(text));
      const paths = new Set(others.map(({ path }) => path.split('?')[0]));
      if (mails.length === 0 || paths.size < channels.length - 1) return Promise.resolve(false);
      received.push(...mails, ...others.map(({ text }) => text));
      return Promise.resolve(true);
    });
  });

  test('channels and mails', () => {
    expect(received.length).toBeGreaterThan(15);
    for (const text of received) {
      expect(text.replaceAll(/\\u001b|\\u0007|\\u202e/gi, '\u0007')).not.toMatch(
        CONTROL_CHARACTERS,
      );
    }
    const webhook = received.find((text) => text.includes('"incident.opened"'));
    expect(JSON.parse(webhook ?? '{}')).toMatchObject({ monitor: { name: KEPT } });
  });

  test('right-to-left text is isolated in chats', () => {
    for (const mark of ['"blocks"', '"embeds"', '"chat_id"', '"msgtype"', 'AdaptiveCard']) {
      expect(received.find((text) => text.includes(mark))).toContain('\u2068עגלה سلة');
    }
  });

  test('pages, feeds, calendars and badges', async () => {
    const { files } = await api.get<StatusPageFiles>(
      '/v1/status-pages/page/files?base=https://status.example/',
    );
    const textAt = (path: string) => files.find((file) => file.path === path)?.text ?? '';
    for (const { path, text, encoding } of files) {
      if (encoding === undefined)
        expect([path, CONTROL_CHARACTERS.exec(text)]).toEqual([path, null]);
      const isMarkup = /\.(?:html|svg|atom|rss)$/.test(path);
      expect([path, isMarkup && text.includes('<script>alert')]).toEqual([path, false]);
    }
    for (const path of ['index.html', `incidents/${incident}.html`, 'history.html']) {
      expect(textAt(path)).toContain(`<bdi>${escaped(KEPT)}</bdi>`);
    }
    for (const path of ['feed.atom', 'feed.rss']) {
      expect(textAt(path)).toContain(`\u2068${escaped(KEPT)}\u2069 is down`);
    }
    const calendar = textAt('calendar.ics')
      .replaceAll('\r\n ', '')
      .replaceAll(/\\([\\;,])/g, '$1');
    expect(calendar).toContain(`SUMMARY:Maintenance: ${KEPT}\r\n`);
    expect(textAt('badges/shop.svg')).toContain(escaped(Array.from(KEPT).slice(0, 40).join('')));
  });

  test('the terminal and YAML', async () => {
    const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
    const lists = [
      'incidents',
      'status',
      'monitors',
      'silences',
      'maintenance',
      'slos',
      'status-pages',
      'deployments',
    ];
    const commands = [
      ...lists.map((one) => [one]),
      ['incidents', 'show', incident],
      ['monitors', 'show', 'shop'],
    ];
    for (const args of commands) {
      const { stdout, stderr } = await tm(args, { env });
      expect([args, stdout]).not.toEqual([args, '']);
      expect([args, CONTROL_CHARACTERS.exec(stdout + stderr)]).toEqual([args, null]);
    }
    const { stdout } = await tm(['export', 'shop'], { env });
    // `$$` escapes a dollar sign where `${A}` would be a variable.
    const name = KEPT.replace('${', () => '$${');
    expect(parse(stdout)).toMatchObject({ monitors: [{ name }] });
  });

  test('the weekly digest and mails to subscribers', async () => {
    const database = await openDatabase({ url: network.config.databaseUrl });
    onTestFinished(() => database.close());
    const secretBox = await openSecretBox(network.config.secretKeyFile);
    const parts = { database, secretBox, log: network.log(), publicUrl: api.url };
    const mailWith = (words: string, send?: () => Promise<unknown>) =>
      until(`a mail with "${words}"`, async () => {
        await send?.();
        return smtp.mails
          .filter(({ to }) => to.includes(READER))
          .map(({ text }) => readMail(text))
          .find(({ plain }) => plain.includes(words));
      });
    await put('/v1/channels/mail', smtp.channel);

    await put('/v1/digest', { channel: 'mail', to: [READER] });
    // The incident is still open in a later week.
    const later = { ...parts, clock: () => Date.now() + 15 * 86_400_000 };
    const digest = await mailWith('xfdp', () => runWithMail(DigestSender, later));
    expect(withoutIsolates(digest.plain)).toContain(`\n${KEPT}: `);
    expect(digest.plain).toContain('\u2068עגלה سلة');
    expect(digest.html).toContain(`<bdi>${escaped(KEPT)}</bdi>`);

    await put('/v1/status-pages/mailed', {
      ...page,
      id: 'mailed',
      title: 'עגלה\r\nBcc: <b>',
      updates: { channel: 'mail' },
    });
    const form = { method: 'POST', body: new URLSearchParams({ email: READER }) };
    await fetch(`${api.url}/status/mailed/subscribe`, form);
    const confirmation = await mailWith('/confirm/');
    const title = '\u2068עגלה Bcc: <b>\u2069';
    expect(confirmation.subject).toBe(`${title}: confirm your subscription`);
    await fetch(api.url + /\/status\/mailed\/confirm\/\S+/.exec(confirmation.plain)![0], form);
    const note = `Update|${ALL}`;
    await api.call('POST', `/v1/incidents/${incident}/notes`, { body: { note, public: true } });
    const updates = openPageUpdates({
      ...parts,
      clock: Date.now,
      subscriberNetworks: [],
      settleMs: 0,
    });
    const update = await mailWith('Update|', () => updates.sendDue());
    expect(update.subject).toBe(`${title}: \u2068${KEPT}\u2069 is down`);
    expect(update.plain).toContain(cleanText(note, 'lines').replace('*b* [x](', 'b x ('));
    expect([digest, confirmation, update].flatMap(Object.values).join()).not.toMatch(
      CONTROL_CHARACTERS,
    );
  });

  test('Web Push', async () => {
    const browser = new Browser();
    const shown: { title: string; body: string }[] = [];
    const url = await startService(({ bytes }) => {
      shown.push(JSON.parse(browser.decrypt(bytes)) as (typeof shown)[number]);
      return { status: 201 };
    });
    const { p256dh, auth } = browser;
    await put('/v1/channels/push', {
      id: 'push',
      type: 'webpush',
      site: api.url,
      url,
      p256dh,
      auth,
    });
    network.voteAll('pushed', 'down');
    await api.create('pushed', { name: ALL });
    const { title, body } = await until('a notification', () =>
      shown.find((one) => one.title.includes('xfdp')),
    );
    await api.call('DELETE', '/v1/channels/push');
    // The name is too long for a title, so the body has all of it.
    expect(withoutIsolates(body)).toContain(KEPT);
    expect(body).toContain('\u2068עגלה سلة');
    expect(title + body).not.toMatch(CONTROL_CHARACTERS);
  });

  test('PDF, as Poppler reads it', { tags: 'scenario' }, async ({ skip }) => {
    skip(spawnSync('pdftotext', ['-v']).error !== undefined, 'needs poppler-utils');
    await api.call('PATCH', '/v1/monitors/shop', { body: { enabled: false } });
    const resolved = await api.call('POST', `/v1/incidents/${incident}/resolve`, {
      body: { reason: ALL },
    });
    expect(resolved.status, resolved.text).toBe(200);
    const headers = { authorization: `Bearer ${await network.token()}` };
    const pdf = await fetch(`${api.url}/v1/incidents/${incident}/evidence?format=pdf`, { headers });
    const input = Buffer.from(await pdf.arrayBuffer());
    const secondColumn = ['-x', '220', '-y', '0', '-W', '400', '-H', '900'];
    const { stdout } = spawnSync('pdftotext', ['-layout', ...secondColumn, '-', '-'], {
      input,
      encoding: 'utf8',
    });
    // Lines break anywhere, Poppler adds direction marks, and missing glyphs appear as code points.
    const read = stdout
      .replaceAll(/[\s\u202A-\u202C]/g, '')
      .replaceAll(/\[U\+(\w+)\]/g, (_all, code: string) =>
        String.fromCodePoint(parseInt(code, 16)),
      );
    for (const [sent, kept = sent] of TEXTS)
      expect(read).toContain(kept.replaceAll(/[ \u200C]/g, ''));
    expect(read).not.toMatch(CONTROL_CHARACTERS);
  });

  // The only free text is a plugin's unit. It follows the region, so it cannot start a formula.
  test('CSV, as Python reads it', { tags: 'scenario' }, ({ skip }) => {
    const input = seriesCsv(
      { words: String, times: [0], lines: [{ name: 'eu', values: [1] }] },
      ALL,
    );
    const script =
      "import csv, json; print(json.dumps(list(csv.reader(open(0, encoding='utf8', newline='')))))";
    const { error, stdout } = spawnSync('python3', ['-c', script], { input, encoding: 'utf8' });
    skip(error !== undefined, 'needs python3');
    expect(JSON.parse(stdout)).toEqual([
      ['time', `eu (${KEPT})`],
      ['1970-01-01T00:00:00.000Z', '1'],
    ]);
  });

  test('metrics and logs', async () => {
    const { text } = await api.call('GET', '/metrics');
    expect(text).not.toMatch(CONTROL_CHARACTERS);
    expect(text.split('\n').filter((line) => !/^$|^#|^\w+(?:\{.*\})? \S+$/.test(line))).toEqual([]);
    expect(JSON.stringify(network.logs)).not.toMatch(/\\u001b|\u202E/);
  });
});
