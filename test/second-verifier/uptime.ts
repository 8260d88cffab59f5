/** The honest uptime reports that mutations start from: one incident and one maintenance window. */
import { digestOf, encodeUtf8 } from '@trustmonitor/evidence';
import { roundId } from '../../packages/evidence/test/fixture/incident.ts';
import { at, T0 } from '../../packages/evidence/test/fixture/network.ts';

export const PERIOD_MS = 200_000;
const [TICK_MS, STARTS_MS] = [100, T0 + 30_000];

export const OCCURRENCE = {
  window: 'upgrade',
  occurrence: roundId(STARTS_MS),
  startsAt: at(STARTS_MS),
};
export const WINDOW_SUBJECT = [
  { name: OCCURRENCE.window, digest: { sha256: digestOf(encodeUtf8(OCCURRENCE.occurrence)) } },
];

/** Each change of an incident's verdict, oldest first. */
export type Timeline = { readonly from: string; readonly verdict: string }[];

/** Counts tick by tick, so it needs no arithmetic on spans. */
export function figuresOf(timeline: Timeline, excludedUntil: string, isMeasured: boolean) {
  const ticks = Array.from({ length: PERIOD_MS / TICK_MS }, (_, i) => {
    const now = at(T0 + i * TICK_MS);
    if (now >= OCCURRENCE.startsAt && now < excludedUntil) return 'maintenance';
    return timeline.findLast(({ from }) => from <= now)?.verdict ?? 'up';
  });
  const msOf = (state: string) => ticks.filter((tick) => tick === state).length * TICK_MS;
  const time = {
    upMs: msOf('up') - 10_000,
    degradedMs: 1_000,
    unconfirmedDownMs: 2_000,
    unknownMs: 3_000,
    unmeasuredMs: 4_000,
    partialMs: msOf('partial'),
    downMs: msOf('down'),
    maintenanceMs: msOf('maintenance'),
  };
  const countedMs = PERIOD_MS - time.maintenanceMs - time.unknownMs - time.unmeasuredMs;
  const downMs = time.downMs + (isMeasured ? time.unconfirmedDownMs : 0);
  const availabilityPpm = Math.floor(((countedMs - downMs) * 1_000_000) / countedMs);
  return {
    from: at(T0),
    to: at(T0 + PERIOD_MS),
    policy: {
      downtime: isMeasured ? 'measured-down' : 'incident-down',
      excluded: 'maintenance-unknown-and-unmeasured',
      holdIntervals: 2,
      rounding: 'down',
    },
    rounds: 20,
    time,
    figure: { countedMs, downMs, availabilityPpm },
  };
}

export const slaOf = (availabilityPpm: number) => ({
  credits: [
    { belowPpm: 1_000_000, creditPpm: 100_000 },
    { belowPpm: 900_000, creditPpm: 250_000 },
  ],
  creditPpm: availabilityPpm < 900_000 ? 250_000 : 100_000,
});
