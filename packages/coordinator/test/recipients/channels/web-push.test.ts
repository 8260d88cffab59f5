/** Web Push against a push service that does what its RFCs say, and a browser that decrypts. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { VAPID, deliver } from '../../support/deliver.ts';
import { INCIDENT, PAYLOADS, incidentMessage, messageOf } from '../../support/messages.ts';
import { Browser, senderOf } from '../../support/services/push-service.ts';
import { startService, type Asked } from '../../support/services/service.ts';

const inTime = () => AbortSignal.timeout(30_000);

/** `ended`: the status for expired subscriptions. */
async function startPushService(ended = 410) {
  const browser = new Browser();
  const asked: Asked[] = [];
  const origin = await startService((request) => {
    asked.push(request);
    const { ttl, 'content-encoding': encoding } = request.headers;
    if (request.path !== '/push/one') return { status: ended };
    if (request.bytes.length > 4_096) return { status: 413 };
    return { status: ttl === undefined || encoding !== 'aes128gcm' ? 400 : 201 };
  });
  const channel: OpenedChannel<'webpush'> = {
    id: 'browser',
    type: 'webpush',
    site: 'https://tm.example.org/notifications',
    url: `${origin}/push/one`,
    p256dh: browser.p256dh,
    auth: browser.auth,
  };
  return { browser, asked, origin, channel };
}

test('the browser of the test decrypts the example of RFC 8291', () => {
  const [key, auth, body] = [
    'q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94',
    'BTBZMqHH6r4Tts7J_aSIgg',
    'DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6Tlz' +
      'AC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN',
  ].map((text) => Buffer.from(text, 'base64url'));
  expect(new Browser(key, auth).decrypt(body!)).toBe('When I grow up, I want to be a watermelon');
});

test('every message arrives encrypted, signed and small enough', async () => {
  const { browser, asked, origin, channel } = await startPushService();
  for (const payload of PAYLOADS) {
    const delivery = await deliver(channel, messageOf(payload), inTime());
    expect([payload.type, delivery]).toEqual([payload.type, { ok: true }]);
    const { headers, bytes } = asked.at(-1)!;
    const { publicKey, claims } = senderOf(headers);
    expect(publicKey).toBe(VAPID.publicKey);
    expect(claims).toMatchObject({ aud: origin, sub: 'https://tm.example.org' });
    expect(claims.exp - Date.now() / 1_000).toBeLessThanOrEqual(86_400);
    expect(headers['content-type']).toBe('application/octet-stream');
    expect(headers['topic']).toMatch(/^[\w-]{1,32}$/);
    expect(JSON.parse(browser.decrypt(bytes))).toMatchObject({
      type: payload.type,
      tag: headers['topic'],
      title: expect.stringMatching(/./) as string,
    });
  }
});

test('an alert is urgent, and its recovery replaces it', async () => {
  const { browser, asked, channel } = await startPushService();
  await deliver(channel, messageOf(incidentMessage()), inTime());
  await deliver(channel, messageOf(incidentMessage({ type: 'incident.resolved' })), inTime());
  expect(asked.map(({ headers }) => headers['urgency'])).toEqual(['high', 'normal']);
  expect(new Set(asked.map(({ headers }) => headers['topic'])).size).toBe(1);
  const { title, body, url } = JSON.parse(browser.decrypt(asked[0]!.bytes)) as Record<
    string,
    string
  >;
  expect(title).toContain('Checkout is down: the connection was refused (203.0.113.9:443)');
  expect(body).toContain('seen from 4 of 5 regions');
  expect(url).toContain(INCIDENT);
});

test.each([404, 410])('an expired subscription (%i) is not retried', async (ended) => {
  const { origin, channel } = await startPushService(ended);
  const gone = { ...channel, url: `${origin}/push/gone` };
  expect(await deliver(gone, messageOf(incidentMessage()), inTime())).toMatchObject({
    ok: false,
    retry: 'never',
    error: expect.stringContaining('subscribe in the console again') as string,
  });
});

test.each([
  [{ site: 'http://localhost:7070' }, 'mailto:trustmonitor@example.com'],
  [{ site: 'https://192.168.1.4' }, 'mailto:trustmonitor@example.com'],
  [{ site: 'https://monitor.local' }, 'mailto:trustmonitor@example.com'],
  [{ contact: 'mailto:ops@example.org' }, 'mailto:ops@example.org'],
])('with %j the contact is a public one', async (fields, contact) => {
  const { asked, channel } = await startPushService();
  await deliver({ ...channel, ...fields }, messageOf(incidentMessage()), inTime());
  expect(senderOf(asked[0]!.headers).claims.sub).toBe(contact);
});
