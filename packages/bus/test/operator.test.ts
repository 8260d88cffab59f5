import { testNats } from '@trustmonitor/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  brokerTrustOf,
  connectBus,
  createBrokerSeeds,
  createNkeySeed,
  isRenewal,
  issueCredential,
  publicNkey,
  readCredential,
  signWithNkey,
  verifyWithNkey,
  type Bus,
  type BusStatus,
} from '@trustmonitor/bus';

const seeds = createBrokerSeeds();
const nats = await testNats({ trust: await brokerTrustOf(seeds, 'acme') });
const open: Bus[] = [];
afterAll(() => Promise.all(open.map((bus) => bus.close())));

async function join(
  client: string,
  subjects: readonly string[],
  expiresAtMs: number | null = null,
) {
  const seed = createNkeySeed();
  const user = { nkey: publicNkey(seed), name: client, publish: subjects, subscribe: subjects };
  let credential = await issueCredential(seeds.account, { ...user, expiresAtMs });
  const statuses: BusStatus[] = [];
  const bus = await connectBus({
    url: nats.url,
    client,
    seed,
    credential: () => credential,
    onStatus: (status) => statuses.push(status),
  });
  open.push(bus);
  const renew = async (later: number | null) => {
    credential = await issueCredential(seeds.account, { ...user, expiresAtMs: later });
  };
  return { bus, statuses, renew, credential };
}

/** Connects with a short-lived credential, doubling its lifetime if connecting takes too long. */
async function joinBriefly(lifeMs = 1_500): ReturnType<typeof join> {
  try {
    return await join('brief', ['tm.a'], Date.now() + lifeMs);
  } catch (error) {
    if (lifeMs > 60_000) throw error;
    return joinBriefly(2 * lifeMs);
  }
}

describe('a broker in operator mode', () => {
  let ours: Awaited<ReturnType<typeof join>>;
  beforeAll(async () => {
    ours = await join('ours', ['tm.a', 'tm.b']);
  });

  it('admits clients signed by the account, each to its subjects only', async () => {
    const other = await join('other', ['tm.a']);
    const received: string[] = [];
    const delivered = new Promise<void>((resolve) => {
      ours.bus.subscribe('tm.a', ({ subject }) => {
        received.push(subject);
        resolve();
      });
    });
    ours.bus.subscribe('tm.b', ({ subject }) => received.push(subject));
    await ours.bus.flush();
    other.bus.publish('tm.b', new Uint8Array());
    other.bus.publish('tm.a', new Uint8Array());
    await delivered;
    expect(received).toEqual(['tm.a']);
  });

  it('refuses a client without a credential, with another’s, and of another account', async () => {
    const seed = createNkeySeed();
    const connect = (credential: string | null) =>
      connectBus({ url: nats.url, client: 'x', seed, credential: () => credential }, 0);
    const refused = expect.objectContaining({ code: 'nats.unavailable' });
    await expect(connect(null)).rejects.toThrow(refused);
    await expect(connect(ours.credential)).rejects.toThrow(refused);
    const forged = await issueCredential(createBrokerSeeds().account, {
      nkey: publicNkey(seed),
      name: 'x',
      publish: ['>'],
      subscribe: ['>'],
      expiresAtMs: null,
    });
    await expect(connect(forged)).rejects.toThrow(refused);
  });

  it('disconnects a client whose credential expires, and accepts its new one', async () => {
    const { bus, statuses, renew } = await joinBriefly();
    await renew(null);
    await expect
      .poll(() => statuses.map(({ type }) => type))
      .toEqual(expect.arrayContaining(['connected', 'disconnected', 'connected']));
    await expect.poll(() => bus.connected).toBe(true);
  });

  it('changes to a newer credential when asked to, and keeps its subscriptions', async () => {
    const { bus, renew } = await join('renewed', ['tm.a'], Date.now() + 3_600_000);
    let count = 0;
    bus.subscribe('tm.a', () => (count += 1));
    await renew(null);
    await bus.reconnect();
    await expect.poll(() => bus.connected).toBe(true);
    await bus.flush();
    ours.bus.publish('tm.a', new Uint8Array());
    await expect.poll(() => count).toBe(1);
  });
});

describe('credentials', () => {
  it('carry their owner and expiry', async () => {
    const nkey = publicNkey(createNkeySeed());
    const user = { nkey, name: 'a', publish: [], subscribe: [], expiresAtMs: 1_893_456_000_000 };
    expect(readCredential(await issueCredential(seeds.account, user))).toEqual({
      nkey,
      expiresAtMs: 1_893_456_000_000,
    });
    expect(() => readCredential('eyJ.x.y')).toThrow(
      expect.objectContaining({ code: 'key.invalid' }),
    );
    await expect(issueCredential(seeds.operator, user)).rejects.toThrow(/form SA\.\.\./);
  });

  it('are renewed only by the same account, for the same client', async () => {
    const [own, other] = [publicNkey(createNkeySeed()), publicNkey(createNkeySeed())];
    const issue = (account: string, nkey: string) =>
      issueCredential(account, { nkey, name: 'a', publish: [], subscribe: [], expiresAtMs: null });
    const first = await issue(seeds.account, own);
    expect(isRenewal(await issue(seeds.account, own), first)).toBe(true);
    expect(isRenewal(await issue(seeds.account, other), first)).toBe(false);
    expect(isRenewal(await issue(createBrokerSeeds().account, own), first)).toBe(false);
  });

  it('NKeys sign and verify', () => {
    const seed = createNkeySeed();
    const data = new TextEncoder().encode('hello');
    const signature = signWithNkey(seed, data);
    expect(verifyWithNkey(publicNkey(seed), data, signature)).toBe(true);
    expect(verifyWithNkey(publicNkey(createNkeySeed()), data, signature)).toBe(false);
    expect(verifyWithNkey('UABC', data, signature)).toBe(false);
    expect(verifyWithNkey(publicNkey(seed), data, new Uint8Array(3))).toBe(false);
  });
});
