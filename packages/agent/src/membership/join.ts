/** Joins a network. Keys are generated locally, and only the public keys are sent. */
import { createHash } from 'node:crypto';
import { signWithNkey } from '@trustmonitor/bus';
import { encodeBase64, joinMessage, signJoin } from '@trustmonitor/evidence';
import { JoinedResource, TrustMonitorError, parserOf } from '@trustmonitor/protocol';
import { lockDataDirectory } from '../data-directory.ts';
import { ensureKeys } from '../identity.ts';
import { post } from './api.ts';
import { fetchAuthority, withDefaults, writeAuthority } from './authority.ts';
import { writeCredential } from './credential.ts';
import { writeJoined } from './joined.ts';
import { claimsOf } from './token.ts';

const joinedParser = parserOf(JoinedResource, 'message.malformed');

export interface JoinOptions {
  /** URL of the coordinator's API; null to use the one in the token. */
  readonly apiUrl: string | null;
  readonly token: string;
  /** The requested agent name. */
  readonly agent: string;
  readonly dataDirectory: string;
}

/**
 * Enrols the agent and saves the response in its data folder. If the response is lost, a retry
 * needs a new token.
 *
 * Throws `join.refused`, `agent.exists`, `api.unreachable`, `data.unwritable` and the like.
 */
export async function joinNetwork(options: JoinOptions): Promise<JoinedResource> {
  const { token, agent, dataDirectory } = options;
  const { apiUrl, authority } = await findServer(options);
  const ca = authority === null ? undefined : withDefaults(authority);
  const keys = await ensureKeys(dataDirectory);
  const unlock = await lockDataDirectory(dataDirectory);
  try {
    const hash = createHash('sha256').update(token).digest('hex');
    const envelope = signJoin(
      { token: hash, agent, nkey: keys.identity.nkeyPublic },
      { vote: keys.voteSigner, witness: keys.witnessSigner },
    );
    const nkeySignature = encodeBase64(signWithNkey(keys.nkeySeed, joinMessage(envelope)));
    const url = new URL('/v1/agents/join', apiUrl);
    const joined = await post(url, { token, envelope, nkeySignature }, joinedParser, ca);
    await writeAuthority(dataDirectory, authority);
    if (joined.credential !== null) await writeCredential(dataDirectory, joined.credential);
    await writeJoined(dataDirectory, {
      network: joined.network,
      agent: joined.agent,
      region: joined.region,
      natsUrl: joined.natsUrl,
      // Keep the URL that just worked, not the one that the coordinator advertises.
      apiUrl,
      logVkey: joined.logVkey,
    });
    return joined;
  } finally {
    await unlock();
  }
}

async function findServer({ apiUrl, token }: JoinOptions) {
  const claims = claimsOf(token);
  if (apiUrl !== null) {
    // The URL may be a proxy that forwards only the API. The default authorities then apply.
    return { apiUrl, authority: await fetchAuthority(apiUrl, claims?.ca).catch(() => null) };
  }
  if (claims !== null)
    return { apiUrl: claims.url, authority: await fetchAuthority(claims.url, claims.ca) };
  throw new TrustMonitorError('config.invalid', 'this join token does not name its coordinator', {
    where: '--url (TM_URL)',
    hint: 'add its address, such as --url https://monitor.example',
  });
}
