/** Joins a network. Keys are generated locally, and only the public keys are sent. */
import { hash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { signWithNkey } from '@trustmonitor/bus';
import { encodeBase64, joinMessage, jwkOf, signJoin, type Signer } from '@trustmonitor/evidence';
import { OutboundError } from '@trustmonitor/outbound';
import {
  JoinedResource,
  TrustMonitorError,
  isEphemeral,
  isTrustMonitorError,
  parserOf,
  type JoinRequest,
  type JoinTokenClaims,
} from '@trustmonitor/protocol';
import { lockDataDirectory } from '../data-directory.ts';
import { ensureKeys, type AgentKeys } from '../identity.ts';
import { post, urlAt } from './api.ts';
import { fetchAuthority, withDefaults, writeAuthority } from './authority.ts';
import { findBroker } from './broker-way.ts';
import { hasCredential, requestCredential, writeCredential } from './credential.ts';
import { hasJoined, readJoined, writeJoined, writeJoinedRoot, type Joined } from '../joined.ts';
import { giveToOwner, replaceIdentity, stagingIn } from './rejoin.ts';
import { deriveSlotKeys, keepToken, saveSlot } from './slot.ts';
import { claimsOf, withSeed } from './token.ts';
import { changeAddress } from './earlier-addresses.ts';

const joinedParser = parserOf(JoinedResource, 'message.malformed');

export interface JoinOptions {
  /** URL of the coordinator's API; null to use the one in the token. */
  readonly apiUrl: string | null;
  readonly token: string;
  /** The requested name. With a reusable token, the server names the agent, and notes this in its audit log. */
  readonly agent: string;
  readonly dataDirectory: string;
  /** Gets what the server says is left to do. */
  readonly onWarning?: (warning: string) => void;
}

/**
 * Enrols the agent and saves the response in its data folder. If the response is lost, a retry
 * needs a new token. A folder that has joined before gets new keys, and keeps the old ones in
 * `former/`.
 *
 * Throws `join.refused`, `agent.exists`, `api.unreachable`, `data.unwritable` and the like.
 */
export async function joinNetwork(
  options: JoinOptions,
): Promise<JoinedResource & { readonly voteKey: string }> {
  const { token, dataDirectory } = options;
  const { apiUrl, authority, ca, natsUrl } = await findServer(options);
  const isAgain = hasJoined(dataDirectory);
  const unlock = await lockDataDirectory(dataDirectory);
  try {
    await rm(stagingIn(dataDirectory), { recursive: true, force: true });
    const keys = await ensureKeys(isAgain ? stagingIn(dataDirectory) : dataDirectory);
    const slotKeys = deriveSlotKeys(token);
    const url = urlAt(apiUrl, '/v1/agents/join');
    const request = signRequest(options, keys, slotKeys);
    const joined = await post(url, request, joinedParser, ca, options.onWarning);
    if (isAgain) await replaceIdentity(dataDirectory);
    if (slotKeys !== null) await saveSlot(dataDirectory, slotKeys, joined);
    await keepToken(dataDirectory, token);
    await writeAuthority(dataDirectory, authority);
    if (joined.credential !== null) await writeCredential(dataDirectory, joined.credential);
    await writeJoinedRoot(dataDirectory, joined.root);
    await writeJoined(dataDirectory, {
      network: joined.network,
      agent: joined.agent,
      region: joined.region,
      natsUrl: natsUrl ?? joined.natsUrl,
      // Keep the URL that just worked, not the one that the coordinator advertises.
      apiUrl,
      logVkey: joined.logVkey,
    });
    await giveToOwner(dataDirectory);
    return { ...joined, voteKey: (slotKeys?.[0] ?? keys.voteSigner).kid };
  } finally {
    await unlock();
  }
}

function signRequest(
  { agent, token: whole }: JoinOptions,
  keys: AgentKeys,
  slotKeys: readonly Signer[] | null,
): JoinRequest {
  const token = slotKeys === null ? whole : withSeed(whole, undefined);
  const digest = hash('sha256', token);
  const envelope = signJoin(
    { token: digest, agent, nkey: keys.identity.nkeyPublic },
    { vote: slotKeys?.[0] ?? keys.voteSigner, witness: keys.witnessSigner },
  );
  return {
    token,
    envelope,
    nkeySignature: encodeBase64(signWithNkey(keys.nkeySeed, joinMessage(envelope))),
    ...(slotKeys && { slotKeys: slotKeys.map(({ publicKey }) => jwkOf(publicKey)) }),
  };
}

/**
 * For a folder that has joined before: if the token's server still accepts its keys in that region,
 * saves the server's address and leaves the token unused. Null if the agent must join.
 */
export async function resumeMembership(options: JoinOptions): Promise<Joined | null> {
  const { token, dataDirectory } = options;
  const before = await readJoined(dataDirectory).catch(() => null);
  if (before === null || (claimsOf(token)?.region ?? before.region) !== before.region) return null;
  const { apiUrl, authority, ca, natsUrl } = await findServer(options);
  // A broker with a user list gives no way to ask.
  if (!hasCredential(dataDirectory)) return apiUrl === before.apiUrl ? before : null;
  let credential: string;
  try {
    const keys = await ensureKeys(dataDirectory);
    credential = await requestCredential({ ...before, apiUrl, ca, keys, now: Date.now });
  } catch (error) {
    if (isTrustMonitorError(error, 'auth.refused') || isTrustMonitorError(error, 'key.invalid'))
      return null;
    throw error;
  }
  // A broker that shared the API's name has moved with it.
  const [from, to] = [new URL(before.apiUrl).hostname, new URL(apiUrl).hostname];
  const joined = {
    ...before,
    apiUrl,
    natsUrl: natsUrl ?? before.natsUrl.replaceAll(`//${from}:`, `//${to}:`),
  };
  await writeAuthority(dataDirectory, authority);
  await writeCredential(dataDirectory, credential);
  if (isEphemeral(before)) await keepToken(dataDirectory, token);
  await changeAddress(dataDirectory, before, joined);
  await giveToOwner(dataDirectory);
  return joined;
}

/** `natsUrl` has answered; it is null if the token does not name the broker. */
async function findServer(options: JoinOptions) {
  const claims = claimsOf(options.token);
  const { apiUrl, authority } = await findApi(options.apiUrl, claims);
  const ca = authority === null ? undefined : withDefaults(authority);
  const natsUrl = claims?.broker === undefined ? null : await findBroker(claims.broker, apiUrl, ca);
  return { apiUrl, authority, ca, natsUrl };
}

async function findApi(apiUrl: string | null, claims: JoinTokenClaims | null) {
  if (apiUrl !== null) {
    const authority = await fetchAuthority(apiUrl, claims?.ca).catch((error: unknown) => {
      if (error instanceof Error && error.cause instanceof OutboundError) throw error;
      // The URL may be a proxy that forwards only the API. The default authorities then apply.
      return null;
    });
    return { apiUrl, authority };
  }
  if (claims !== null)
    return { apiUrl: claims.url, authority: await fetchAuthority(claims.url, claims.ca) };
  throw new TrustMonitorError('config.invalid', 'this join token does not name its coordinator', {
    where: '--url (TM_URL)',
    hint: 'add its address, such as --url https://monitor.example',
  });
}

/** Names are lower-case letters, digits and dashes. */
export function nameOfMachine(): string {
  return hostname()
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, 63);
}
