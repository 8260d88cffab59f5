/** The root that `--root` names, for the commands that read no evidence file. */
import { existsSync } from 'node:fs';
import {
  formatFingerprint,
  listClaimedRoots,
  rootFingerprint,
  rootNamedBy,
} from '@trustmonitor/evidence';
import { TrustMonitorError, type RootFile, type SignedRing } from '@trustmonitor/protocol';
import { localPaths, locatePublicApi, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { transportTo } from '@trustmonitor/cli-base/api/transport';
import { readRootFile } from '@trustmonitor/cli-base/input/files';
import type { Settings } from '@trustmonitor/cli-base/settings';
import { readKnownRoot } from './verify/root.ts';

type Options = ApiOptions & { readonly root?: string };

/** As given, or the local stack's when querying that stack. The server must not choose its own trust anchor. */
export async function readPinned(options: Options, settings: Settings): Promise<RootFile | string> {
  if (options.root !== undefined) return readKnownRoot(options.root);
  const local = localPaths(options, settings).rootFile;
  if (options.url === undefined && settings.apiUrl === null && existsSync(local))
    return readRootFile(local);
  throw new TrustMonitorError('config.invalid', 'no trusted root key was given', {
    where: '--root',
    hint: 'give the network’s fingerprint or root file, from somewhere other than the server itself',
  });
}

/** A fingerprint's root file is rebuilt from the key rings, or else taken from the server. */
export async function pinnedRoot(
  options: Options,
  settings: Settings,
  readRings: () => Promise<readonly SignedRing[]>,
): Promise<RootFile> {
  const known = await readPinned(options, settings);
  if (typeof known !== 'string') return known;
  const claimed = listClaimedRoots(await readRings());
  if (claimed.some((root) => rootNamedBy(known, root) !== null)) return chooseRoot(known, claimed);
  // `keys strict` adds a date to the root file, which no key ring holds.
  const location = await locatePublicApi(options, settings);
  const served = location && (await new LogClient(transportTo(location)).rootFile());
  return chooseRoot(known, served === null ? claimed : [served]);
}

/** None of `offered` is trusted. Throws `signature.invalid`. */
export function chooseRoot(fingerprint: string, offered: readonly RootFile[]): RootFile {
  const [named] = offered.flatMap((root) => rootNamedBy(fingerprint, root) ?? []);
  if (named !== undefined) return named;
  const theirs = offered[0] === undefined ? 'unknown' : rootFingerprint(offered[0]);
  const message = `signed by another key: its fingerprint is ${theirs}, and yours is ${formatFingerprint(fingerprint)}`;
  throw new TrustMonitorError('signature.invalid', message, {
    where: '--root',
    hint: 'check yours for a typing mistake; if there is none, ask the operator before you trust either',
  });
}
