/** Joining a network: keys are made here and stay here, their public halves are enrolled. */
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
  /** Where the coordinator's API is; null: where the token says. */
  readonly apiUrl: string | null;
  readonly token: string;
  /** The name that the agent wants. */
  readonly agent: string;
  readonly dataDirectory: string;
}

/**
 * Asks to be enrolled, and keeps the answer in the data folder: the agent runs from there.
 * Asking again with the same token after an answer that was lost needs a new token.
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
      // By the way that has just worked, whatever the coordinator thinks that it is called.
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
    // It may be a proxy that passes only the API on. The machine's own authorities then decide.
    return { apiUrl, authority: await fetchAuthority(apiUrl, claims?.ca).catch(() => null) };
  }
  if (claims !== null)
    return { apiUrl: claims.url, authority: await fetchAuthority(claims.url, claims.ca) };
  throw new TrustMonitorError('config.invalid', 'this join token does not name its coordinator', {
    where: '--url (TM_URL)',
    hint: 'add its address, such as --url https://monitor.example',
  });
}
