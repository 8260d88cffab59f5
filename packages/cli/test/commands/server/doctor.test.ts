import type { AgentResource, SystemResource } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import {
  credentialFindings,
  fail,
  warn,
  jobFindings,
  examineNetwork,
} from '@trustmonitor/protocol/diagnosis';
import { examineConnection } from '../../../src/commands/server/doctor/connection.ts';
import { diskFinding, nodeFinding } from '../../../src/commands/server/doctor/machine.ts';
import {
  agent,
  AGENTS,
  IN_A_YEAR,
  NOW,
  STORED,
  SYSTEM,
  type Stored,
} from '../../support/healthy-network.ts';

interface Changes {
  readonly system?: Partial<SystemResource>;
  readonly stored?: Partial<Stored>;
  readonly agents?: readonly AgentResource[];
  readonly nowMs?: number;
}

/** Warnings and failures, as `level name: seen`. */
function wrong({ system = {}, stored = {}, agents = AGENTS, nowMs = Date.parse(NOW) }: Changes) {
  const whole = { ...SYSTEM, stored: { ...STORED, ...stored }, ...system };
  const parts = { system: whole, agents, nowMs, version: '0.0.0-test', url: 'http://a', tookMs: 2 };
  const findings = [...examineConnection(parts), ...examineNetwork(parts)];
  for (const { level, advice } of findings) expect(advice === null).toBe(level === 'ok');
  return findings
    .filter(({ level }) => level !== 'ok')
    .map(({ level, name, seen }) => `${level} ${name}: ${seen}`);
}

const daysLater = (days: number) => new Date(Date.parse(NOW) + days * 86_400_000).toISOString();

test.each([
  [162, 200, 'ok'],
  [30, 200, 'warn'],
  [1_000, 80_000, 'warn'],
  [200, 80_000, 'fail'],
  [9_000, 800_000, 'ok'],
])('%d of %d MB free is %s', (bavail, blocks, level) => {
  expect(diskFinding('/data', { bavail, blocks, bsize: 1024 ** 2 }).level).toBe(level);
});

test.each([
  [491, 'warn'],
  [600, 'ok'],
])('%d MB free is %s where backups must leave 540', (bavail, level) => {
  expect(diskFinding('/data', { bavail, blocks: 1_000, bsize: 1e6 }, 540e6).level).toBe(level);
});

describe('the network', () => {
  test('blames no agent while the broker is away', () => {
    const system = { broker: { connected: false, rttMs: null } };
    const found = wrong({ system, agents: [agent('eu-1', { state: 'lost' })] });
    expect(found.join('\n')).not.toContain('agent eu-1');
  });

  test('has no findings when healthy', () => expect(wrong({})).toEqual([]));

  test.each<[string, Changes, RegExp]>([
    ['an unreachable database', { system: { stored: null } }, /^fail database: reachable/],
    [
      'a database whose clock is off',
      { stored: { database: { version: '17', bytes: 1, skewMs: -9_000 } } },
      /^warn database: .* 9s behind/,
    ],
    [
      'a disconnected broker',
      { system: { broker: { connected: false, rttMs: null } } },
      /^fail broker: .*not connected/,
    ],
    [
      'a broker that hangs',
      { system: { broker: { connected: true, rttMs: null } } },
      /^fail broker: .*does not answer/,
    ],
    [
      'a slow broker',
      { system: { broker: { connected: true, rttMs: 900 } } },
      /^warn broker: .*900ms/,
    ],
    ['a clock that is off', { nowMs: Date.parse(NOW) - 90_000 }, /^warn clock: .*1m30s ahead of/],
    [
      'rounds that are late',
      { system: { coordinator: { ...SYSTEM.coordinator, lagMs: 31_000 } } },
      /^fail deciding: .*31s late/,
    ],
    [
      'another version',
      { system: { coordinator: { ...SYSTEM.coordinator, version: '9.9.9' } }, agents: [] },
      /^warn versions: coordinator 9\.9\.9/,
    ],
    ['no agents', { agents: [] }, /^fail agents: none/],
    [
      'a lost agent whose region has another',
      { agents: [agent('eu-1', { state: 'lost' }), agent('eu-2')] },
      /^warn agent eu-1: no keepalive since .*cover for it/,
    ],
    [
      'a region that is lost',
      { agents: [agent('eu-1'), agent('us-1', { state: 'never_seen' })] },
      /^fail agent us-1: never connected.* us has no vote/,
    ],
    [
      'an agent with a clock that is off',
      { agents: [agent('eu-1', { skewMs: -61_001 })] },
      /^fail agent eu-1: .*1m1s behind the network's time/,
    ],
    [
      'an agent of another version',
      { agents: [agent('eu-1', { version: '0.0.1' })] },
      /^warn agent eu-1: version 0\.0\.1/,
    ],
    [
      'an agent that is flagged',
      { agents: [agent('eu-1', { flagged: true, doubtfulMonitors: ['shop'] })] },
      /^warn agent eu-1: .*on shop/,
    ],
    [
      'an agent with a backlog',
      { agents: [agent('eu-1', { spooledBatches: 500 })] },
      /^warn agent eu-1: 500 batches/,
    ],
    [
      'a drained agent that is offline',
      {
        agents: [
          agent('eu-1', {
            state: 'lost',
            drain: { since: NOW, by: 'ann', reason: 'new disks', confirmed: false },
          }),
          agent('us-1'),
        ],
      },
      /^warn agent eu-1: drained by ann since .*: new disks/,
    ],
    [
      'a region that is drained',
      { agents: [agent('eu-1'), agent('us-1', { regionDrained: true, state: 'lost' })] },
      /^warn agent us-1: its region us is drained/,
    ],
    [
      'a key ring that expired',
      { system: { keyring: { ...SYSTEM.keyring, expiresAt: daysLater(-1) } } },
      /^fail key ring: .*expired/,
    ],
    [
      'a key ring that soon expires',
      { system: { keyring: { ...SYSTEM.keyring, expiresAt: daysLater(3) } } },
      /^warn key ring: .*2026-02-03/,
    ],
    [
      'a root that can be lost',
      { system: { keyring: { ...SYSTEM.keyring, root: { threshold: 2, keys: 2 } } } },
      /^warn key ring: .*2 of 2/,
    ],
    [
      'an enrolment key that expired',
      { system: { keyring: { ...SYSTEM.keyring, delegationExpiresAt: daysLater(-1) } } },
      /^warn enrolment: .*no longer join/,
    ],
    [
      'rules that are not logged',
      { system: { keyring: { ...SYSTEM.keyring, logsRules: false } } },
      /^warn rules: not logged/,
    ],
    [
      'a network that is not strict',
      { system: { keyring: { ...SYSTEM.keyring, isStrict: false } } },
      /^warn root file: not strict/,
    ],
    ['no log', { stored: { log: null } }, /^warn log: the network has no log/],
    [
      'a log without cosignatures',
      { stored: { log: { size: 9, witnesses: 3, checkpoint: null } } },
      /^warn log: 9 leaves/,
    ],
    [
      'a log with a stale checkpoint',
      {
        stored: {
          log: { size: 9, witnesses: 3, checkpoint: { size: 8, ageSeconds: 700, cosignatures: 2 } },
        },
      },
      /^fail log: .*2 of 3 signers, 11m40s ago/,
    ],
    [
      'undelivered messages',
      { stored: { outbox: { waiting: 2, oldestSeconds: 700, givenUp: 0 } } },
      /^fail notifications: 2 messages .*11m40s/,
    ],
    [
      'messages that were given up',
      { stored: { outbox: { waiting: 0, oldestSeconds: 0, givenUp: 1 } } },
      /^warn notifications: 1 message given up/,
    ],
  ])('%s', (_what, changes, expected) => {
    expect(wrong(changes)[0]).toMatch(expected);
  });

  test('an idle log may have an old checkpoint', () => {
    const checkpoint = { size: 40, ageSeconds: 86_400, cosignatures: 3 };
    expect(wrong({ stored: { log: { size: 40, witnesses: 3, checkpoint } } })).toEqual([]);
  });
});

test('an old Node version fails, and one past its end of life warns', () => {
  const atMs = Date.parse('2029-06-01');
  const levels = ['26.0.0', '27.1.0', '25.9.0', '20.19.0'].map((v) => nodeFinding(v, atMs).level);
  expect(levels).toEqual(['warn', 'ok', 'fail', 'fail']);
});

test('leaf credentials and API tokens are reported 30 days before they expire', () => {
  const endings = [
    { name: 'credential of leaf-eu', endsAt: NOW },
    { name: 'API token ci', endsAt: NOW },
    { name: 'credential of leaf-us', endsAt: '2026-02-20T00:00:00.000Z' },
    { name: 'API token later', endsAt: IN_A_YEAR },
  ];
  const advice = expect.any(String) as string;
  expect(credentialFindings({ endings, at: NOW })).toEqual([
    fail('leaf servers', 'credential of leaf-eu: expired on 2026-01-31', advice),
    warn('API tokens', 'API token ci: expired on 2026-01-31', advice),
    warn('leaf servers', 'credential of leaf-us: expires on 2026-02-20', advice),
  ]);
});

test('a background job that keeps failing is named with its error and its coordinator', () => {
  const job = { coordinator: 'b:7070', failure: 'cannot roll up history', error: 'no', since: NOW };
  expect(jobFindings({ stored: { ...STORED, failingJobs: [{ ...job, name: 'roll' }] } })).toEqual([
    fail(
      'background job',
      `roll: cannot roll up history, since ${NOW}: no`,
      expect.stringContaining('b:7070') as string,
    ),
  ]);
  expect([...jobFindings(SYSTEM), ...jobFindings({ stored: null })]).toEqual([]);
});
