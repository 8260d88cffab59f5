/** Both audits against reports that talk the uptime up. They share `IncidentChains`. */
import {
  decodeUtf8,
  digestOf,
  logLeafOf,
  parseRule,
  parseStatement,
  parseUptimeStatement,
  payloadOf,
} from '@trustmonitor/evidence';
import type {
  Envelope,
  IncidentPredicate,
  ReportFile,
  UptimePredicate,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { REPORT } from '../../../evidence/test/fixture/network.ts';
import {
  moved,
  REPORT_ATTEMPTS,
  writeReport,
  type Downtime,
  type Lie,
} from '../../../evidence/test/fixture/report-attempts.ts';
import { World } from '../../../evidence/test/fixture/world.ts';
import { IncidentChains } from '../../src/audit/chains.ts';
import { parseLeaf } from '../../src/audit/leaf.ts';
import { OneMonitor } from '../../src/audit/one-monitor.ts';
import { Findings } from '../../src/audit/report.ts';
import { LoggedRules } from '../../src/audit/rules.ts';

const bytesOf = (envelope: Envelope) => payloadOf(envelope, envelope.payloadType);
const fileOf = (world: World, downtime: Downtime, lie: Lie) =>
  JSON.parse(decodeUtf8(writeReport(world, downtime, lie))) as ReportFile;
const honestly: Lie = (report) => report;
const world = new World();
const { chain, incident } = fileOf(world, 'proven-down', honestly).incidents[0]!;
const records = [...chain, incident];

/** The faults of `report.complete` in the audit of the whole log, and in that of one monitor. */
function audited(...told: (readonly [Downtime, Lie])[]): string[] {
  const reports = told.map(([downtime, lie]) => fileOf(new World(), downtime, lie).report);
  const [whole, one] = [new Findings(), new Findings()];
  const [chains, rules] = [new IncidentChains(whole), new LoggedRules(whole)];
  for (const { envelope } of world.rules) rules.add(0, parseRule(bytesOf(envelope)));
  for (const record of records)
    chains.add(0, digestOf(bytesOf(record)), parseStatement(bytesOf(record)).predicate);
  for (const report of reports) {
    const { predicate } = parseUptimeStatement(bytesOf(report));
    chains.addReport(9, predicate);
    rules.addReport(9, predicate);
  }
  chains.finish();
  const documents = [...records, ...reports];
  const audit = new OneMonitor(
    'checkout',
    { salt: 'salt', rule: world.rules[0]!, documents, next: null },
    world.ring,
    one,
  );
  audit.take(documents.map((envelope, i) => parseLeaf(i, logLeafOf(envelope, [REPORT.publicKey]))));
  audit.finish();
  return [whole, one].map((findings) => {
    const { ok, detail } = findings.list().find(({ code }) => code === 'report.complete')!;
    return ok ? 'ok' : detail.replace(/^leaf \d+: the report /, '');
  });
}

const lieOf = (start: string): Lie =>
  REPORT_ATTEMPTS.find(({ tries }) => tries.startsWith(start))!.lie;

test.each(['proven-down', 'measured-down', 'incident-down'] as const)(
  '%s: an incident that is reported as up fails both',
  (downtime) => {
    expect(audited([downtime, honestly])).toEqual(['ok', 'ok']);
    expect(audited([downtime, lieOf('to report the time of an incident as up')])).toEqual(
      Array(2).fill(
        'counts 0 ms of the 49600 ms of downtime that the signed records of its incidents prove',
      ),
    );
  },
);

test('a network that has counted proven downtime gains nothing by the older format', () => {
  const less = ['measured-down', moved({ downMs: -20_000, upMs: 20_000 })] as const;
  expect(audited(less)).toEqual(['ok', 'ok']);
  expect(audited(['proven-down', honestly], less)).toEqual(
    Array(2).fill(expect.stringMatching(/^counts 30000 ms/)),
  );
});

test.each([
  ['to leave out the last revisions', 'leaves out revision 2 of checkout'],
  ['to list a revision without', 'lists revision 2 of checkout differently from its logged rule'],
  ['to leave an incident out', expect.stringMatching(/^leaves out incident/)],
])('the audit names the attempt %s', (tries, fault) => {
  expect(audited(['proven-down', lieOf(tries)])[0]).toEqual(fault);
});

describe('an uptime report', () => {
  const at = (hour: number) => `2026-01-31T${String(hour).padStart(2, '0')}:00:00.000Z`;

  /** Incident A lasted from 2 to 4, and B has been open since 6; then one report is logged. */
  function reported(
    [from, to]: readonly [number, number],
    named: Readonly<Record<string, string>>,
    monitor = 'shop',
  ): string[] {
    const findings = new Findings();
    const chains = new IncidentChains(findings);
    const policy = { recoverRounds: 1, confirmAfterMs: 0 };
    const shop = {
      monitor: 'shop',
      previous: null,
      step: 'open',
      resolvedAt: null,
      policy,
      rounds: [],
    };
    const records = [
      { ...shop, incident: 'A', openedAt: at(2) },
      {
        ...shop,
        incident: 'A',
        openedAt: at(2),
        step: 'resolve',
        previous: 'a1',
        resolvedAt: at(4),
      },
      { ...shop, incident: 'B', openedAt: at(6) },
    ];
    for (const [i, digest] of ['a1', 'a2', 'b1'].entries()) {
      chains.add(i, digest, records[i] as unknown as IncidentPredicate);
    }
    const incidents = Object.entries(named).map(([incident, digest]) => ({
      incident,
      records: [digest],
    }));
    const report = {
      monitor,
      from: at(from),
      to: at(to),
      incidents,
      policy: {},
      time: {},
      figure: {},
      maintenance: [],
    };
    chains.addReport(3, report as unknown as UptimePredicate);
    chains.finish();
    return findings
      .list()
      .slice(1)
      .map(({ ok, detail }) => `${ok ? 'ok' : 'FAIL'} ${detail}`);
  }

  test.each([
    [[0, 9], { A: 'a2', B: 'b1' }],
    [[3, 6], { A: 'a2' }],
    [[4, 6], {}],
    [[0, 2], {}],
    [[7, 8], { B: 'b1' }],
  ] as const)('of the hours %j names every incident that was open then', (hours, named) => {
    expect(reported(hours, named)).toEqual([
      'ok 1 report, each with all incidents logged before it',
    ]);
  });

  test('fails if it omits an incident or its newest record', () => {
    expect(reported([0, 9], { A: 'a2' })).toEqual([
      'FAIL leaf 3: the report leaves out incident B of shop',
    ]);
    expect(reported([3, 5], { A: 'a1' })).toEqual([
      'FAIL leaf 3: the report names incident A without its newest record',
    ]);
    expect(reported([0, 9], {}, 'other')[0]).toMatch(/^ok /);
  });
});
