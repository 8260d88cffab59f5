/** Starts and ends of anomalies, between their detection and their commit. */
import type { Estimate } from '@trustmonitor/alerting';
import type { AnomalyKind } from '@trustmonitor/protocol';
import type { ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import { endReason, type AnomalyEnd } from '../../messages/kinds/anomaly.ts';

/** The start or end of an anomaly, waiting to be stored and published. */
export interface AnomalyChange {
  /** Why the anomaly ended; null when it starts. */
  readonly end: AnomalyEnd | null;
  readonly kind: AnomalyKind;
  readonly scheduled: Pick<ScheduledMonitor, 'definition' | 'checkDigest' | 'shard'>;
  readonly atMs: number;
  readonly reason: string;
  readonly z: number | null;
  /** The baseline of each affected region. */
  readonly regions: Readonly<Record<string, Estimate | null>>;
}

export function ending(
  scheduled: AnomalyChange['scheduled'],
  kind: AnomalyKind,
  atMs: number,
  end: AnomalyEnd,
): AnomalyChange {
  return { end, kind, scheduled, atMs, reason: endReason(kind, end), z: null, regions: {} };
}

/** Holds the latest change per monitor and kind. */
export class PendingChanges {
  readonly #changes = new Map<string, AnomalyChange>();

  add(change: AnomalyChange | null): void {
    if (change !== null) this.#changes.set(keyOf(change), change);
  }

  /** Removes and returns them all. */
  take(): AnomalyChange[] {
    const changes = [...this.#changes.values()];
    this.#changes.clear();
    return changes;
  }

  /** Requeues changes after a failed write, unless newer ones have replaced them. */
  giveBack(changes: readonly AnomalyChange[]): void {
    for (const change of changes) {
      if (!this.#changes.has(keyOf(change))) this.add(change);
    }
  }
}

const keyOf = ({ kind, scheduled }: AnomalyChange): string => `${kind}/${scheduled.definition.id}`;
