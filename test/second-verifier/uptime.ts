/** The honest uptime reports that mutations start from: one incident and one maintenance window. */
import { checkDigest, digestOf, encodeUtf8 } from '@trustmonitor/evidence';
import type { Envelope } from '@trustmonitor/protocol';
import { POLICY, roundId } from '../../packages/evidence/test/fixture/incident.ts';
import { at, DEFINITION, T0 } from '../../packages/evidence/test/fixture/network.ts';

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

/** It reaches into the maintenance. */
const GAP = { from: at(T0 + 15_000), to: at(STARTS_MS + 5_000) };

/** Each change of an incident's verdict, oldest first. */
export type Timeline = { readonly from: string; readonly verdict: string }[];

/** Counts tick by tick, so it needs no arithmetic on spans. */
export function figuresOf(
  timeline: Timeline,
  excludedUntil: string,
  downtime: string,
  hasGap = false,
) {
  const ticks = Array.from({ length: PERIOD_MS / TICK_MS }, (_, i) => {
    const now = at(T0 + i * TICK_MS);
    if (now >= OCCURRENCE.startsAt && now < excludedUntil) return 'maintenance';
    if (hasGap && now >= GAP.from && now < GAP.to) return 'unobserved';
    return timeline.findLast(({ from }) => from <= now)?.verdict ?? 'up';
  });
  const msOf = (state: string) => ticks.filter((tick) => tick === state).length * TICK_MS;
  const time = {
    upMs: msOf('up') - 10_000,
    degradedMs: 1_000,
    unconfirmedDownMs: 2_000,
    unknownMs: 3_000,
    unmeasuredMs: 4_000 + msOf('unobserved'),
    partialMs: msOf('partial'),
    downMs: msOf('down'),
    maintenanceMs: msOf('maintenance'),
  };
  const countedMs = PERIOD_MS - time.maintenanceMs - time.unknownMs - time.unmeasuredMs;
  const downMs = time.downMs + (downtime !== 'incident-down' ? time.unconfirmedDownMs : 0);
  const availabilityPpm = Math.floor(((countedMs - downMs) * 1_000_000) / countedMs);
  return {
    from: at(T0),
    to: at(T0 + PERIOD_MS),
    policy: {
      downtime,
      excluded: 'maintenance-unknown-and-unmeasured',
      holdIntervals: 2,
      rounding: 'down',
    },
    rounds: 20,
    ...(hasGap && { unobserved: [GAP] }),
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

/** The last 20 s were checked less often than the SLA says, and the SLA asks for full coverage. */
export function historyOf(
  rule: Envelope | undefined,
  { figure, time }: ReturnType<typeof figuresOf>,
) {
  const policy = { ...POLICY, partialOpens: true };
  const agreed = {
    revision: 1,
    check: checkDigest(DEFINITION),
    intervalMs: 10_000,
    regions: ['*'],
    policy,
  };
  const first = {
    ...agreed,
    enabled: true,
    since: at(T0 - 86_400_000),
    deletedAt: null,
    changes: [],
    rule: null,
  };
  const revisions = [
    { ...first, rule: rule === undefined ? null : digestOf(Buffer.from(rule.payload, 'base64')) },
    { ...first, revision: 2, intervalMs: 60_000, since: at(T0 + PERIOD_MS - 20_000) },
  ];
  const upMs = Math.max(figure.countedMs - figure.downMs - 20_000, 0);
  const uptimePpm = Math.floor((upMs * 1_000_000) / (PERIOD_MS - time.maintenanceMs));
  // One part per million decides the credit.
  const credits = [
    { belowPpm: uptimePpm + 1, creditPpm: 100_000 },
    { belowPpm: uptimePpm, creditPpm: 250_000 },
  ];
  return {
    history: { revisions, drains: [{ kind: 'region', name: 'us-east', from: at(T0), to: null }] },
    sla: { credits, minCoveragePpm: 1_000_000, agreed: [agreed], creditPpm: 100_000 },
  };
}
