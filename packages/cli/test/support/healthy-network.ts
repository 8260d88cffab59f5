/** What the API says about a network that has no findings. */
import type { AgentResource, SystemResource } from '@trustmonitor/protocol';

export const NOW = '2026-01-31T12:00:00.000Z';
export const IN_A_YEAR = '2027-01-31T12:00:00.000Z';

export type Stored = NonNullable<SystemResource['stored']>;
export const STORED: Stored = {
  database: { version: '99.2', bytes: 12_345_678, skewMs: 3 },
  coordinators: 1,
  replicas: [{ name: 'one:7070', connected: true, broker: 'one:4222', shards: 16 }],
  failingJobs: [],
  evidenceCheck: {
    at: NOW,
    keyring: 3,
    verified: ['version 3 of the keys'],
    failure: null,
    limits: [],
  },
  outbox: { waiting: 0, oldestSeconds: 0, givenUp: 0 },
  log: { size: 40, witnesses: 3, checkpoint: { size: 40, ageSeconds: 2.4, cosignatures: 3 } },
};

export const SYSTEM: SystemResource = {
  network: 'local',
  at: NOW,
  coordinator: { version: '0.0.0-test', node: '99.0.0', startedAt: NOW, lagMs: 0 },
  health: {
    status: 'ok',
    checks: [
      { name: 'database', ok: true, detail: 'reachable' },
      { name: 'lease', ok: true, detail: 'decides about 16 of 16 shards' },
    ],
  },
  lastResort: { hasDeadManSwitch: true, agents: [] },
  evidence: { level: 3, sentence: 'Signed.', raise: null, notes: [] },
  endings: [],
  jobs: [],
  broker: { connected: true, rttMs: 1 },
  keyring: {
    version: 3,
    expiresAt: IN_A_YEAR,
    root: { threshold: 1, keys: 1 },
    delegationExpiresAt: IN_A_YEAR,
    logsRules: true,
    isStrict: true,
    reportKey: { kid: 'report', endsAt: null, missing: [] },
  },
  stored: STORED,
};

export const agent = (name: string, changes: Partial<AgentResource> = {}): AgentResource => ({
  agent: name,
  region: name.slice(0, 2),
  group: 'g',
  state: 'alive',
  version: '0.0.0-test',
  lastSeenAt: NOW,
  skewMs: 1,
  spooledBatches: 0,
  agreement: 1,
  abstention: 0,
  refused: 0,
  forged: 0,
  replayed: 0,
  flaggedAt: null,
  flagged: false,
  doubtfulMonitors: [],
  quarantined: false,
  drain: null,
  regionDrained: false,
  shortages: [],
  ...changes,
});
export const AGENTS = [agent('eu-1'), agent('eu-2'), agent('us-1')];
