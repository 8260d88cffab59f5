/** A monitor in three regions on the real engine, in virtual time, as the gate sees it. */
import {
  BASELINE_CHECKS,
  weighChecks,
  type PastCheck,
  type PolicyFacts,
} from '@trustmonitor/alerting';
import { DAY_MS, TRAFFIC_STEP_MS } from '@trustmonitor/protocol';
import type { Rng } from '../../sim/kernel/rng.ts';
import { TimedRun, settingOf } from '../../sim/stats/timed-run.ts';

/** Its flaky checks fail the same assertion as wrong content does, which is the hardest case. */
const FAILURE = { kind: 'price', reason: 'expected json($.price) == 42' };

export class WatchedMonitor {
  readonly #run: TimedRun;
  readonly #intervalMs: number;
  readonly #rng: Rng;
  #checks: PastCheck[] = [];
  /** Those before the last watch. The gate counts no earlier rollout as usual. */
  #baseline: readonly PastCheck[] = [];
  #wrongShare = 0;
  #warnedAtMs = -Infinity;

  constructor(interval: string, flakyShare: number, rng: Rng) {
    const setting = settingOf(3, { interval });
    this.#intervalMs = setting.intervalMs;
    this.#rng = rng;
    this.#run = new TimedRun(setting, () => ({
      vote: rng.chance(flakyShare) || rng.chance(this.#wrongShare) ? 'down' : 'up',
      afterMs: 50,
    }));
    this.#run.onRound = ({ votes }) => {
      const { incident, intermittent } = this.#run.state;
      if (intermittent?.on === true) this.#warnedAtMs = this.#run.atMs;
      const failures = votes.flatMap(({ vote }) => (vote === 'down' ? FAILURE : []));
      this.#checks.push({ failures, isOutage: incident !== null });
    };
  }

  /** Lets so many intervals pass, and starts a watch in which this share of the checks meets wrong content. */
  watch(afterIntervals: number, wrongShare: number): (steps: number) => Partial<PolicyFacts> {
    const run = this.#run;
    [this.#checks, this.#wrongShare] = [[...this.#baseline], 0];
    let startMs = run.atMs + (afterIntervals + this.#rng.float()) * this.#intervalMs;
    // No rollout starts during an incident.
    run.run(startMs);
    while (run.state.incident !== null) {
      startMs += this.#intervalMs;
      run.run(startMs);
    }
    const before = this.#checks.slice(-Math.min(BASELINE_CHECKS, DAY_MS / this.#intervalMs));
    const hadWarned = this.#warnedAtMs > startMs - DAY_MS;
    [this.#baseline, this.#checks, this.#wrongShare] = [before, [...before], wrongShare];
    return (steps) => {
      run.run(startMs + steps * TRAFFIC_STEP_MS);
      const during = this.#checks.slice(before.length);
      const failed = weighChecks({ monitor: 'shop', before, during });
      const { incident } = run.state;
      return {
        checks: {
          count: during.length,
          failures: failed === null ? [] : [failed],
          intermittent: !hadWarned && this.#warnedAtMs > startMs ? ['shop'] : [],
          changed: [],
        },
        incidents:
          incident === null
            ? []
            : [{ incident: incident.id, monitor: 'shop', kind: incident.kind, openedAt: '' }],
      };
    };
  }
}
