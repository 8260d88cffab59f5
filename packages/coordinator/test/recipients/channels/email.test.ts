/** Mail over real SMTP conversations. */
import { makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import type { SMTPServerOptions } from 'smtp-server';
import { expect, onTestFinished, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import {
  HOSTILE,
  incidentMessage,
  INCIDENT,
  messageOf,
  PAYLOADS,
  TEST,
} from '../../support/messages.ts';
import { readMail } from '../../support/read-mail.ts';
import { accept, refuse, startSmtp, type Mail } from '../../support/smtp.ts';

async function startServer(options: SMTPServerOptions = {}) {
  const server = await startSmtp(options);
  onTestFinished(server.close);
  return server;
}

const inTime = () => AbortSignal.timeout(120_000);
const headerOf = ({ text }: Mail, name: string) =>
  new RegExp(`^${name}: (.*(?:\\r\\n .*)*)`, 'im').exec(text)?.[1];

test.each([['starttls'], ['tls']] as const)('is sent over %s, after a login', async (security) => {
  const { channel, mails } = await startServer({ secure: security === 'tls' });
  const sent = messageOf(incidentMessage());
  expect(await deliver({ ...channel, security }, sent, inTime())).toEqual({ ok: true });
  const [mail] = mails;
  expect(mail).toMatchObject({ from: channel.from, to: channel.to, secure: true });
  expect(headerOf(mail!, 'message-id')).toBe(`<${sent.id}@example.com>`);
  expect(headerOf(mail!, 'auto-submitted')).toBe('auto-generated');
  expect(headerOf(mail!, 'references')).toContain(INCIDENT);
  expect(headerOf(mail!, 'subject')).toBe(
    'Checkout is down: the connection was refused (203.0.113.9:443)',
  );
  const text = mail!.text.replaceAll('=\r\n', '').replaceAll('=3D', '=');
  expect(text).toContain('12:00 UTC, seen from 4 of 5 regions.\r\n');
});

test('the HTML part tells the same story, shows the screenshot, and keeps text as text', async () => {
  const { channel, mails } = await startServer();
  const monitor = { id: 'checkout', name: '<img src=x> & Co', target: '' };
  const message = messageOf(incidentMessage({ monitor, serverSays: '<a href="x">sign in</a>' }));
  await deliver(channel, { ...message, picture: Buffer.from([0xff, 0xd8]) }, inTime());
  const { html, plain } = readMail(mails[0]!.text);
  expect(html).toContain('&lt;img src=x&gt; &amp; Co is down: the connection was refused');
  expect(html).toContain('seen from 4 of 5 regions');
  const links = html.match(/(?<=<a href=")[^"]+/g)?.map((url) => url.replaceAll('&amp;', '&'));
  expect(links).toEqual(plain.match(/(?<=^\w+: )https:\S+/gm));
  expect(html.match(/<img[^>]+>/g)).toHaveLength(1);
  const [, picture] = /<img src="cid:([^"]+)/.exec(html) ?? [];
  expect(headerOf(mails[0]!, 'content-id')?.trim()).toBe(`<${picture}>`);
});

test('the mails of an incident have their state in the subject, and share a thread', async () => {
  const { channel, mails } = await startServer();
  for (const step of ['opened', 'escalated', 'acknowledged', 'resolved'] as const) {
    const payload = incidentMessage({ type: `incident.${step}`, reason: 'HTTP 503' });
    await deliver(channel, messageOf(payload), inTime());
  }
  expect(mails.map((mail) => headerOf(mail, 'subject'))).toEqual([
    'Checkout is down: HTTP 503',
    'Checkout is down, not acknowledged: HTTP 503',
    'Checkout is down, acknowledged: HTTP 503',
    'Checkout is up again after 0 s',
  ]);
  expect(new Set(mails.map((mail) => headerOf(mail, 'references'))).size).toBe(1);
});

test('delivers every message type without header injection', async () => {
  const { channel, mails } = await startServer();
  for (const payload of PAYLOADS) {
    expect(await deliver(channel, messageOf(payload), inTime())).toEqual({ ok: true });
  }
  expect(mails).toHaveLength(PAYLOADS.length);
  expect(PAYLOADS.some(({ summary }) => summary.includes(HOSTILE))).toBe(true);
  for (const mail of mails) {
    expect(headerOf({ ...mail, text: mail.text.split('\r\n\r\n')[0]! }, 'bcc')).toBeUndefined();
    expect(mail.to).toEqual(channel.to);
  }
});

test.each([
  ['refuses the addresses', { onRcptTo: refuse(550) }, {}, 'slowly', '550'],
  ['fails temporarily', { onRcptTo: refuse(451) }, {}, 'soon', '451'],
  ['refuses the login', {}, { password: 'Other Secret' }, 'slowly', '535'],
  [
    'does not support TLS',
    { hideSTARTTLS: true, disabledCommands: ['STARTTLS'] },
    {},
    'slowly',
    'STARTTLS',
  ],
  ['has an untrusted certificate', {}, { ca: makeAuthority().certificate }, 'soon', 'certificate'],
  ['is silent', { onConnect: () => undefined }, {}, 'soon', 'in time'],
] as const)('a server that %s gets nothing', async (_name, options, changes, retry, words) => {
  const { channel, mails } = await startServer(options as SMTPServerOptions);
  const signal = 'onConnect' in options ? AbortSignal.timeout(200) : inTime();
  const delivery = await deliver({ ...channel, ...changes }, messageOf(TEST), signal);
  expect(delivery).toMatchObject({ ok: false, retry });
  const { error } = delivery as { error: string };
  expect(error).toContain(words);
  expect(error).not.toContain('Secret');
  expect(mails).toEqual([]);
});

test.each(['starttls', 'tls'] as const)(
  'over %s, a relay is trusted by its own certificate, whatever name that has',
  async (security) => {
    const issuer = makeAuthority();
    const named = { commonName: 'mailbox', names: ['mailbox'] };
    const [own, issued] = [makeCertificate(named), makeCertificate({ ...named, issuer })];
    const send = async ({ key, certificate: cert }: typeof own, trusted: typeof own) => {
      const { channel } = await startServer({ key, cert, secure: security === 'tls' });
      return deliver({ ...channel, security, ca: trusted.certificate }, messageOf(TEST), inTime());
    };
    expect(await send(own, own)).toEqual({ ok: true });
    expect(await send(issued, issued)).toEqual({ ok: true });
    expect(await send(issued, issuer)).toHaveProperty(
      'error',
      expect.stringContaining("put the server's own certificate in ca"),
    );
    expect(await send(makeCertificate(named), own)).toMatchObject({ ok: false });
  },
);

test.for([
  ['tls', { secure: false }],
  ['starttls', { secure: true }],
  ['starttls', { hideSTARTTLS: true, disabledCommands: ['STARTTLS'] }],
] as const)(
  '%s to a server with %j points to Security',
  { tags: 'scenario' },
  async ([security, options]) => {
    const { channel } = await startServer(options as SMTPServerOptions);
    // A server that begins with TLS never greets a client that does not, so only the deadline ends that wait.
    const deadline = new AbortController();
    const isSilent = 'secure' in options && options.secure;
    const delivery = await deliver({ ...channel, security }, messageOf(TEST), deadline.signal, {
      onWait({ what }) {
        if (isSilent && what.startsWith('the greeting')) setImmediate(() => deadline.abort());
      },
    });
    expect((delivery as { error: string }).error).toContain(`Security option: it is "${security}"`);
  },
);

test.each([
  [451, 'soon'],
  [550, 'slowly'],
] as const)(
  'only the recipient refused with %i is retried, and none gets a duplicate',
  async (code, retry) => {
    const to = ['a@example.com', 'b@Müller.Example'];
    // As the server and as nodemailer write it.
    const [read, other] = ['b@müller.example', 'b@xn--mller-kva.example'];
    let onRcptTo = refuse(code, read);
    const server = await startServer({ onRcptTo: (...args) => onRcptTo(...args) });
    const channel = { ...server.channel, to };
    const sent = messageOf(incidentMessage());
    const failed = { ok: false, retry, refusedFor: [other] };
    expect(await deliver(channel, sent, inTime())).toMatchObject(failed);
    const rest = { ...sent, recipients: [other] };
    const again = await deliver(channel, rest, inTime());
    expect(again).toMatchObject(failed);
    expect((again as { error: string }).error).toMatch(
      new RegExp(`^refused for ${other}: .*${code} no: \\[secret\\]`),
    );
    onRcptTo = accept;
    expect(await deliver(channel, rest, inTime())).toEqual({ ok: true });
    expect(server.mails.map((mail) => mail.to)).toEqual([['a@example.com'], [read]]);
    const ids = server.mails.map((mail) => headerOf(mail, 'message-id'));
    expect(new Set(ids).size).toBe(1);
    // A recipient who was removed from the channel is skipped.
    const without = { ...channel, to: ['a@example.com'] };
    expect(await deliver(without, rest, inTime())).toEqual({ ok: true });
    expect(server.mails).toHaveLength(2);
  },
);

test('one temporary refusal among several causes an early retry', async () => {
  const codes = new Map([
    ['a@example.com', 550],
    ['b@example.com', 451],
  ]);
  const { channel } = await startServer({
    onRcptTo: (address, ...rest) => refuse(codes.get(address.address) ?? 0)(address, ...rest),
  });
  const delivery = await deliver(channel, messageOf(TEST), inTime());
  expect(delivery).toMatchObject({ ok: false, retry: 'soon' });
  expect(delivery).not.toHaveProperty('refusedFor');
});
