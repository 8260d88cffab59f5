/** The trust anchors of a log: the pinned root and the key rings that it signs. */
import { verifyKeyRings, type NoteKey, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type Envelope, type RootFile } from '@trustmonitor/protocol';
import type { ApiOptions } from '../api/locate.ts';
import { readRootFile } from '../input/files.ts';
import type { Settings } from '../settings.ts';
import { readIfExists } from '../data-folder/files.ts';
import { pathsOf } from '../data-folder/paths.ts';

/**
 * The given root file, or the local stack's when querying that stack. It is never downloaded: the
 * server must not choose its own trust anchor.
 */
export async function pinnedRoot(
  { root, url, data }: ApiOptions & { readonly root?: string },
  settings: Settings,
): Promise<RootFile> {
  if (root !== undefined) return readRootFile(root);
  const local = pathsOf(data ?? settings.dataDirectory).rootFile;
  const isLocal = url === undefined && settings.apiUrl === null;
  if (isLocal && (await readIfExists(local)) !== null) return readRootFile(local);
  throw new TrustMonitorError('config.invalid', 'no trusted root key was given', {
    where: '--root',
    hint: 'name the root file of the network, from a source other than the server itself',
  });
}

export const trustedRing = (envelopes: readonly Envelope[], root: RootFile): TrustedKeyRing =>
  verifyKeyRings(envelopes, root, nodeVerifier);

/** The key of the log with this origin, in the newest ring that names it; null when none does. */
export function logKeyOf(ring: TrustedKeyRing | null, origin: string): NoteKey | null {
  if (ring === null) return null;
  const named = ring.policy?.logs.find(({ name }) => name === origin);
  return named ?? logKeyOf(ring.previous, origin);
}
