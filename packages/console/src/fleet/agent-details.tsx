/** What an agent reports of itself. */
import {
  cleanText,
  NO_DIAGNOSTICS,
  describeAgentWarning,
  describeAutoUpgrade,
  describeSelfTest,
  type AgentResource,
  type AgentWarning,
} from '@trustmonitor/protocol';
import { Facts } from '../parts/basics.tsx';
import { Ago } from '../parts/time.tsx';

export function AgentDetails({ agent }: { readonly agent: AgentResource }) {
  const { version, startedAt, diagnostics, shortages } = agent;
  const tests = diagnostics?.selfTests ?? [];
  const problems = shortages.filter(({ kind }) => tests.every(({ test }) => test !== kind));
  return (
    <div className="region-settings" role="group" aria-label={agent.agent}>
      <Facts
        facts={[
          version !== null && { name: 'Version', value: version },
          diagnostics !== undefined && {
            name: 'Auto-upgrade',
            value: describeAutoUpgrade(diagnostics),
          },
          startedAt !== undefined && { name: 'Started', value: <Ago at={startedAt} /> },
          problems.length > 0 && {
            name: 'Problems',
            value: problems.map(({ detail }) => cleanText(detail)).join('; '),
          },
          ...tests
            .map(describeSelfTest)
            .map(({ name, text }) => ({ name: `${name} test`, value: text })),
          diagnostics !== undefined && {
            name: 'Warnings',
            value: <Warnings all={diagnostics.warnings} />,
          },
        ]}
      />
      {diagnostics === undefined && <p className="muted">{NO_DIAGNOSTICS}</p>}
    </div>
  );
}

function Warnings({ all }: { readonly all: readonly AgentWarning[] }) {
  if (all.length === 0) return 'none since it started';
  return all.map((warning) => (
    <p key={warning.text}>
      <span className="muted">
        <Ago at={warning.at} />
      </span>{' '}
      {describeAgentWarning(warning)}
    </p>
  ));
}
