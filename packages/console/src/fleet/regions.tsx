/** Regions, their agents, and adding agents. */
import { route } from '@trustmonitor/client';
import type { AgentResource, RegionResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useRegionsRead } from '../api/regions.ts';
import { useAll } from '../api/resource.ts';
import { duration, percent, plural } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { Empty, LoadState, PageHead, Section, Table, numeric } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { BorrowedPlaces } from './borrowed.tsx';
import { AgentDrain, AgentDrainMark, RegionDrain } from './drain.tsx';
import { Invite } from './invite.tsx';
import { RegionPlace, type RegionProps } from './region-place.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';

export function RegionsPage() {
  const regions = useRegionsRead();
  const mayWrite = useMay('agents:write');
  const agents = useAll('/v1/agents', 1_000, {
    everyMs: 5_000,
    on: ({ type }) => type.startsWith('agent.'),
  });
  return (
    <>
      <PageHead
        title="Regions and agents"
        lead="Your checks run from here. Regions at the same provider count as one when they confirm an outage."
      />
      <LoadState of={agents} />
      <SharedMachines regions={regions.data ?? []} />
      <ul className="region-cards">
        {(regions.data ?? []).map((region) => (
          <RegionCard key={region.region} region={region} reload={regions.reload} />
        ))}
      </ul>
      {agents.data !== null && (
        <Section title="Agents" aside={plural(agents.data.length, 'agent')}>
          <Agents agents={agents.data} mayWrite={mayWrite} reload={agents.reload} />
        </Section>
      )}
      <BorrowedPlaces />
      {mayWrite && agents.data !== null && <Invite agents={agents.data} />}
    </>
  );
}

function RegionCard({ region, reload }: RegionProps) {
  const { alive, agents, quarantine, flagged, agreement, group } = region;
  const tone = toneOf(region);
  return (
    <li className={`card tone-${tone}`}>
      <h2>
        <Mark tone={tone} label={alive > 0 ? 'alive' : 'no agents'} /> {region.region}
      </h2>
      {group !== region.region && <p className="muted">Provider: {group}</p>}
      <p>
        {alive < agents && `${alive} of `}
        {plural(agents, 'agent')} online · agreement {percent(agreement)}
      </p>
      {flagged > 0 && <p className="warn">{plural(flagged, 'agent')} unreliable</p>}
      {quarantine !== null && (
        <p className="warn">
          in quarantine ({quarantine.reason}) since <Moment at={quarantine.since} show="clock" />:{' '}
          {quarantine.agreeing} of {quarantine.needed} results agree again
        </p>
      )}
      <RegionDrain region={region} reload={reload} />
      <RegionPlace region={region} reload={reload} />
    </li>
  );
}

function toneOf({ drain, quarantine, alive }: RegionResource): Tone {
  if (drain !== null) return 'paused';
  if (quarantine !== null) return 'partial';
  return alive > 0 ? 'up' : 'unknown';
}

interface AgentsProps {
  readonly agents: readonly AgentResource[];
  readonly mayWrite: boolean;
  readonly reload: () => void;
}

const AGENT_TONES: Readonly<Record<AgentResource['state'], Tone>> = {
  alive: 'up',
  lost: 'down',
  never_seen: 'pending',
};

function Agents({ agents, mayWrite, reload }: AgentsProps) {
  if (agents.length === 0) return <Empty>No agents connected yet.</Empty>;
  const figures = numeric('Clock', 'Agreement', 'No vote', 'Queued', 'Rejected');
  const actions = mayWrite ? [{ title: <span className="spoken">Actions</span> }] : [];
  return (
    <Table
      frame={{ tabIndex: 0, role: 'region', 'aria-label': 'Table of agents' }}
      columns={['Agent', 'Region', 'Addresses', 'Last seen', 'Version', ...figures, ...actions]}
    >
      {agents.map((agent) => (
        <AgentRow key={agent.agent} agent={agent} mayWrite={mayWrite} reload={reload} />
      ))}
    </Table>
  );
}

interface AgentRowProps extends Omit<AgentsProps, 'agents'> {
  readonly agent: AgentResource;
}

function AgentRow({ agent, mayWrite, reload }: AgentRowProps) {
  const { state, lastSeenAt, version, skewMs, agreement, abstention } = agent;
  return (
    <tr>
      <th scope="row">
        <Mark tone={AGENT_TONES[state]} label={state.replace('_', ' ')} size={14} /> {agent.agent}
        {agent.flagged && <span className="tag alarming">unreliable</span>}
        <AgentDrainMark agent={agent} />
      </th>
      <td>{agent.region}</td>
      <td>{agent.addresses?.join(', ') || '–'}</td>
      <td>{lastSeenAt === null ? 'never' : <Ago at={lastSeenAt} />}</td>
      <td>{version ?? '–'}</td>
      <td className="figure">{skewMs === null ? '–' : duration(skewMs)}</td>
      <td className="figure">{percent(agreement)}</td>
      <td className="figure">{percent(abstention)}</td>
      <td className="figure">{agent.spooledBatches ?? '–'}</td>
      <td className="figure" title={`${agent.forged} forged, ${agent.replayed} sent again`}>
        {agent.refused}
      </td>
      {mayWrite && (
        <td className="row-actions">
          <AgentDrain agent={agent} reload={reload} />{' '}
          <ActionButton
            className="danger"
            confirm="Revoke this agent? Its results will be rejected."
            work={() =>
              write(
                'POST',
                route('/v1/agents/{agent}/revoke', { agent: agent.agent }),
                undefined,
              ).then(reload)
            }
          >
            Revoke
          </ActionButton>
        </td>
      )}
    </tr>
  );
}
