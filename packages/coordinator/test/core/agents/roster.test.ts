/** Which agent gets a job where the root has vouched for only some. */
import type { Job, Keepalive } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { expect, test } from 'vitest';
import {
  GHOSTS,
  OPENED,
  enrol,
  joinedWorld,
  vouch,
} from '../../../../evidence/test/fixture/history.ts';
import { AGENTS, T0 } from '../../../../evidence/test/fixture/network.ts';
import { AgentRoster } from '../../../src/core/agents/roster.ts';

const world = joinedWorld('new');
vouch(world, T0 - 3_600_000);
enrol(world, GHOSTS, OPENED);
const [own, other] = [AGENTS[0]!, AGENTS[1]!];

function choose({ phase = 'primary', required = 2, partialOpens = false, lost = '' }) {
  const roster = new AgentRoster(new Map(), {
    keyRings: world,
    revocations: { isExposed: () => false },
    connectionCounts: new Map(),
    writer: { add: () => undefined },
    clock: () => T0,
  });
  const startedAt = new Date(T0).toISOString();
  for (const { agent, region } of [...AGENTS, ...GHOSTS]) {
    if (agent !== lost)
      roster.note({ agent, region, startedAt, version: '0.11.0' } as Keepalive, T0);
  }
  const job = {
    region: own.region,
    round: '',
    issuedAt: '',
    check: { definition: { type: 'http' } },
  };
  const round = { phase, required, asked: [own.region], members: AGENTS };
  return roster.chooseAgent(
    job as Job,
    { round, config: { policy: { partialOpens } } } as unknown as MonitorState,
  );
}

test.each([
  ['a confirming vote', { phase: 'verify' }],
  ['a vote that is a quorum alone', { required: 1 }],
  ['a vote that may open a partial incident', { partialOpens: true }],
  ['a vote that may form a quorum with an unvouched one', { lost: other.agent }],
])('%s comes from the vouched agent', (_name, round) => {
  expect(choose(round)).toBe(own.agent);
});

test('any agent takes a routine check, and all checks while the vouched one is lost', () => {
  expect([choose({}), choose({ phase: 'verify', lost: own.agent })]).toEqual([null, null]);
});
