/** Drains and undrains regions and agents. */
import { route, type Route } from '@trustmonitor/client';
import type { AgentResource, DrainResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { ApiProblem, remove, write, CONFIRMED } from '../api/client.ts';
import { ActionButton, useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { StatusBadge } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import type { RegionProps } from './region-place.tsx';

export function RegionDrain({ region: { region, drain }, reload }: RegionProps) {
  const mayWrite = useMay('agents:write');
  const at = route('/v1/regions/{region}/drain', { region });
  if (drain !== null) {
    return (
      <>
        <p>
          <StatusBadge tone="paused">drained</StatusBadge> <DrainDetails drain={drain} />
        </p>
        {mayWrite && (
          <div>
            <Undrain at={at} reload={reload} />
          </div>
        )}
      </>
    );
  }
  if (!mayWrite) return null;
  return (
    <details className="region-place">
      <summary>Drain for maintenance</summary>
      <RegionForm at={at} reload={reload} />
    </details>
  );
}

function DrainDetails({ drain: { by, since, reason } }: { readonly drain: DrainResource }) {
  return (
    <>
      by <bdi>{by}</bdi> since <Moment at={since} show="clock" />
      {reason !== '' && (
        <>
          : <bdi>{reason}</bdi>
        </>
      )}
    </>
  );
}

interface FormProps {
  readonly at: Route<'/v1/regions/{region}/drain' | '/v1/agents/{agent}/drain'>;
  readonly reload: () => void;
}

function Undrain({ at, reload }: FormProps) {
  return <ActionButton work={() => remove(at, CONFIRMED).then(reload)}>Undrain</ActionButton>;
}

/** Where too few would be left, the review says what forcing it costs, and offers that. */
async function drainOrForce({ at, reload }: FormProps, reason = ''): Promise<void> {
  await write('PUT', at, { reason }).catch((error: unknown) => {
    if (!(error instanceof ApiProblem) || error.code !== 'drain.too_few') throw error;
    return write('PUT', at, { reason, force: true });
  });
  reload();
}

function RegionForm(props: FormProps) {
  const [reason, setReason] = useState('');
  const act = useAction();
  return (
    <form className="form-row" onSubmit={act.onSubmit(() => drainOrForce(props, reason))}>
      <Field label="Reason" value={reason} onValue={setReason} maxLength={300} />
      <button type="submit" disabled={act.isBusy}>
        Drain
      </button>
      <ErrorMessage error={act.error} />
    </form>
  );
}

interface AgentDrainProps {
  readonly agent: AgentResource;
  readonly reload: () => void;
}

export function AgentDrain({ agent: { agent, drain }, reload }: AgentDrainProps) {
  const at = route('/v1/agents/{agent}/drain', { agent });
  if (drain !== null) return <Undrain at={at} reload={reload} />;
  return <ActionButton work={() => drainOrForce({ at, reload })}>Drain</ActionButton>;
}

/** An agent shows as draining until it confirms that it takes no jobs. */
export function AgentDrainMark({ agent: { drain } }: Pick<AgentDrainProps, 'agent'>) {
  if (drain === null) return null;
  return (
    <>
      {' '}
      <StatusBadge tone="paused">{drain.confirmed ? 'drained' : 'draining'}</StatusBadge>{' '}
      <span className="muted">
        <DrainDetails drain={drain} />
      </span>
    </>
  );
}
