/** The end of an acknowledgement, and the controls that change it. */
import { route } from '@trustmonitor/client';
import type { IncidentResource } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { showToast } from '../model/toast.ts';
import { ActionButton, useAction } from './act.tsx';
import { ErrorMessage } from './basics.tsx';
import { Moment } from './time.tsx';

type Alert = Pick<IncidentResource, 'id' | 'state' | 'acknowledged'>;

const LENGTHS = ['30m', '1h', '4h', '12h', '1d', '7d'];

export function AckUntil({ alert: { state, acknowledged } }: { readonly alert: Alert }) {
  if (state !== 'open' || acknowledged?.until === undefined) return null;
  return (
    <>
      , until <Moment at={acknowledged.until} />
    </>
  );
}

interface Props {
  readonly kind: 'incidents' | 'warnings';
  readonly alert: Alert;
  readonly onChange: () => void;
}

export function AckControls({ kind, alert: { id, state, acknowledged }, onChange }: Props) {
  const act = useAction();
  if (state !== 'open' || acknowledged === null) return null;
  const path = route('/v1/warnings/{id}/ack', { id });
  const limit = async (length: string): Promise<void> => {
    if (kind === 'warnings') await write('POST', path, { for: length });
    else await write('POST', route('/v1/incidents/{id}/ack', { id }), { for: length, group: true });
    onChange();
    showToast(`Acknowledged for ${length}.`);
  };
  const takeBack = async (): Promise<void> => {
    await remove(kind === 'warnings' ? path : route('/v1/incidents/{id}/ack', { id, group: true }));
    onChange();
    showToast('No longer acknowledged. Notifications start again.');
  };
  return (
    <>
      <select
        aria-label="Notify again in"
        value=""
        onChange={({ target: { value } }) => act.run(() => limit(value))}
      >
        <option value="" disabled>
          Notify again in…
        </option>
        {LENGTHS.map((length) => (
          <option key={length}>{length}</option>
        ))}
      </select>
      <ActionButton work={takeBack}>Unacknowledge</ActionButton>
      <ErrorMessage error={act.error} />
    </>
  );
}
