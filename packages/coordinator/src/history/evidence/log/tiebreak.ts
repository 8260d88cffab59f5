/** Gets the tiebreaker's cosignature: from the server's copy of the root key, or from the holder of an offline one. */
import { addSignatureLines, breakTie, digestOf, encodeUtf8 } from '@trustmonitor/evidence';
import { TrustMonitorError, type TiebreakInput } from '@trustmonitor/protocol';
import { findRootKey, type RootCopyDeps } from '../../../fleet/regions/root-key.ts';
import { measureWitnesses } from '../../../fleet/regions/witness-margin.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import {
  selectNewestCheckpoint,
  selectTied,
  updateCosigned,
} from '../../../platform/store/checkpoints.ts';
import type { Database } from '../../../platform/store/database.ts';
import type { Transparency } from './transparency.ts';
import { isEnough, nameOfKey, signerOf, type WitnessSet } from './witnesses.ts';

/**
 * The tiebreaker's line where the agents that are not revoked cannot meet the policies. It never stands in for one
 * that is only silent: that one may have seen entries that a restore has lost.
 */
export function standIn(
  note: string,
  { policies, tiebreakers }: WitnessSet,
  deps: RootCopyDeps & { readonly clock: Clock },
): string | null {
  const { ring } = deps.keyRings;
  if (tiebreakers.length === 0) return null;
  if (measureWitnesses(policies, ring, () => true).blockedBy === null) return null;
  const root = findRootKey(deps);
  return root && breakTie(note, root, ring.network, deps.clock());
}

/** Throws `conflict` if that checkpoint waits for no tiebreaker or needs more, and `input.invalid` for a wrong line. */
export async function completeTied(
  { size, line }: TiebreakInput,
  actor: Actor,
  transparency: Transparency,
  { database, clock }: { readonly database: Database; readonly clock: Clock },
): Promise<void> {
  const tied = await selectTied(database, size);
  if (tied === null) throw outdated(size);
  const newest = await selectNewestCheckpoint(database, { cosigned: true });
  const witnessSet = await transparency.witnessSet(database, newest?.size ?? 0);
  if (signerOf(tied.note, line, witnessSet) === undefined) {
    const hint = 'Use the root key that signed the key ring.';
    throw invalidInput('/line', 'no witness of the log made this cosignature', hint);
  }
  const lines = [...tied.lines, line];
  const signed = lines.flatMap((one) => signerOf(tied.note, one, witnessSet) ?? []);
  if (!isEnough(witnessSet, new Set(signed.map(nameOfKey)))) throw outdated(size);
  const cosigned = addSignatureLines(tied.note, lines);
  const noteDigest = digestOf(encodeUtf8(cosigned));
  await database.transaction(async (tx) => {
    await updateCosigned(tx, { size, cosigned, noteDigest, cosignedAtMs: clock() });
    await insertAudit(tx, { actor, action: 'log.unblocked', subject: String(size) });
  });
}

const outdated = (size: number): TrustMonitorError =>
  new TrustMonitorError(
    'conflict',
    `the tiebreaker cannot complete the checkpoint of size ${size}`,
    {
      hint: 'Get the newest one from GET /v1/log/tiebreak.',
    },
  );
