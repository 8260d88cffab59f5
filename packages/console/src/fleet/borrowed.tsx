/** Globalping and function agents, which verify failures and recoveries. */
import type { FunctionResource, GlobalpingResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { LoadState, Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { useMay } from '../session.tsx';

export function BorrowedPlaces() {
  const places = useResource('/v1/borrowed-places', { everyMs: 30_000 });
  const { data, reload } = places;
  return (
    <Section title="Second opinion" aside="asked only to verify a failure or a recovery">
      <LoadState of={places} />
      {data !== null && (
        <ul className="region-cards">
          <Globalping state={data.globalping} reload={reload} />
          {data.functions.map((one) => (
            <FunctionCard key={one.agent} state={one} />
          ))}
        </ul>
      )}
      <p className="muted">
        For signed votes from AWS Lambda or Cloudflare Workers, run{' '}
        <code>trustmonitor agents function lambda</code> or <code>workers</code>.
      </p>
    </Section>
  );
}

interface GlobalpingProps {
  readonly state: GlobalpingResource;
  readonly reload: () => void;
}

function Globalping({ state: { enabled, fixed, budget, lastProblem }, reload }: GlobalpingProps) {
  const mayWrite = useMay('agents:write');
  const flip = () => write('PUT', '/v1/globalping', { enabled: !enabled }).then(reload);
  return (
    <li className="card">
      <Title name="Globalping" isOn={enabled} problem={lastProblem} />
      <p className="muted">
        Probes in two other networks, free and without an account. Anyone can read its measurements,
        so checks with a secret, a body or a private target are never sent.
      </p>
      {enabled && <p>{plural(budget, 'test')} left in the budget</p>}
      {fixed && <p className="muted">Set by TM_GLOBALPING.</p>}
      {mayWrite && !fixed && (
        <div>
          <ActionButton work={flip}>{enabled ? 'Turn off' : 'Turn on'} Globalping</ActionButton>
        </div>
      )}
    </li>
  );
}

function FunctionCard({ state }: { readonly state: FunctionResource }) {
  const { agent, group, url, lastProblem, budget } = state;
  return (
    <li className="card">
      <Title name={agent} isOn={url !== null} problem={lastProblem} />
      <p className="muted">Function · voting group: {group}</p>
      {url === null ? (
        <p>
          Deploy it, then run <code>trustmonitor agents function connect {agent} URL</code>.
        </p>
      ) : (
        <>
          <p className="function-url">{url}</p>
          <p>{plural(budget, 'call')} left in the budget</p>
        </>
      )}
    </li>
  );
}

interface TitleProps {
  readonly name: string;
  readonly isOn: boolean;
  readonly problem: string | null;
}

function Title({ name, isOn, problem }: TitleProps) {
  const working = problem === null ? 'up' : 'partial';
  return (
    <>
      <h3>
        <Mark tone={isOn ? working : 'paused'} label="" /> {name}: {isOn ? 'on' : 'off'}
      </h3>
      {isOn && problem !== null && (
        <p className="warn" dir="auto">
          The last request failed: {problem}
        </p>
      )}
    </>
  );
}
