/** Measures how long outages take to detect. */
import type { Monitor } from '@trustmonitor/protocol';
import type { IncidentEffect } from '../../../packages/coordinator/src/core/rounds/effects.ts';
import type { Target } from '../model/target.ts';
import { Breach } from './breach.ts';

/** The product's guarantee; in the simulation no outage may exceed it. */
function detectionBoundMs({ intervalMs, check, policy }: Monitor): number {
  return intervalMs + check.timeoutMs + policy.confirmAfterMs + 3_000;
}

/** A target that fails at once needs no timeout. */
const refusalBoundMs = ({ intervalMs }: Monitor): number => 1.5 * intervalMs + 5_000;

interface Watch {
  readonly target: Target;
  readonly isSilentWhenDown: boolean;
}

export class Detection {
  /** Milliseconds from the beginning of an outage to its incident. */
  readonly delays: number[] = [];
  readonly #isHealthy: boolean;

  constructor(isHealthy: boolean) {
    this.#isHealthy = isHealthy;
  }

  stepped(
    effect: IncidentEffect,
    { target, isSilentWhenDown }: Watch,
    monitor: Monitor,
    at: number,
  ): void {
    if (effect.step !== 'open' || effect.verdict !== 'down') return;
    const outage = target.spells.findLast(({ kind, from }) => kind === 'down' && from <= at);
    if (outage === undefined) return;
    const delay = at - outage.from;
    this.delays.push(delay);
    const bound = Math.min(
      detectionBoundMs(monitor),
      isSilentWhenDown ? Infinity : refusalBoundMs(monitor),
    );
    if (!this.#isHealthy || delay <= bound) return;
    throw new Breach('detection', `found after ${delay} ms; the bound is ${bound} ms`);
  }
}
