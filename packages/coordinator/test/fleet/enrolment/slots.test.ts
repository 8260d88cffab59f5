/** Reusable join tokens, and the slots that their agents hold. */
import { createNkeySeed, publicNkey, signWithNkey } from '@trustmonitor/bus';
import { encodeBase64, joinMessage, jwkOf, signJoin } from '@trustmonitor/evidence';
import { deriveSigner, generateSigner } from '@trustmonitor/evidence/node';
import type {
  JoinTokenClaims,
  JoinTokenResource,
  JoinTokenSummary,
  JoinedResource,
  Problem,
} from '@trustmonitor/protocol';
import { beforeEach, expect, test } from 'vitest';
import { joinTokenHash, newJoinToken } from '../../../src/fleet/enrolment/token.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
beforeEach(() => network.showLogsOnFailure());

const TOKENS = '/v1/join-tokens';
const create = async (body: object) =>
  (await network.api.call<JoinTokenResource & Problem>('POST', TOKENS, { body })).body;
const createReusable = (region: string) => create({ region, reusable: true, limit: 1 });
const list = async () => (await network.api.get<{ data: JoinTokenSummary[] }>(TOKENS)).data;
const countVersions = () => network.sql.count('keyring', 'true');
const letSlotsLapse = () =>
  network.sql.rows(`update enrolled_agent set enrolled_at = now() - interval '2 minutes'`);

interface Machine {
  readonly nkeySeed?: string;
  readonly seed?: string;
  readonly agent?: string;
  /** Sends the token as it is, and no keys for slots. */
  readonly isPlain?: boolean;
}

async function join(whole: string, machine: Machine = {}) {
  const { nkeySeed = createNkeySeed(), agent = 'machine', isPlain = false } = machine;
  const text = Buffer.from(whole.slice(48, -9), 'base64url').toString();
  const { seed = 'none', ...claims } = JSON.parse(text) as JoinTokenClaims;
  const token = isPlain ? whole : newJoinToken(claims, whole.slice(4, 47));
  const vote = deriveSigner(machine.seed ?? seed, 'slot');
  const statement = { token: joinTokenHash(token), agent, nkey: publicNkey(nkeySeed) };
  const envelope = signJoin(statement, { vote, witness: generateSigner() });
  const nkeySignature = encodeBase64(signWithNkey(nkeySeed, joinMessage(envelope)));
  const body = {
    token,
    envelope,
    nkeySignature,
    ...(!isPlain && { slotKeys: [jwkOf(vote.publicKey)] }),
  };
  return (
    await network.api.as(null).call<JoinedResource & Problem>('POST', '/v1/agents/join', { body })
  ).body;
}

test('agents follow each other in a slot without a new key ring, until the token is revoked', async () => {
  const before = await countVersions();
  const { token, id } = await createReusable('eu');
  const agent = `ephemeral-${id}-1`;
  const seeds = [createNkeySeed(), createNkeySeed()];
  const raced = await Promise.all(seeds.map((nkeySeed) => join(token, { nkeySeed })));
  expect(raced.map((one) => one.code || one.agent).toSorted()).toEqual(['conflict', agent]);
  // The winner's response may have been lost.
  const nkeySeed = seeds[raced.findIndex((one) => one.agent === agent)]!;
  expect(await join(token, { nkeySeed })).toMatchObject({ agent, region: 'eu' });

  await letSlotsLapse();
  expect((await join(token, { seed: 'another' })).detail).toContain('other keys');
  expect(await join(token)).toMatchObject({ agent });
  expect(await countVersions()).toBe(before + 1);
  expect(await network.sql.count('enrolled_agent', 'waiting_witness_key is not null')).toBe(0);
  expect((await network.api.agents()).data.map((one) => one.agent)).not.toContain(agent);
  expect(await list()).toMatchObject([{ id, region: 'eu', reusable: true, limit: 1, alive: 0 }]);

  const alone = await network.api.call('POST', `/v1/agents/${agent}/revoke`);
  expect(alone.body.hint).toContain(`agents tokens delete ${id}`);
  expect((await network.api.call('DELETE', `/v1/join-tokens/${id}`)).status).toBe(204);
  expect([await countVersions(), await list()]).toEqual([before + 2, []]);
  expect((await join(token)).detail).toContain('revoked');
  expect((await network.api.call('DELETE', `/v1/join-tokens/${id}`)).status).toBe(404);
});

test('a reusable token refuses an agent of an earlier release, and everyone after its end', async () => {
  const { token } = await createReusable('us');
  expect((await join(token, { isPlain: true })).detail).toContain('too old');
  await network.sql.rows(`update join_token set expires_at = now() - interval '1 minute'`);
  expect((await join(token)).detail).toContain('expired at');
});

test('a one-time token gives no slot or name of one, and can be revoked', async () => {
  const { token, id } = await create({ region: 'ap' });
  expect((await join(token)).code).toBe('join.refused');
  const agent = 'ephemeral-0123abcd-1';
  expect((await join(token, { isPlain: true, agent })).code).toBe('agent.exists');
  expect((await list()).at(-1)).toMatchObject({ id, reusable: false });
  await network.api.call('DELETE', `/v1/join-tokens/${id}`);
  expect((await join(token, { isPlain: true })).code).toBe('join.refused');
});

test.each([
  [{ limit: 2 }, 'only a reusable token'],
  [{ ttlSeconds: 3_601 }, 'an hour at most'],
  [{ reusable: true, agent: 'ap-2' }, 'cannot name an agent'],
  [{ reusable: true, limit: 2 }, 'room for 1 more'],
])('a token with %j is refused', async (body, words) => {
  expect((await create({ region: 'ap', ...body })).detail).toContain(words);
});
