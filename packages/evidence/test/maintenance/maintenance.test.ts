/** Maintenance in uptime reports: excluded time, and false claims about it. */
import { describe, expect, it } from 'vitest';
import type {
  Bundle,
  MaintenanceEvidence,
  MaintenancePredicate,
  UptimeMaintenance,
  UptimePredicate,
} from '@trustmonitor/protocol';
import { decodeUtf8, signMaintenance, verifyReport, type Span } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { bundleOf, incidentFixture, story } from '../fixture/incident.ts';
import { logRecord, loggedNetwork } from '../fixture/log.ts';
import { REPORT, T0, at, signerOf } from '../fixture/network.ts';
import { moved } from '../fixture/report-attempts.ts';
import { PERIOD, maintenancePlan, reportFile, uptimePredicate } from '../fixture/uptime.ts';

const { net, bytes: bundle } = incidentFixture();
const parsed = JSON.parse(decodeUtf8(bundle)) as Bundle;

/** Half of the incident, which is down from 10.4 s to 70.4 s, and time before it. */
const WINDOW = { fromMs: T0 - 49_600, toMs: T0 + 40_400 };

interface Story {
  readonly plan?: Partial<MaintenancePredicate>;
  readonly end?: Partial<MaintenancePredicate>;
  readonly claim?: Partial<UptimeMaintenance>;
  readonly predicate?: (p: UptimePredicate) => UptimePredicate;
  readonly proofs?: (proofs: MaintenanceEvidence[]) => MaintenanceEvidence[];
  readonly signer?: typeof REPORT;
  /** Overrides the spans that the report excludes. */
  readonly excluded?: readonly Span[];
  readonly minNoticeMs?: number;
}

function reported(scenario: Story = {}, network = net, proof: LogProof = () => null) {
  const plan = maintenancePlan(network, WINDOW, scenario.plan);
  const signed = signMaintenance(plan, scenario.signer ?? REPORT);
  const end =
    scenario.end === undefined
      ? null
      : signMaintenance({ ...plan, step: 'end', previous: signed.digest, ...scenario.end }, REPORT);
  const claim: UptimeMaintenance = {
    window: plan.window,
    occurrence: plan.occurrence,
    startsAt: plan.startsAt,
    endsAt: scenario.end?.endsAt ?? plan.endsAt,
    uptime: plan.uptime,
    excludedFrom: plan.uptime === 'excluded' ? plan.startsAt : null,
    statements: [signed.digest, ...(end === null ? [] : [end.digest])],
    ...scenario.claim,
  };
  const { excludedFrom } = claim;
  const excluded =
    scenario.excluded ??
    (excludedFrom === null
      ? []
      : [{ fromMs: Date.parse(excludedFrom), toMs: Date.parse(claim.endsAt) }]);
  const logged = ({ envelope }: typeof signed) => ({ envelope, tlogProof: proof(envelope) });
  const proofs = [{ plan: logged(signed), end: end === null ? null : logged(end) }];
  const own = { ...uptimePredicate(network, [parsed], PERIOD, excluded), maintenance: [claim] };
  const file = reportFile(
    network,
    [network === net ? bundle : loggedBundle(network)],
    () => ({ ...(scenario.predicate ?? ((p) => p))(own), keyring: ringOf(network) }),
    (report) => proof(report),
    (scenario.proofs ?? ((same) => same))(proofs),
  );
  const { minNoticeMs = 0 } = scenario;
  return verifyReport(file, network.root, { verifier: nodeVerifier, minNoticeMs });
}

type LogProof = (envelope: Parameters<typeof logRecord>[0]) => string | null;
const ringOf = ({ ring }: typeof net) => ({ version: ring.version, digest: ring.digest });
const faultOf = (report: ReturnType<typeof reported>) => {
  const { code, detail } = report.checks.find(({ ok }) => !ok) ?? { code: null, detail: '' };
  return [code, detail] as const;
};

function loggedBundle(network: typeof net): Uint8Array {
  const times = [310, 311, 312].map((after) => T0 / 1_000 + after);
  return bundleOf(network, story(network), {
    prove: (record, behind) => logRecord(record, times, behind),
    seenNotes: [],
  });
}

describe('maintenance that was announced', () => {
  it('is excluded from the figure, even during an incident', () => {
    const report = reported();
    expect(faultOf(report)).toEqual([null, '']);
    const { time, figure } = report.statement!.predicate;
    expect(time).toMatchObject({ maintenanceMs: 90_000, downMs: 20_000, unknownMs: 60_000 });
    expect(figure).toMatchObject({ countedMs: 600_000 - 90_000 - 60_000 - 10_000, downMs: 20_000 });
  });

  it('is noted in the grade once it hides a second of downtime', () => {
    const noteAt = (endMs: number) => reported({ plan: { endsAt: at(endMs) } }).grade?.notes[0];
    expect(noteAt(T0 + 11_400)).toContain('down for 1 s more');
    expect(noteAt(T0 + 11_399)).not.toContain('maintenance');
  });

  it('during an outage stays excluded in a report of the first release, undated', () => {
    const { passed, uncountedMs, checks } = reported({
      plan: { recordedAt: at(T0 + 1) },
      claim: { excludedFrom: at(T0 + 1) },
      predicate: (p) =>
        moved({ downMs: 10_000, upMs: -10_000 })({
          ...p,
          policy: { ...p.policy, downtime: 'incident-down' },
        }),
    });
    expect([passed, uncountedMs]).toEqual([true, 0]);
    expect(checks.find(({ code }) => code === 'report.maintenance')?.detail).toContain(
      'with no notice; no witness dates 1',
    );
  });

  it('changes nothing where it was announced as counted', () => {
    const report = reported({ plan: { uptime: 'counted' } });
    expect(faultOf(report)).toEqual([null, '']);
    expect(report.statement!.predicate.time).toMatchObject({ maintenanceMs: 0, downMs: 50_000 });
  });

  it('excludes less if it ended early or was announced late', () => {
    const ended = reported({ end: { endsAt: at(T0 + 20_400), recordedAt: at(T0 + 20_400) } });
    expect(faultOf(ended)).toEqual([null, '']);
    expect(ended.statement!.predicate.time).toMatchObject({
      maintenanceMs: 70_000,
      downMs: 40_000,
    });
    const late = { plan: { recordedAt: at(T0) }, claim: { excludedFrom: at(T0) } };
    expect(reported(late).statement?.predicate.time.maintenanceMs).toBe(40_400);
    const afterOutage = {
      plan: { recordedAt: at(T0 + 1), endsAt: at(T0 + 80_400) },
      claim: { excludedFrom: at(T0 + 70_400) },
    };
    expect(reported(afterOutage).statement?.predicate.time).toMatchObject({
      maintenanceMs: 10_000,
      downMs: 50_000,
    });
  });
});

describe('a report with an invalid exclusion', () => {
  const early = { excludedFrom: at(T0 - 100_000) };
  it.each<[string, Story, string, string]>([
    ['before it began', { claim: early }, 'report.maintenance', 'before it began'],
    [
      'before it was announced',
      { plan: { recordedAt: at(T0) } },
      'report.maintenance',
      'announced',
    ],
    [
      'of an outage whose first round came before the notice',
      { plan: { recordedAt: at(T0 + 1) }, claim: { excludedFrom: at(T0 + 1) } },
      'report.maintenance',
      'during an outage',
    ],
    [
      'a credit that its table gives',
      {
        predicate: (p) => ({
          ...p,
          sla: { credits: [{ belowPpm: 999_000, creditPpm: 100_000 }], creditPpm: 0 },
        }),
      },
      'report.figure',
      'its table gives 100000',
    ],
    [
      'of other monitors',
      { plan: { monitors: ['cart'] } },
      'report.maintenance',
      'not announced for',
    ],
    [
      'that counts',
      { plan: { uptime: 'counted' }, claim: { excludedFrom: at(T0) } },
      'report.maintenance',
      'counts',
    ],
    [
      'as another effect',
      { plan: { uptime: 'counted' }, claim: { uptime: 'excluded', excludedFrom: at(T0) } },
      'report.maintenance',
      'announced as counted',
    ],
    ['for longer', { claim: { endsAt: at(T0 + 70_400) } }, 'report.maintenance', 'is not when'],
    ['of another network', { plan: { network: 'rival' } }, 'report.maintenance', 'another network'],
    ['under another name', { claim: { window: 'other' } }, 'report.maintenance', 'another window'],
    [
      'of another occurrence',
      { claim: { occurrence: '019c13d1-0000-7000-8000-00000000000b' } },
      'report.maintenance',
      'another window',
    ],
    [
      'that begins as the period ends',
      { plan: { startsAt: at(PERIOD.toMs), endsAt: at(T0 + 500_000) } },
      'report.maintenance',
      'outside',
    ],
    [
      'that ends as the period begins',
      { plan: { startsAt: at(T0 - 500_000), endsAt: at(PERIOD.fromMs) } },
      'report.maintenance',
      'outside',
    ],
    ['without its plan', { proofs: () => [] }, 'report.maintenance', 'the file proves 0'],
    [
      'without its end',
      { end: { endsAt: at(T0 + 400) }, proofs: ([one]) => [{ ...one!, end: null }] },
      'report.maintenance',
      'other statements',
    ],
    [
      'by an end that prolongs',
      { end: { endsAt: at(T0 + 70_400) } },
      'report.maintenance',
      'is not when',
    ],
    [
      'by an end of nothing',
      { end: { endsAt: at(T0 + 400), previous: '00'.repeat(32) } },
      'report.maintenance',
      'is not when',
    ],
    [
      'by an end that contradicts its plan',
      { end: { endsAt: at(T0 + 400), uptime: 'counted' } },
      'report.maintenance',
      'contradicts its plan',
    ],
    [
      'by an end that names other monitors than its plan',
      { end: { endsAt: at(T0 + 400), monitors: ['cart'] } },
      'report.maintenance',
      "contradicts its plan's monitors",
    ],
    ['signed by a stranger', { signer: signerOf('x') }, 'report.maintenance', 'key'],
    [
      'outside of the period',
      { plan: { startsAt: at(T0 + 400_000), endsAt: at(T0 + 500_000) } },
      'report.maintenance',
      'outside',
    ],
    [
      'twice',
      {
        predicate: (p) => ({ ...p, maintenance: [...p.maintenance, ...p.maintenance] }),
        proofs: ([one]) => [one!, one!],
      },
      'report.maintenance',
      'twice',
    ],
    [
      'more than was announced',
      { excluded: [{ fromMs: T0 - 60_000, toMs: T0 + 70_400 }] },
      'report.figure',
      '',
    ],
    [
      'by the old rules',
      { predicate: (p) => ({ ...p, policy: { ...p.policy, excluded: 'unknown-and-unmeasured' } }) },
      'report.figure',
      'policy',
    ],
    [
      'an unverifiable log proof',
      { proofs: ([one]) => [{ ...one!, plan: { ...one!.plan, tlogProof: 'x' } }] },
      'report.maintenance',
      'inclusion proof',
    ],
  ])('%s: refused', (_, scenario, code, detail) => {
    const [failed, why] = faultOf(reported(scenario));
    expect([failed, why]).toEqual([code, expect.stringContaining(detail)]);
  });
});

describe('maintenance in the log', () => {
  const logged = loggedNetwork();
  const report = at(T0 + 301_000);
  /** The report is cosigned after it was made; announcements at `planS` seconds after T0. */
  const proofs =
    (planS: number): LogProof =>
    (envelope) => {
      const isReport = atob(envelope.payload).includes('predicates/uptime');
      const after = isReport ? 310 : planS;
      return logRecord(
        envelope,
        [after, after + 1, after + 2].map((s) => T0 / 1_000 + s),
      ).proof;
    };

  it('is proven to have been logged before it began', () => {
    const result = reported({ predicate: (p) => withBundle(p) }, logged, proofs(-3_590));
    expect(faultOf(result)).toEqual([null, '']);
    expect(result.checks.find(({ code }) => code === 'report.maintenance')?.detail).toMatch(
      /^1 window announced, 1 of them taken out, with 58m\S* notice$/,
    );
    // The witnesses' clocks determine the notice period.
    const asked = (minNoticeMs: number) =>
      faultOf(reported({ predicate: (p) => withBundle(p), minNoticeMs }, logged, proofs(-3_590)));
    expect(asked(3_500_000)).toEqual([null, '']);
    expect(asked(3_600_000)).toEqual([
      'report.maintenance',
      expect.stringMatching(/was announced 58m\S* before it began; 1h are required/),
    ]);
  });

  it('is rejected if witnesses saw it too late, regardless of its own timestamp', () => {
    const result = reported({ predicate: (p) => withBundle(p) }, logged, proofs(200));
    expect(faultOf(result)).toEqual([
      'report.maintenance',
      expect.stringContaining('witnesses saw it announced at'),
    ]);
  });

  it('is refused without its proof, and with one that is older than it', () => {
    const scenario = { predicate: (p: UptimePredicate) => withBundle(p) };
    const none = reported(
      { ...scenario, proofs: ([one]) => [{ ...one!, plan: { ...one!.plan, tlogProof: null } }] },
      logged,
      proofs(-3_590),
    );
    expect(faultOf(none)[1]).toContain('no inclusion proof');
    expect(faultOf(reported(scenario, logged, proofs(-9_000)))[1]).toContain(
      'but witnesses saw it',
    );
  });

  /** The records of the bundle that this network has signed. */
  function withBundle(p: UptimePredicate): UptimePredicate {
    const own = JSON.parse(decodeUtf8(loggedBundle(logged))) as Bundle;
    const { incidents } = uptimePredicate(logged, [own], PERIOD, [WINDOW]);
    return { ...p, incidents, recordedAt: report };
  }
});
