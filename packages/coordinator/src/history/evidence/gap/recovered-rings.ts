/** What the root must add to the gap's key ring, because versions were taken back from the witnesses. */
import { RING_GRACE_MS, type TrustedKeyRing } from '@trustmonitor/evidence';
import { PUSH, formatTimestamp, type RecoveredRings } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRecoveredRings } from '../log/gap-table.ts';

/** `keptSize`: the versions of earlier restores are logged before it. Null if there are none since. */
export async function describeRecovered(
  db: Queryable,
  newest: TrustedKeyRing,
  keptSize: number,
): Promise<RecoveredRings | null> {
  const rows = await selectRecoveredRings(db, keptSize);
  const rings = rows.flatMap(({ version, ...row }) => {
    const ring = newest.at(version);
    return ring?.previous ? { ...row, ring, previous: ring.previous } : [];
  });
  const [first, last] = [rings[0], rings.at(-1)];
  if (first === undefined || last === undefined) return null;
  return {
    from: first.ring.version,
    to: last.ring.version,
    // The restored coordinator signed under these, long after they had been replaced.
    covers: rings
      .filter(({ recoveredAtMs }, i) => recoveredAtMs !== rings[i - 1]?.recoveredAtMs)
      .map(({ previous, recoveredAtMs }) => ({
        version: previous.version,
        until: formatTimestamp(recoveredAtMs + RING_GRACE_MS),
      })),
    // Revocations name places in the lost tree. Those of witnesses stay, for the proofs from that tree.
    revocations: rings.flatMap(({ ring, previous, index }) =>
      ring.document.keys
        .filter((key) => key.role !== 'agent-witness' && !ring.isTrusted(key))
        .filter((key) => previous.isTrusted(previous.key(key.kid) ?? key))
        .map(({ kid }) => ({ kid, logSize: index })),
    ),
    lostKeys: ROTATED.filter((role) => {
      const [restored, recovered, now] = [first.previous, last.ring, newest].map((ring) =>
        keyIn(ring, role),
      );
      return now === recovered && now !== restored;
    }),
  };
}

const ROTATED = ['coordinator-report', 'push', 'enrolment'] as const;

function keyIn({ document }: TrustedKeyRing, wanted: (typeof ROTATED)[number]): string | undefined {
  if (wanted === 'enrolment') return document.delegation?.key.kid;
  return document.keys.findLast(({ role, agent }) =>
    wanted === 'push' ? agent === PUSH.agent : role === wanted,
  )?.kid;
}
