/** The rule for which outages belong together. A wrong group can cost a page, so a doubtful pair stays apart. */
import {
  areApart,
  isSelected,
  type Dependency,
  type GroupReason,
  type Selectable,
} from '@trustmonitor/protocol';

/** How an outage fails at a place that other monitors may share. */
export interface Sign {
  readonly reason: 'address' | 'certificate' | 'zone' | 'regions' | 'dependency';
  readonly place: string;
  /** Equal for the same failure. */
  readonly failure: string;
}

export interface Outage {
  readonly monitor: Selectable;
  readonly dependsOn: readonly Dependency[];
  /** The most telling first. */
  readonly signs: readonly Sign[];
  readonly openedAtMs: number;
  /** When the first check failed, and when the last one before that passed. */
  readonly failedAtMs?: number | undefined;
  readonly passedAtMs?: number | undefined;
  /** How long its checks take to confirm a change. */
  readonly settleMs: number;
  readonly isAcknowledged?: boolean;
  readonly isFlapping?: boolean;
}

export interface Relation {
  readonly reason: GroupReason;
  readonly place: string | null;
}

export const CLOSE_IN_TIME_MS = 300_000;
/** A monitor with a long interval notices a fault later. */
const MAX_LATENESS_MS = 1_800_000;

/** A fault takes this long to reach all of its monitors. One that passes a check after that has another. */
export const SPREADS_WITHIN_MS = 60_000;

/** Why `outage` belongs with `earlier`; null if it does not. Being close in time is never enough. */
export function relate(outage: Outage, earlier: Outage): Relation | null {
  const limitMs = Math.max(CLOSE_IN_TIME_MS, Math.min(outage.settleMs, MAX_LATENESS_MS));
  if (outage.monitor.id === earlier.monitor.id) return null;
  const isClose = Math.abs(outage.openedAtMs - earlier.openedAtMs) <= limitMs;
  // An acknowledged outage pages nobody, so only its group can say that it has grown. A group keeps each outage until its end.
  const isGrowth = earlier.isAcknowledged === true && outage.isFlapping !== true;
  if ((isClose || isGrowth) && isDependent(outage, earlier))
    return { reason: 'dependency', place: earlier.monitor.id };
  if (!isClose) return null;
  // A dependency that still worked did not cause the earlier outage.
  if (isDependent(earlier, outage))
    return hasSurvived(outage, earlier) ? null : { reason: 'cause', place: null };
  const isLater = hasSurvived(outage, earlier) || hasSurvived(earlier, outage);
  const shared = outage.signs
    .filter(({ reason }) => !isLater || reason === 'dependency')
    .find((sign) => earlier.signs.some((other) => isSame(sign, other)));
  return shared === undefined ? null : { reason: shared.reason, place: shared.place };
}

/** Whether the monitor still passed a check after the fault had spread. */
export const hasSurvived = (
  { passedAtMs = -Infinity }: Pick<Outage, 'passedAtMs'>,
  fault: Pick<Outage, 'failedAtMs' | 'openedAtMs'>,
): boolean => passedAtMs >= (fault.failedAtMs ?? fault.openedAtMs) + SPREADS_WITHIN_MS;

const isSame = (a: Sign, b: Sign): boolean =>
  a.place === b.place && a.failure === b.failure && a.reason === b.reason;

export function isDependent(
  { monitor, dependsOn }: Pick<Outage, 'monitor' | 'dependsOn'>,
  { monitor: other }: Pick<Outage, 'monitor'>,
): boolean {
  return dependsOn.some((one) =>
    typeof one === 'string'
      ? one === other.id
      : !areApart(monitor, other) && isSelected(other, one),
  );
}
