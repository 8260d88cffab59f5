/** The key ring to be changed: that of a running coordinator, or the file of one that is not. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import {
  isTrustMonitorError,
  KeyRingResource,
  parserOf,
  RootFile,
  TrustMonitorError,
  type Envelope,
} from '@trustmonitor/protocol';
import { connectApi } from '../../api/client.ts';
import { localPaths, type ApiOptions } from '../../api/locate.ts';
import { trustedRing } from '../../log/trust.ts';
import type { Settings } from '../../settings.ts';
import { readIfThere, writeWhole } from '../../stack/files.ts';
import { readEnvelopes } from '../../stack/key-ring-file.ts';
import type { StackPaths } from '../../stack/paths.ts';

const rootParser = parserOf(RootFile, 'keyring.invalid');

export interface Chain {
  readonly paths: StackPaths;
  /** The pinned root, from this machine: an API cannot vouch for itself. */
  readonly root: RootFile;
  readonly ring: TrustedKeyRing;
  /** Where it is, in words for the user. */
  readonly where: string;
  /** Verifies and puts the next versions into force. */
  publish(envelopes: readonly Envelope[]): Promise<void>;
}

/** Throws `keyring.invalid`, or `config.invalid` when this machine has no root file. */
export async function openChain(options: ApiOptions, settings: Settings): Promise<Chain> {
  const paths = localPaths(options, settings);
  const root = await readRoot(paths);
  const api = await connectApi(options, settings).catch((error: unknown) => {
    if (isTrustMonitorError(error, 'stack.not_running')) return null;
    throw error;
  });
  if (api === null) return onDisk(paths, root);
  return {
    paths,
    root,
    ring: trustedRing(await api.keyRings(), root),
    where: 'the running coordinator',
    publish: async (envelopes) => {
      await api.post('/v1/keyrings', KeyRingResource, { envelopes });
    },
  };
}

async function readRoot(paths: StackPaths): Promise<RootFile> {
  const text = await readIfThere(paths.rootFile);
  if (text !== null) return rootParser.parseJson(text, paths.rootFile);
  throw new TrustMonitorError('config.invalid', `there is no root file ${paths.rootFile}`, {
    where: '--data (TM_DATA_DIR)',
    hint: 'name the folder that holds the network’s root.json and keys, or make them: keys init',
  });
}

async function onDisk(paths: StackPaths, root: RootFile): Promise<Chain> {
  const known = await readEnvelopes(paths);
  return {
    paths,
    root,
    ring: trustedRing(known, root),
    where: paths.keyringFile,
    publish: async (envelopes) => {
      const all = [...known, ...envelopes];
      trustedRing(all, root);
      await writeWhole(paths.keyringFile, `${JSON.stringify(all)}\n`, 0o644);
    },
  };
}
