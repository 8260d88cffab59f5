/** How mail is submitted: login, greeting, copies, connections, and whose fault a refusal is. */
import { channelParser, type OpenedChannel } from '@trustmonitor/protocol';
import type { SMTPServerOptions } from 'smtp-server';
import { expect, onTestFinished, test } from 'vitest';
import { blameRecipient, greetingName, serverOf } from '../../../../channels/src/smtp.ts';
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
