/** Proves that a file's older statements were logged before the network's strict rules began. */
import {
  anchorOf,
  digestOf,
  isStrict,
  parseCheckpoint,
  parseNote,
  parseTlogProof,
  payloadOf,
  statementsBefore,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { PAYLOAD_TYPES, TrustMonitorError, type OlderProof } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectLogIndexes } from '../../platform/store/log.ts';
import { placesOf, tlogProofOf } from './log/proofs.ts';

/** `content` has the file's statements. Empty if it needs no proof. Throws `evidence.pending`. */
export async function olderProofOf(
  db: Queryable,
  content: object,
  newest: TrustedKeyRing,
  root: KeyRings['root'],
): Promise<{ older?: OlderProof }> {
  if (!isStrict(newest, root)) return {};
  const anchor = anchorOf(newest, root);
  if (anchor === null) throw unvouched();
  const digests = statementsBefore(anchor, content).map(({ envelope }) =>
    digestOf(payloadOf(envelope, PAYLOAD_TYPES.record)),
  );
  if (digests.length === 0 || anchor.policy === null) return {};
  const tlogProof = await tlogProofOf(db, anchor.digest, anchor.policy);
  if (tlogProof === null) {
    throw new TrustMonitorError(
      'evidence.pending',
      'the witnesses have not cosigned the key ring',
      {
        hint: 'Retry in a few seconds. If this persists, check that the agents are online.',
      },
    );
  }
  const { index, checkpoint } = parseTlogProof(tlogProof);
  const indexes = await selectLogIndexes(db, digests);
  // What was signed before the network had a log verifies only against the root file of that time.
  if (digests.some((digest) => (indexes.get(digest) ?? index) >= index)) return {};
  const { size } = parseCheckpoint(parseNote(checkpoint).text);
  return { older: { tlogProof, places: await placesOf(db, digests, size) } };
}

const unvouched = (): TrustMonitorError =>
  new TrustMonitorError('evidence.pending', 'the root has not vouched for the agents yet', {
    hint: 'Once they have joined, run `trustmonitor keys vouch`. Nothing is lost until then.',
  });
