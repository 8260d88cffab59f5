/** The agent's keys. They are generated on first start and never leave this machine. */
import { join } from 'node:path';
import { createNkeySeed, publicNkey } from '@trustmonitor/bus';
import { jwkOf, type Signer } from '@trustmonitor/evidence';
import { loadOrCreateSigner } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type RingKey } from '@trustmonitor/protocol';
import { ensureFolder, readOrCreatePrivateFile } from './data-directory.ts';

/** The public keys, which are enrolled with the broker and in the key ring. */
export interface AgentIdentity {
  /** Public NKey (`U...`): identifies the agent to the broker and determines its permissions. */
  readonly nkeyPublic: string;
  /** Ed25519, with its RFC 7638 thumbprint. Signs results; the key ring binds it to a region. */
  readonly voteKey: PublicJwk;
  /** Ed25519. Cosigns the log's checkpoints, never votes. */
  readonly witnessKey: PublicJwk;
}

/** In the data folder. */
export const VOTE_KEY_FILE = join('keys', 'vote.pem');
export const WITNESS_KEY_FILE = join('keys', 'witness.pem');

type PublicJwk = Pick<RingKey, 'kty' | 'crv' | 'x' | 'kid' | 'alg'>;

export interface AgentKeys {
  readonly identity: AgentIdentity;
  readonly voteSigner: Signer;
  readonly witnessSigner: Signer;
  /** Private NKey (`SU...`): for the connection only, never logged. */
  readonly nkeySeed: string;
}

/**
 * Loads the identity from the data folder, creating folder and keys if needed. Throws
 * `data.unwritable`, or `key.invalid` for a key file that is damaged or readable by others.
 */
export async function ensureIdentity(dataDirectory: string): Promise<AgentIdentity> {
  return (await ensureKeys(dataDirectory)).identity;
}

/** As `ensureIdentity`, with the private keys. */
export async function ensureKeys(dataDirectory: string): Promise<AgentKeys> {
  const folder = join(dataDirectory, 'keys');
  await ensureFolder(folder);
  const nkeySeed = await readOrCreatePrivateFile(join(folder, 'broker.nkey'), createNkeySeed);
  const voteSigner = loadOrCreateSigner(join(dataDirectory, VOTE_KEY_FILE));
  const witnessSigner = loadOrCreateSigner(join(dataDirectory, WITNESS_KEY_FILE));
  return {
    identity: {
      nkeyPublic: publicOf(nkeySeed, folder),
      voteKey: jwkOf(voteSigner.publicKey),
      witnessKey: jwkOf(witnessSigner.publicKey),
    },
    voteSigner,
    witnessSigner,
    nkeySeed: nkeySeed.trim(),
  };
}

function publicOf(seed: string, folder: string): string {
  try {
    return publicNkey(seed.trim());
  } catch (cause) {
    const file = join(folder, 'broker.nkey');
    throw new TrustMonitorError('key.invalid', `${file} holds no NKey seed`, {
      where: file,
      hint: 'Restore it from a backup, or remove it and enrol the agent again.',
      cause,
    });
  }
}
