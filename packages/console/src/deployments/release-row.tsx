/** One release: what the gate said, and what followed. */
import { route } from '@trustmonitor/client';
import type { DoraMetrics, GateDecision } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { Lasted } from '../incidents/outage.tsx';
import { shortReason } from '../model/reason.ts';
import { clockOf, roughly } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import type { Release } from './releases.ts';

const OUTCOMES = {
  succeeded: ['up', 'Deployed'],
  running: ['pending', 'Rolling out'],
  failed: ['down', 'Rollout failed'],
  rolled_back: ['partial', 'Rolled back'],
  none: ['unknown', 'No deployment recorded'],
} as const;

interface Props {
  readonly release: Release;
  readonly failure: DoraMetrics['failures'][number] | undefined;
}

export function ReleaseRow({
  release: { at, service, version, deployment, decisions },
  failure,
}: Props) {
  const outcome = failure?.outcome ?? deployment?.outcome ?? 'none';
  const [tone, words] = OUTCOMES[outcome];
  const incident = failure?.incident ?? null;
  return (
    <li>
      <Mark tone={incident === null ? tone : 'down'} label="" size={14} />
      <p>
        <bdi className="name">{version ?? 'No version'}</bdi>{' '}
        <Link to={`${paths.deployments}?${new URLSearchParams({ service })}`} className="muted">
          {service}
        </Link>
      </p>
      <time className="muted" dateTime={at} title={at}>
        {clockOf(new Date(at))}
      </time>
      <div>
        {(incident === null || outcome !== 'succeeded') && <p>{words}</p>}
        {incident !== null && <Outage id={incident} deployedAt={at} />}
      </div>
      <div>
        {decisions.map((decision) => (
          <Decision key={decision.id} {...decision} />
        ))}
      </div>
    </li>
  );
}

function Outage({ id, deployedAt }: { readonly id: string; readonly deployedAt: string }) {
  const { data } = useResource(route('/v1/incidents/{id}', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
  });
  if (data === null) return <Link to={paths.incident(id)}>An outage followed</Link>;
  const afterMs = Date.parse(data.beganAt) - Date.parse(deployedAt);
  return (
    <>
      <Link to={paths.incident(id)} className="lost">
        <bdi>{data.monitorName}</bdi> {data.state === 'open' ? 'has been' : 'was'}{' '}
        {data.kind === 'down' ? 'down' : 'partly down'} for <Lasted incident={data} />
      </Link>
      <p className="muted">
        Began {roughly(Math.abs(afterMs))} {afterMs < 0 ? 'earlier' : 'later'} ·{' '}
        <bdi>{shortReason(data.reason)}</bdi>
      </p>
    </>
  );
}

const VERDICTS = { allowed: 'allowed', refused: 'refused', indeterminate: 'could not judge' };

/** A built-in rule begins its reason with its id, such as `incidents.open: `. */
const withoutRule = (reason: string): string => reason.replace(/^[a-z]+\.\w+: /, '');

function Decision({ stage, outcome, reasons, override }: GateDecision) {
  return (
    <>
      <span className={outcome === 'allowed' ? 'tag' : 'tag alarming'}>
        Gate {VERDICTS[outcome]} {stage}
      </span>{' '}
      {reasons.length > 0 && (
        <p className="muted">{[...new Set(reasons.map(withoutRule))].join('; ')}</p>
      )}
      {override && (
        <p>
          Overridden by <bdi>{override.by}</bdi>: <bdi>{override.reason}</bdi>
        </p>
      )}
    </>
  );
}
