/** Pages the next step of an alert's escalation now. */
import { route } from '@trustmonitor/client';
import type { IncidentDetail } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { showToast } from '../model/toast.ts';
import { ActionButton } from './act.tsx';

interface Props {
  readonly kind: 'incidents' | 'warnings';
  readonly alert: Pick<IncidentDetail, 'id' | 'state' | 'hasNextStep'>;
  readonly onChange: () => void;
}

export function EscalateButton({ kind, alert: { id, state, hasNextStep }, onChange }: Props) {
  if (state !== 'open' || hasNextStep !== true) return null;
  const escalate = async (): Promise<void> => {
    const path =
      kind === 'warnings'
        ? route('/v1/warnings/{id}/escalate', { id })
        : route('/v1/incidents/{id}/escalate', { id, group: true });
    const { to } = await write('POST', path, undefined);
    onChange();
    showToast(`Escalated to ${to.join(', ')}.`);
  };
  return <ActionButton work={escalate}>Escalate</ActionButton>;
}
