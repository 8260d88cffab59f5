/** The fleet brake: delays new incidents while many of this coordinator's monitors fail at once. */
import { isProbed } from '@trustmonitor/protocol';
import { wouldOpen, type MonitorState } from '@trustmonitor/quorum';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { MonitorEffect, ClosedRoundEffect } from '../../core/rounds/effects.ts';
import type { Scheduler } from '../../core/rounds/scheduler.ts';
import { countFlip, isFleetWide, nextHold, type Flip } from './flip.ts';

export interface BrakeDeps {
  readonly scheduler: Pick<Scheduler, 'all' | 'get' | 'census'>;
  readonly clock: Clock;
  readonly log: Readonly<Record<'info' | 'warn', (flip: Flip, words: string) => void>>;
}

/** The counts at the start of the hold. */
export interface Hold extends Flip {
  readonly sinceMs: number;
}

export class FleetBrake {
  readonly #deps: BrakeDeps;
  #hold: Hold | null = null;

  constructor(deps: BrakeDeps) {
    this.#deps = deps;
  }

  get hold(): Hold | null {
    return this.#hold;
  }

  /** Since when incidents are held back; null while they are not. */
  get sinceMs(): number | null {
    return this.#hold?.sinceMs ?? null;
  }

  /** Receives committed rounds. Counting visits every monitor, so it runs only if a hold could start. */
  observe(rounds: readonly MonitorEffect<ClosedRoundEffect>[]): void {
    if (this.#hold !== null) return;
    const { scheduler } = this.#deps;
    const mayOpen = ({ scheduled }: MonitorEffect<ClosedRoundEffect>): boolean => {
      const state = scheduler.get(scheduled.definition.id)?.state;
      return state !== undefined && wouldOpen(state);
    };
    if (rounds.some(mayOpen)) this.look();
  }

  /** Starts or ends the hold. */
  look(): void {
    const { clock, log, scheduler } = this.#deps;
    const { failing, settled } = scheduler.census;
    if (this.#hold === null && !isFleetWide({ flipped: failing, settled })) return;
    const nowMs = clock();
    const flip = countFlip(this.#states(), nowMs, this.#hold !== null);
    const sinceMs = nextHold(this.sinceMs, flip, nowMs);
    if (sinceMs === this.sinceMs) return;
    this.#hold = sinceMs === null ? null : { ...flip, sinceMs };
    if (sinceMs === null) log.info(flip, 'the fleet-wide change is over: incidents open as usual');
    else log.warn(flip, 'fleet-wide change: incidents are held back for one more round');
  }

  /** Skips heartbeat monitors, which do not depend on the agents' network. */
  *#states(): Iterable<MonitorState> {
    for (const { definition, state } of this.#deps.scheduler.all()) {
      if (isProbed(definition.check)) yield state;
    }
  }
}
