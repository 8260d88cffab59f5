/** How mail is submitted: login, greeting, copies, connections, and whose fault a refusal is. */
import { channelParser, type OpenedChannel } from '@trustmonitor/protocol';
import { startSmallHelloFront } from '@trustmonitor/testkit/targets';
import type { SMTPServerOptions } from 'smtp-server';
import { expect, onTestFinished, test } from 'vitest';
import {
  blameRecipient,
  classifyRefusal,
  findLimitPeriod,
} from '../../../../channels/src/smtp-refusals.ts';
import { greetingName, serverOf } from '../../../../channels/src/smtp.ts';
import { deliver } from '../../support/deliver.ts';
import { messageOf, TEST } from '../../support/messages.ts';
import { startService } from '../../support/services/service.ts';
import { startSmtp } from '../../support/smtp.ts';

type Channel = OpenedChannel<'email'>;
const BARE: Channel = {
  id: 'm',
  type: 'email',
  host: 'mx.test',
  from: 'a@büro.de',
  to: ['b@c.de'],
};
const send = (channel: Channel) => deliver(channel, messageOf(TEST), AbortSignal.timeout(100_000));

async function startServer(options: SMTPServerOptions = {}) {
  const server = await startSmtp(options);
  onTestFinished(server.close);
  return server;
}

const CLIENT = { clientId: 'app', clientSecret: 'Client Secret' };
const FORM = { client_id: 'app', client_secret: 'Client Secret' };

test.each([
  {
    login: { oauth: 'microsoft', tenantId: 'shop.test' },
    path: '/shop.test/oauth2/v2.0/token',
    grant: { grant_type: 'client_credentials', scope: 'https://outlook.office365.com/.default' },
  },
  {
    login: { oauth: 'google', refreshToken: '1//refresh' },
    path: '/token',
    grant: { grant_type: 'refresh_token', refresh_token: '1//refresh' },
  },
] as const)(
  '$login.oauth: a token is reused until it is refused',
  async ({ login, path, grant }) => {
    const asked: object[] = [];
    const apiUrl = await startService((request) => {
      const form = Object.fromEntries(new URLSearchParams(String(request.bytes)));
      if (form['client_secret'] !== FORM.client_secret) {
        return { status: 401, body: { error: 'invalid_client' } };
      }
      asked.push({ path: request.path, ...form });
      return { status: 200, body: { access_token: `token-${asked.length}`, expires_in: 3_599 } };
    });
    let valid = 'token-1';
    const server = await startServer({
      authMethods: ['XOAUTH2'],
      onAuth: ({ username, accessToken }, _session, done) =>
        username === 'tm' && accessToken === valid
          ? done(null, { user: 'tm' })
          : done(new Error(`bad ${accessToken}`)),
    });
    const { password: _password, ...rest } = server.channel;
    const channel = { ...rest, ...CLIENT, ...login, apiUrl };
    channelParser.parse(channel);
    expect([await send(channel), await send(channel)]).toEqual([{ ok: true }, { ok: true }]);
    expect(asked).toEqual([{ path, ...FORM, ...grant }]);
    valid = 'token-2';
    server.disconnect();
    expect(await send(channel)).toHaveProperty('error', expect.stringContaining('bad [secret]'));
    expect(await send(channel)).toEqual({ ok: true });
    expect(await send({ ...channel, clientSecret: 'expired' })).toHaveProperty(
      'error',
      expect.stringContaining('invalid_client: check clientId and clientSecret'),
    );
    expect(server.mails).toHaveLength(3);
  },
);

test.each([
  [{ clientId: 'app' }, 'needs oauth'],
  [{ oauth: 'google', username: 'a', ...CLIENT }, 'is required with oauth: google'],
  [{ oauth: 'microsoft', username: 'a', password: 'b' }, 'is not used with oauth: microsoft'],
  [
    { oauth: 'microsoft', username: 'a', tenantId: 't', ...CLIENT, security: 'none' },
    'in the clear',
  ],
])('%j is refused', (fields, words) => {
  expect(() => channelParser.parse({ ...BARE, ...fields })).toThrow(words);
});

test('copies are delivered once each, and blind ones stay out of the headers', async () => {
  const { channel, mails } = await startServer();
  await send({ ...channel, cc: ['c@example.com', 'a@example.com'], bcc: ['blind@example.com'] });
  expect(mails[0]?.to).toEqual([...channel.to, 'c@example.com', 'blind@example.com']);
  expect(mails[0]?.text).toContain('Cc: c@example.com');
  expect(mails[0]?.text).not.toContain('blind');
});

test('port 465 means TLS', () => {
  expect(serverOf({ ...BARE, port: 465 })).toMatchObject({ port: 465, security: 'tls' });
  expect(serverOf(BARE)).toMatchObject({ port: 587, security: 'starttls' });
});

test.each(['tls', 'starttls'] as const)(
  'mail with %s passes a firewall that resets a large ClientHello',
  async (security) => {
    const { channel } = await startServer({ secure: security === 'tls' });
    const front = await startSmallHelloFront(channel.port!);
    onTestFinished(() => front.close());
    expect(await send({ ...channel, security, port: front.port })).toEqual({ ok: true });
  },
);

test.each([
  '5.7.139 Basic authentication is disabled',
  '5.7.30 Basic authentication is not supported',
])('Microsoft’s %s points to OAuth', async (reply) => {
  const { channel } = await startServer({
    onAuth: (_auth, _session, done) => done(new Error(reply)),
  });
  expect(await send(channel)).toHaveProperty(
    'error',
    expect.stringContaining('Set oauth: microsoft'),
  );
});

test('the greeting is a public name', async () => {
  expect(['vm', 'vm.local', 'tm.shop.de'].map((machine) => greetingName(BARE, machine))).toEqual([
    'xn--bro-hoa.de',
    'xn--bro-hoa.de',
    'tm.shop.de',
  ]);
  const greetings: string[] = [];
  const { channel } = await startServer({
    onMailFrom(_address, { hostNameAppearsAs }, done) {
      greetings.push(hostNameAppearsAs);
      done();
    },
  });
  await send({ ...channel, clientName: 'status.example.com' });
  expect(greetings).toEqual(['status.example.com']);
});

test('many alerts use two connections at a time', async () => {
  let [open, most] = [0, 0];
  const { channel, mails } = await startServer({
    onConnect(_session, done) {
      most = Math.max(most, (open += 1));
      done();
    },
    onMailFrom(_address, _session, done) {
      open -= 1;
      done();
    },
  });
  await Promise.all(Array.from({ length: 6 }, () => send(channel)));
  expect(mails).toHaveLength(6);
  expect(most).toBeLessThanOrEqual(2);
});

test.each([
  [
    '550 5.1.1 <sender@b.de>: Recipient address rejected: User unknown in relay recipient table',
    true,
  ],
  ['550-5.1.1 The email account that you tried to reach does not exist', true],
  ['550 5.2.1 mailbox disabled', true],
  ['550 Unrouteable address', true],
  ['450 4.1.1 User unknown', false],
  ['550 5.1.0 <us@c.de>: Sender address rejected: User unknown', false],
  ['550 Sender verify failed: unrouteable address', false],
  ['554 5.7.1 Relay access denied', false],
  ['530 5.7.0 Authentication required', false],
  ['550 5.4.5 Daily user sending limit exceeded', false],
  ['552 5.2.2 Mailbox full', false],
  ['550 no', false],
])('%s: the mailbox is gone: %s', (message, isGone) => {
  const status = Number.parseInt(message);
  expect(blameRecipient({ message, status, recipient: 'sender@b.de' }) === 'gone').toBe(isGone);
});

test.each([
  ['MAIL FROM', '450 Rate limit, try later', 'later'],
  ['RCPT TO', '450 4.7.1 Error: too much mail from 192.0.2.1', 'later'],
  ['RCPT TO', '451 4.3.0 Temporary lookup failure', 'later'],
  ['DATA', '432 4.3.2 Concurrent connections limit exceeded', 'later'],
  ['DATA', '550 5.4.5 Daily user sending limit exceeded', 'unusable'],
  ['DATA', '554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException', 'unusable'],
  ['AUTH PLAIN', '454 4.7.0 Too many login attempts, please try again later', 'unusable'],
  ['RCPT TO', '554 5.7.1 Relay access denied', 'unusable'],
  ['RCPT TO', '450 4.2.0 Greylisted, try again later', 'refused'],
  ['RCPT TO', '450 4.1.2 Domain not found', 'refused'],
  ['RCPT TO', '552 5.2.2 Mailbox over quota', 'refused'],
  ['DATA', '552 5.3.4 Message size exceeds fixed limit', 'refused'],
  ['RCPT TO', '550 5.1.1 User unknown', 'gone'],
])('%s answered with %s is %s', (command, message, fault) => {
  const recipient = command === 'RCPT TO' ? 'limit@b.de' : null;
  expect(classifyRefusal({ command, message, status: Number.parseInt(message), recipient })).toBe(
    fault,
  );
});

test.each([
  ['550 5.4.5 Daily user sending limit exceeded', 'day'],
  ['454 Throttling failure: Daily message quota exceeded', 'day'],
  ['554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException', 'day'],
  ['550 Domain b.de has exceeded the max emails per hour (100/100 (100%)) allowed', 'hour'],
  ['454 Throttling failure: Maximum sending rate exceeded', 'minute'],
  ['450 4.7.1 Error: too much mail from 192.0.2.1', 'minute'],
  ['450 4.2.1 The user is receiving mail at a rate that prevents delivery', null],
  ['552 Mailbox quota exceeded', null],
  ['421 Too many messages in this session', null],
  ['452 4.5.3 Too many recipients', null],
  ['554 5.7.1 Relay access denied', null],
])('%s names the limit of a period: %s', (message, period) => {
  const status = Number.parseInt(message);
  expect(findLimitPeriod({ message, status, recipient: 'daily@b.de' })).toBe(period);
});

test('mails share a login, and survive a server that has closed the connection', async () => {
  let logins = 0;
  const { channel, mails, disconnect } = await startServer({
    onAuth: (_auth, _session, done) => done(null, { user: (logins += 1) }),
  });
  for (let i = 0; i < 3; i += 1) await send(channel);
  expect(logins).toBe(1);
  disconnect();
  expect(await send(channel)).toEqual({ ok: true });
  await send({ ...channel, password: 'Another Secret' });
  expect([mails.length, logins]).toEqual([5, 3]);
});

test('a connection that breaks after the whole mail brings no second copy', async () => {
  let copies = 0;
  const server = await startServer({
    onData: (stream, _session, done) =>
      void stream.resume().on('end', () => ((copies += 1) === 1 ? done() : server.disconnect())),
  });
  await send(server.channel);
  expect(await send(server.channel)).toMatchObject({ ok: false, retry: 'unconfirmed' });
  expect(copies).toBe(2);
});
