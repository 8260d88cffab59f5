/** The table of agents. */
import { route } from '@trustmonitor/client';
import type { AgentResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { duration, percent } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { Empty, Table, numeric } from '../parts/basics.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';
import { AgentDrain, AgentDrainMark } from './drain.tsx';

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

export function Agents({ agents, mayWrite, reload }: AgentsProps) {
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
          {agent.ephemeral !== true && (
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
          )}
        </td>
      )}
    </tr>
  );
}
