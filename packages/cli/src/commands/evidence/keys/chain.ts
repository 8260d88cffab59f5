/** Opens the key ring through the running coordinator, or else from its file. */
import { requireRingRoom, shrinkRings, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  decodeText,
  isTrustMonitorError,
  KeyRingResource,
  parserOf,
  RootFile,
  TrustMonitorError,
  type Envelope,
} from '@trustmonitor/protocol';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { nullIfWithheld } from '../../../platform/api/withheld.ts';
import { trustedRing } from '@trustmonitor/auditor/log/trust';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { readEnvelopes, writeEnvelopes } from '@trustmonitor/supervisor/stack/key-ring-file';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

const rootParser = parserOf(RootFile, 'keyring.invalid');

export interface Chain {
  readonly paths: StackPaths;
  readonly root: RootFile;
  /** Set if this machine has no root file, so `root` is the server's. An API cannot vouch for itself, so a root key must recognise it. */
  readonly servedRoot?: RootFile;
  readonly ring: TrustedKeyRing;
  /** Whether it comes from a running coordinator, and not from a file that may be outdated. */
  readonly isServed: boolean;
  /** The agents that the coordinator misses. None if it cannot be asked. */
  listOffline(): Promise<string[]>;
  /** Verifies and activates the next versions. */
  publish(envelopes: readonly Envelope[]): Promise<void>;
}

/** Throws `keyring.invalid`, or `config.invalid` without a root file and a server. */
export async function openChain(options: ApiOptions, settings: Settings): Promise<Chain> {
  const paths = localPaths(options, settings);
  const local = await readRoot(paths);
  const api = await connectApi(options, settings).catch((error: unknown) => {
    if (isTrustMonitorError(error, 'stack.not_running')) return null;
    throw error;
  });
  const orElse = ', or its server with `trustmonitor login URL`; `keys init` makes a new network';
  if (api === null) return onDisk(paths, local ?? refuseWithoutRoot(paths, orElse));
  const root = local ?? rootParser.parseJson(decodeText(await api.bytes('/v1/keys/root')));
  const served = await api.keyRings();
  return {
    paths,
    root,
    ...(local === null && { servedRoot: root }),
    ring: trustedRing(served, root),
    isServed: true,
    listOffline: async () => {
      const agents = (await api.agents().catch(nullIfWithheld)) ?? [];
      return agents.flatMap(({ agent, state }) => (state === 'alive' ? [] : agent));
    },
    publish: async (envelopes) => {
      await api.post('/v1/keyrings', KeyRingResource, { envelopes });
    },
  };
}

export function describePublished({ isServed, paths }: Chain, version: number): string {
  if (isServed) return `Key ring version ${version} is active (the running coordinator).`;
  return (
    `Key ring version ${version} is saved in ${paths.keyringFile}, but no coordinator was asked.\n` +
    'Warning: it counts only if coordinators start from this file. If they run already, do not copy ' +
    'files to them: repeat the command with --url and --token-file.'
  );
}

async function readRoot(paths: StackPaths): Promise<RootFile | null> {
  const text = await readIfExists(paths.rootFile);
  return text === null ? null : rootParser.parseJson(text, paths.rootFile);
}

export function refuseWithoutRoot(paths: StackPaths, orElse = ''): never {
  throw new TrustMonitorError('config.invalid', `there is no root file ${paths.rootFile}`, {
    where: '--data (TM_DATA_DIR)',
    hint: `name the folder that holds the network’s root.json${orElse}`,
  });
}

async function onDisk(paths: StackPaths, root: RootFile): Promise<Chain> {
  const known = await readEnvelopes(paths);
  return {
    paths,
    root,
    ring: trustedRing(known, root),
    isServed: false,
    listOffline: () => Promise.resolve([]),
    publish: async (envelopes) => {
      const all = shrinkRings([...known, ...envelopes]);
      for (const next of trustedRing(all, root).versions.slice(known.length)) requireRingRoom(next);
      await writeEnvelopes(paths, all);
    },
  };
}
