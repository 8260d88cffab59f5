/**
 * What the root signs with a gap. The server proposes it and may have been taken over, so each part
 * is bounded by the signed key rings, or by the gap, which witnesses check and all readers see.
 */
import {
  MAX_CLOCK_SKEW_MS,
  RING_GRACE_MS,
  coveredUntilMs,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  TrustMonitorError,
  parseTimestamp,
  type KeyRing,
  type LogGap,
  type RecoveredRings,
  type RingCover,
} from '@trustmonitor/protocol';
import type { Change } from '../keys/change.ts';

/** What a restored server may have logged before a witness gave the revocation back. */
const MAX_LEAVES_UNTIL_RECOVERY = 10_000;

type Rings = Pick<TrustedKeyRing, 'ring' | 'at'>;

/** `leftOut` has a sentence for each proposal that is out of bounds. Throws `config.invalid`. */
export function declaring(
  gap: LogGap,
  rings: Rings,
  { covers = [], revocations = [] }: Partial<RecoveredRings> = {},
): Change & { readonly leftOut: string[] } {
  if (parseTimestamp(gap.until) > Date.now() + RING_GRACE_MS) {
    const message = `the server proposes that entries are missing until ${gap.until}, which is still to come`;
    const hint = 'nothing was signed; set the clocks of the server and of this machine';
    throw new TrustMonitorError('config.invalid', message, { hint });
  }
  const { ring } = rings;
  const moves = revocations.filter((move) => isMovable(move, gap, ring));
  const keys = ring.keys.map((key) => {
    const moved = moves.find(({ kid }) => kid === key.kid);
    return moved === undefined ? key : { ...key, revokedAtLogSize: moved.logSize };
  });
  const due = covers.filter((cover) => isDue(cover, gap, rings));
  const leftOut = [
    ...revocations
      .filter((move) => !moves.includes(move))
      .map(({ kid, logSize }) => `The revocation of ${kid} is not moved to log entry ${logSize}.`),
    ...covers
      .filter((cover) => !due.includes(cover))
      .map(({ version, until }) => `Key ring version ${version} is not covered until ${until}.`),
  ];
  return { ring: { ...ring, keys }, gap, covers: due, leftOut };
}

/** None moves into the backup or out of it: one that was dated back to a theft must keep its place. */
function isMovable(
  { kid, logSize }: RecoveredRings['revocations'][number],
  { kept }: LogGap,
  { keys, setAside }: KeyRing,
): boolean {
  const key = keys.find((one) => one.kid === kid);
  if (key === undefined || key.role === 'agent-witness') return false;
  const before = key.revokedAtLogSize ?? setAside?.find((one) => one.kid === kid)?.logSize ?? -1;
  const last = Math.max(before, kept.size + MAX_LEAVES_UNTIL_RECOVERY);
  return Math.min(before, logSize) >= kept.size && logSize <= last;
}

/** Only a version that still counted when the gap began can have been in the backup. */
function isDue({ version, until }: RingCover, gap: LogGap, rings: Rings): boolean {
  const successor = version < rings.ring.version ? rings.at(version + 1)?.ring : undefined;
  if (successor === undefined) return false;
  // One that was signed on another machine came into force later, and covers that time itself.
  const endedMs = Math.max(parseTimestamp(successor.issuedAt), coveredUntilMs(successor, version));
  return (
    endedMs >= parseTimestamp(gap.from) - MAX_CLOCK_SKEW_MS &&
    parseTimestamp(until) <= parseTimestamp(gap.until) + RING_GRACE_MS + MAX_CLOCK_SKEW_MS
  );
}
