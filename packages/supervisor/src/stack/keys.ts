/** The stack's keys: created once, and stored locally with mode 0600. */
import { createBrokerSeeds, createNkeySeed, type BrokerSeeds } from '@trustmonitor/bus';
import {
  digestOf,
  jwkOf,
  noteKeyOf,
  parsePolicy,
  rootFileOf,
  type Signer,
} from '@trustmonitor/evidence';
import { loadOrCreateSigner, loadSigner } from '@trustmonitor/evidence/node';
import { logOrigin, parserOf, RootFile, TrustMonitorError } from '@trustmonitor/protocol';
import {
  ensureSecretFile,
  readIfExists,
  writeAtomically,
} from '@trustmonitor/cli-base/data-folder/files';
import { peekRing } from './key-ring-file.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

export const rootFileParser = parserOf(RootFile, 'input.malformed');

export type StackKeys = Readonly<Awaited<ReturnType<typeof ensureKeys>>>;

/**
 * Loads the keys and creates missing ones. A lost root key is never replaced: verifiers have pinned
 * it, and a new one would invalidate all evidence. Throws `key.missing`, `key.invalid` or
 * `config.invalid`.
 */
export async function ensureKeys(paths: StackPaths, network: string) {
  const pinned = await readRootFile(paths);
  const rootFile =
    pinned ?? (await createRootFile(paths, network, loadOrCreateSigner(paths.rootKeyFile)));
  requireNetwork(rootFile, network, paths);
  await ensureSecretFile(paths.coordinatorSeedFile, createNkeySeed);
  const log = loadOrCreateSigner(paths.logKeyFile);
  return {
    /** Loaded lazily: it is needed only to sign a key ring version. */
    root: () => loadRoot(rootFile, paths),
    report: loadOrCreateSigner(paths.reportKeyFile),
    /** Signs the log's checkpoints. */
    log,
    /** Signs the coordinator's votes on heartbeat monitors. */
    push: loadOrCreateSigner(paths.pushKeyFile),
    /** The log's public key with its origin, for witnesses and verifiers. */
    logKey: noteKeyOf(await originOf(paths, network, log.publicKey), 'ed25519', log.publicKey),
    /** Enrols agents on behalf of the root. */
    enrolment: loadOrCreateSigner(paths.enrolmentKeyFile),
    /** The keys that the broker trusts. */
    broker: await ensureBrokerSeeds(paths),
    rootFile,
    /** True on the very first start. */
    isNew: pinned === null,
  };
}

/** Witnesses identify a log by its origin alone, so a new one includes part of its key's digest. */
async function originOf(paths: StackPaths, network: string, logKey: Uint8Array): Promise<string> {
  const ring = await peekRing(paths, 'newest');
  const [log] = parsePolicy(ring?.policy.witness ?? 'quorum none').logs;
  return log?.name ?? `${logOrigin(network)}/${digestOf(logKey).slice(0, 12)}`;
}

async function readRootFile({ rootFile }: StackPaths): Promise<RootFile | null> {
  const text = await readIfExists(rootFile);
  return text === null ? null : rootFileParser.parseJson(text, rootFile);
}

export const writeRootFile = ({ rootFile: path }: StackPaths, root: RootFile): Promise<void> =>
  writeAtomically(path, `${JSON.stringify(root, null, 2)}\n`, 0o644);

async function createRootFile(paths: StackPaths, network: string, root: Signer): Promise<RootFile> {
  const rootFile = rootFileOf({ network, root: { threshold: 1, keys: [jwkOf(root.publicKey)] } });
  await writeRootFile(paths, rootFile);
  return rootFile;
}

function requireNetwork(rootFile: RootFile, network: string, paths: StackPaths): void {
  if (rootFile.network !== network) {
    throw new TrustMonitorError(
      'config.invalid',
      `${paths.root} belongs to the network "${rootFile.network}", not to "${network}"`,
      { where: 'TM_NETWORK', hint: `set TM_NETWORK=${rootFile.network}, or use another --data` },
    );
  }
}

/** Throws `key.missing` if it is stored elsewhere, or `key.invalid`. */
function loadRoot(rootFile: RootFile, paths: StackPaths): Signer {
  const root = loadSigner(paths.rootKeyFile);
  if (rootFile.keys.some(({ kid }) => kid === root.kid)) return root;
  throw new TrustMonitorError(
    'key.invalid',
    `${paths.rootKeyFile} is not the root key that ${paths.rootFile} names`,
    { where: paths.rootKeyFile, hint: 'restore the two files from the same backup' },
  );
}

async function ensureBrokerSeeds(paths: StackPaths): Promise<BrokerSeeds> {
  const fresh = createBrokerSeeds();
  return {
    operator: await ensureSecretFile(paths.natsOperatorSeedFile, () => fresh.operator),
    account: await ensureSecretFile(paths.natsAccountSeedFile, () => fresh.account),
    system: await ensureSecretFile(paths.natsSystemSeedFile, () => fresh.system),
  };
}
