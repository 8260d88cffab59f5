/**
 * I8: while many of a coordinator's monitors fail at once, an incident opens only if the agents
 * that vote down have rechecked their canaries.
 *
 * The count is independent of the product's and more conservative: any mass failure found here
 * began earlier for the product and is still active there. It starts when a monitor is about to
 * open an incident, and applies once every coordinator must have noticed.
 */
import type { ClosedRound, MonitorState } from '@trustmonitor/quorum';
import type {
  MonitorEffect,
  IncidentEffect,
} from '../../../packages/coordinator/src/core/rounds/effects.ts';
import type { Holder } from '../model/lease-table.ts';
import type { Notary } from '../model/notary.ts';
import type { Store, Writes } from '../model/store.ts';
import { Breach } from './breach.ts';

const WINDOW_MS = 50_000;
const SHARE = 0.35;
const LEAST = 12;
/** One evaluation interval, plus latency. */
const NOTICED_AFTER_MS = 2_000;
/** The invariant is suspended for a coordinator that has not written for this long. */
const GAP_MS = 10_000;

interface Flip {
  readonly sinceMs: number;
  readonly seenMs: number;
}

export class FleetCheck {
  readonly #notary: Notary;
  readonly #holders: ReadonlyMap<number, Holder>;
  readonly #flips = new Map<string, Flip>();
  /** Monitors that ever failed: no others can have flipped. */
  readonly #suspects = new Set<string>();

  constructor(notary: Notary, holders: ReadonlyMap<number, Holder>) {
    this.#notary = notary;
    this.#holders = holders;
  }

  /** After each transaction of a coordinator. */
  committed({ owner, decisions }: Writes, nowMs: number, store: Store): void {
    for (const [id, { state }] of decisions.states) {
      if (state.incident !== null || state.streak?.towards === 'down') this.#suspects.add(id);
    }
    const before = this.#flips.get(owner);
    const isKnown = before !== undefined && nowMs - before.seenMs <= GAP_MS;
    const { isFlip, isWaiting } = this.#count(owner, nowMs, store);
    if (isFlip && isKnown) this.#flips.set(owner, { ...before, seenMs: nowMs });
    else if (isFlip && isWaiting) this.#flips.set(owner, { sinceMs: nowMs, seenMs: nowMs });
    else this.#flips.delete(owner);
  }

  stepDecided(
    { effect }: MonitorEffect<IncidentEffect>,
    owner: string,
    nowMs: number,
    store: Store,
  ): void {
    const flip = this.#flips.get(owner);
    if (effect.step !== 'open' || flip === undefined) return;
    if (nowMs - flip.seenMs > GAP_MS || nowMs - flip.sinceMs < NOTICED_AFTER_MS) return;
    const round = effect.rounds.at(-1);
    if (round === undefined || !this.#count(owner, nowMs, store).isFlip) return;
    const stale = this.#stale(round, store);
    if (stale.length === 0) return;
    const held = nowMs - flip.sinceMs;
    throw new Breach(
      'I8',
      `${effect.incident.id} opens ${held} ms after the fleet began to fail, on votes of ${stale.join()} without a canary recheck`,
    );
  }

  #stale({ id }: ClosedRound, store: Store): string[] {
    const downs = store
      .resultsOf(id)
      .filter(({ result, counted }) => counted && result.outcome === 'down');
    return downs.flatMap(({ result, leaf }) => {
      const provenance = this.#notary.provenanceOf(leaf);
      const isFresh = provenance?.cause === 'lie' || provenance?.canariesAgain === true;
      return isFresh ? [] : [result.agent];
    });
  }

  #count(owner: string, nowMs: number, store: Store): { isFlip: boolean; isWaiting: boolean } {
    const since = nowMs - WINDOW_MS;
    const isCounted = (monitor: string): boolean =>
      (store.stateOf(monitor)?.standing ?? null) !== null &&
      this.#holders.get(store.leases.shardOf(monitor))?.owner === owner;
    const settled = [...this.#suspects].filter(isCounted).flatMap((id) => store.stateOf(id) ?? []);
    const waiting = settled.filter((state) => isWaitingSince(state, since));
    const open = settled.filter(({ incident }) => (incident?.openedAt ?? -Infinity) >= since);
    const flipped = waiting.length + open.length;
    let isFlip = flipped >= LEAST;
    let all = 0;
    for (const monitor of store.states.keys()) {
      if (!isFlip) break;
      if (isCounted(monitor)) isFlip = flipped > ++all * SHARE;
    }
    return { isFlip, isWaiting: waiting.length > 0 };
  }
}

function isWaitingSince({ streak, incident }: MonitorState, since: number): boolean {
  return incident === null && streak?.towards === 'down' && streak.firstAt >= since;
}
