/**
 * I11: no long outage passes in silence. A round in which a majority of regions voted stands for a
 * self-check that passes; the time between two of them is a gap.
 */
import type { Committed } from '../model/store.ts';
import type { World } from '../world.ts';
import { Breach } from './breach.ts';

/** As `SELF_CHECK_TIMES.gapMs`. */
const GAP_MS = 60_000;

/** The guarantee of docs/reliability.md. */
const guaranteeMs = (intervalMs: number): number => 2 * GAP_MS + 2 * intervalMs;

interface Span {
  /** Null for a gap, which concerns every monitor. */
  readonly monitor: string | null;
  readonly from: number;
  readonly to: number;
}

export class Heard {
  readonly #spans = new Map<string, Span>();
  readonly #reportsGaps: boolean;
  #watchedAt: number | null = null;

  constructor(reportsGaps: boolean) {
    this.#reportsGaps = reportsGaps;
  }

  committed({ writes, incidents }: Committed, now: number): void {
    for (const { scheduled, effect } of incidents) {
      const { id } = effect.incident;
      const span = this.#spans.get(id) ?? {
        monitor: scheduled.definition.id,
        from: now,
        to: Infinity,
      };
      this.#spans.set(id, { ...span, to: effect.step === 'resolve' ? now : Infinity });
    }
    const hasQuorum = writes.decisions.rounds.some(
      ({ effect: { round } }) =>
        round.votes.filter(({ vote }) => vote !== 'abstain').length >= round.required,
    );
    if (!hasQuorum) return;
    const from = this.#watchedAt ?? now;
    this.#watchedAt = now;
    if (this.#reportsGaps && now - from > GAP_MS) {
      this.#spans.set(`gap ${now}`, { monitor: null, from, to: now });
    }
  }

  /** Call at a steady end, when everything queued is delivered (I5). */
  require({ watches, sim }: World): void {
    for (const [id, { target, stored }] of watches) {
      for (const spell of target.spells) {
        const lengthMs = Math.min(spell.to, sim.now) - spell.from;
        if (spell.kind !== 'down' || spell.regions !== null) continue;
        if (lengthMs <= guaranteeMs(stored.definition.intervalMs)) continue;
        const isHeard = [...this.#spans.values()].some(
          ({ monitor, from, to }) => (monitor ?? id) === id && from < spell.to && to > spell.from,
        );
        if (!isHeard) throw new Breach('I11', `${id} was down for ${lengthMs} ms in silence`);
      }
    }
  }
}
