/** The trust anchors of a log: the pinned root and the key rings that it signs. */
import { verifyKeyRings, type NoteKey, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { RootFile, SignedRing } from '@trustmonitor/protocol';

export const trustedRing = (rings: readonly SignedRing[], root: RootFile): TrustedKeyRing =>
  verifyKeyRings(rings, root, nodeVerifier);

/** The key of the log with this origin, in the newest ring that names it; null when none does. */
export function logKeyOf(ring: TrustedKeyRing | null, origin: string): NoteKey | null {
  for (let one = ring; one !== null; one = one.previous) {
    const named = one.policy?.logs.find(({ name }) => name === origin);
    if (named !== undefined) return named;
  }
  return null;
}
