/** Metrics of enrolled agents and their latest keepalives. */
import { isPush } from '@trustmonitor/protocol';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { AgentStatus } from '../../platform/store/agents.ts';
import { gauge, sampleOf, type Family, type Sample } from './exposition.ts';

export interface FleetDeps {
  readonly keyRings: Pick<KeyRings, 'ring' | 'members'>;
  readonly roster: Pick<AgentRoster, 'status' | 'isAlive' | 'isForgotten'>;
  readonly quarantine: { readonly regions: ReadonlySet<string> };
  readonly drains: { readonly regions: ReadonlySet<string>; readonly agents: ReadonlySet<string> };
}

interface Enrolled {
  readonly agent: string;
  readonly region: string;
  readonly isAlive: boolean;
  readonly status: AgentStatus | undefined;
}

export function agentFamilies(deps: FleetDeps): Family[] {
  const agents = enrolledOf(deps);
  const regions = [...new Set(agents.map(({ region }) => region))];
  const membersOf = (some: ReadonlySet<string>): Sample[] =>
    regions.map((region) => ({ labels: { region }, value: Number(some.has(region)) }));
  return [
    gauge(
      'trustmonitor_region_quarantined',
      'Whether a region is in quarantine: it is not asked in rounds.',
      membersOf(deps.quarantine.regions),
    ),
    gauge(
      'trustmonitor_region_drained',
      'Whether an operator has taken a region out of the rounds.',
      membersOf(deps.drains.regions),
    ),
    gauge(
      'trustmonitor_agents_drained',
      'Enrolled agents that an operator has drained, by region.',
      countByRegion(agents, ({ agent }) => Number(deps.drains.agents.has(agent))),
    ),
    gauge(
      'trustmonitor_agents_enrolled',
      'Agents that the key ring lets vote, by region.',
      // Alerting rules take 0 to mean that a region expects no agent.
      countByRegion(agents, ({ agent }) => Number(!deps.roster.isForgotten(agent))).map(
        (sample) => ({ ...sample, value: Math.max(1, sample.value) }),
      ),
    ),
    gauge(
      'trustmonitor_agents_alive',
      'Enrolled agents that are online, by region.',
      countByRegion(agents, ({ isAlive }) => Number(isAlive)),
    ),
    gauge(
      'trustmonitor_agent_clock_skew_seconds',
      'How far an online agent’s clock is ahead of the coordinator’s.',
      ofAlive(agents, ({ skewMs }) => (skewMs === null ? null : skewMs / 1_000)),
    ),
    gauge(
      'trustmonitor_agent_spooled_batches',
      'Batches that an online agent has queued until they are receipted.',
      ofAlive(agents, ({ spooledBatches }) => spooledBatches),
    ),
  ];
}

/** Excludes the coordinator's own vote key, and counts an agent with several keys once. */
function enrolledOf({ keyRings, roster }: FleetDeps): Enrolled[] {
  const agents = new Map<string, Enrolled>();
  for (const key of keyRings.ring.trustedKeysOf('agent-vote')) {
    const { agent, region } = key;
    if (agent === null || region === null || isPush(key)) continue;
    const isAlive = roster.isAlive(agent);
    agents.set(agent, { agent, region, isAlive, status: roster.status(agent) });
  }
  return [...agents.values()];
}

function countByRegion(agents: readonly Enrolled[], count: (agent: Enrolled) => number): Sample[] {
  const counts = new Map<string, number>();
  for (const agent of agents) {
    counts.set(agent.region, (counts.get(agent.region) ?? 0) + count(agent));
  }
  return [...counts].map(([region, value]) => ({ labels: { region }, value }));
}

function ofAlive(
  agents: readonly Enrolled[],
  read: (status: AgentStatus) => number | null,
): Sample[] {
  return agents.flatMap(({ agent, region, isAlive, status }) =>
    isAlive && status !== undefined ? sampleOf({ agent, region }, read(status)) : [],
  );
}
