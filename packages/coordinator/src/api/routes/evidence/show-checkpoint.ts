/** Converts stored checkpoints to API resources. */
import { parseNote, statedCosignatures } from '@trustmonitor/evidence';
import { formatTimestamp, type CheckpointResource, type RecordLog } from '@trustmonitor/protocol';
import type { CosignedCheckpoint, CosignedPlace } from '../../../platform/store/checkpoints.ts';

export function showCheckpoint(checkpoint: CosignedCheckpoint): CheckpointResource {
  const { size, signedAtMs, cosignedAtMs, cosigned } = checkpoint;
  const cosignatures = statedCosignatures(parseNote(cosigned));
  // The fallback for an unrecorded time. A policy may require no cosignatures.
  const lastSignedMs = Math.max(signedAtMs, ...cosignatures.map(({ timeS }) => timeS * 1_000));
  return {
    size,
    signedAt: formatTimestamp(signedAtMs),
    cosignedAt: formatTimestamp(cosignedAtMs ?? lastSignedMs),
    cosignatures: cosignatures.map(({ witness, timeS }) => ({
      witness,
      at: formatTimestamp(timeS * 1_000),
    })),
    note: cosigned,
  };
}

/** Null before a cosigned checkpoint covers it. */
export function showPlace({ index, checkpoint }: CosignedPlace): RecordLog | null {
  if (checkpoint === null) return null;
  const { size, cosignedAt, cosignatures } = showCheckpoint(checkpoint);
  return { index, size, cosignedAt, witnesses: cosignatures.map(({ witness }) => witness) };
}
