/** Draws a night: monitors of two teams, and faults that overlap. The real engine says when each incident opens and ends. */
import type { AlertFacts, Sign } from '@trustmonitor/alerting';
import { completeMonitor } from '@trustmonitor/protocol';
import { incidentFacts } from '../../../packages/coordinator/src/messages/facts.ts';
import type { Rng } from '../kernel/rng.ts';
import { settingOf, TimedRun } from '../stats/timed-run.ts';

export const MINUTE = 60_000;
export const NIGHT_MS = 25 * MINUTE;
export const TEAMS = ['shop', 'pay'];

export interface Outage {
  readonly fault: number;
  readonly facts: AlertFacts;
  readonly openedAtMs: number;
  /** Infinity if it outlasts its fault. */
  readonly resolvedAtMs: number;
}

const SHARED = ['address', 'certificate', 'zone', 'regions', 'dependency'] as const;

/** The first fault takes `size` monitors with it. */
export function drawNight(rng: Rng, size = rng.between(2, 20)): Outage[] {
  const sizes = [size, rng.between(1, 6), 1, 1];
  return sizes.flatMap((count, fault) => {
    const fromMs = rng.between(2 * MINUTE, 4 * MINUTE);
    const untilMs = fromMs + rng.between(12 * MINUTE, 14 * MINUTE);
    const reason = rng.pick(SHARED);
    // Faults share a place or a way of failing, but never both.
    const signs: Sign[] =
      reason === 'dependency'
        ? []
        : [{ reason, place: `place ${fault % 2}`, failure: `failure ${fault >> 1}` }];
    const outages = Array.from({ length: count }, (_, i): Outage => {
      const [id, team] = [`m${fault}-${i}`, rng.pick(TEAMS)];
      const input = {
        interval: rng.pick(['30s', '60s']),
        labels: { team, expert: rng.chance(0.15) ? 'yes' : 'no' },
        ...(reason === 'dependency' && i > 0 && { dependsOn: [`m${fault}-0`] }),
      };
      const monitor = completeMonitor({ name: id, url: 'https://example.test/', ...input });
      const facts = incidentFacts(monitor, { id, verdict: 'down', regionsDown: [], signs });
      const outlasts = i === 2 && rng.chance(0.5);
      return {
        fault,
        facts: { ...facts, monitor: { id, group: null, labels: input.labels, teams: [team] } },
        ...detect(input, rng.below(monitor.intervalMs), fromMs, outlasts ? Infinity : untilMs),
      };
    });
    if (reason !== 'dependency') return outages;
    // The coordinator checks a dependency as soon as a dependent fails.
    const askedMs = Math.min(...outages.map(({ openedAtMs }) => openedAtMs)) + rng.below(4_000);
    return outages.with(0, { ...outages[0]!, openedAtMs: askedMs });
  });
}

function detect(
  input: object,
  phaseMs: number,
  fromMs: number,
  untilMs: number,
): Pick<Outage, 'openedAtMs' | 'resolvedAtMs'> {
  const run = new TimedRun(settingOf(3, input), (_, atMs) => ({
    vote: atMs + phaseMs >= fromMs && atMs + phaseMs < untilMs ? 'down' : 'up',
    afterMs: 40,
  }));
  run.run(NIGHT_MS);
  const at = (step: string): number =>
    phaseMs + (run.incidents.find((one) => one.step === step)?.at ?? Infinity);
  return { openedAtMs: at('open'), resolvedAtMs: at('resolve') };
}
