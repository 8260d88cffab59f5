/** The table of agents. A name opens what that agent reports of itself. */
import { route } from '@trustmonitor/client';
import type { AgentResource } from '@trustmonitor/protocol';
import { Fragment, useState } from 'react';
import { write } from '../api/client.ts';
import { duration, percent } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { Empty, Table, numeric } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';
import { AgentDetails } from './agent-details.tsx';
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
  const [open, setOpen] = useState<string | null>(null);
  if (agents.length === 0) return <Empty>No agents connected yet.</Empty>;
  const figures = numeric('Clock', 'Agreement', 'No vote', 'Queued', 'Rejected');
  const actions = mayWrite ? [{ title: <span className="spoken">Actions</span> }] : [];
  const columns = ['Agent', 'Region', 'Addresses', 'Last seen', 'Version', ...figures, ...actions];
  return (
    <Table
      className="agent-table"
      frame={{ tabIndex: 0, role: 'region', 'aria-label': 'Table of agents' }}
      columns={columns}
    >
      {agents.map((agent) => (
        <Fragment key={agent.agent}>
          <AgentRow
            agent={agent}
            mayWrite={mayWrite}
            reload={reload}
            isOpen={open === agent.agent}
            onToggle={() => setOpen(open === agent.agent ? null : agent.agent)}
          />
          {open === agent.agent && (
            <tr>
              <td colSpan={columns.length}>
                <AgentDetails agent={agent} />
              </td>
            </tr>
          )}
        </Fragment>
      ))}
    </Table>
  );
}

interface AgentRowProps extends Omit<AgentsProps, 'agents'> {
  readonly agent: AgentResource;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function AgentRow({ agent, mayWrite, reload, isOpen, onToggle }: AgentRowProps) {
  const { state, lastSeenAt, version, skewMs, agreement, abstention } = agent;
  return (
    <tr>
      <th scope="row">
        <Mark tone={AGENT_TONES[state]} label={state.replace('_', ' ')} size={14} />{' '}
        <button
          type="button"
          aria-label={`Details of ${agent.agent}`}
          aria-expanded={isOpen}
          onClick={onToggle}
        >
          {agent.agent} <Icon name="chevron" />
        </button>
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
