/** Who was notified of an incident, and the controls that change who is notified next. */
import { route } from '@trustmonitor/client';
import type { IncidentDetail } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { AckControls } from '../parts/acknowledgement.tsx';
import { Section } from '../parts/basics.tsx';
import { EscalateButton } from '../parts/escalate.tsx';
import { Notified } from '../parts/notified.tsx';
import { SilenceMonitor } from '../parts/silence-button.tsx';
import { useMay } from '../session.tsx';

interface Props {
  readonly incident: IncidentDetail;
  readonly onChange: () => void;
}

export function IncidentNotifications({ isPast, ...props }: Props & { readonly isPast: boolean }) {
  const { state, alerts, monitor } = props.incident;
  const mayWrite = useMay('incidents:write');
  return (
    <Section title="Notifications" aside={mayWrite && state === 'open' && <Controls {...props} />}>
      {isPast ? (
        <p className="muted">
          It raised no alert, because it was over when it was found after a monitoring gap.
        </p>
      ) : (
        <Notified alerts={alerts} monitor={monitor} />
      )}
    </Section>
  );
}

function Controls({ incident, onChange }: Props) {
  const { id, monitor, monitorName, acknowledged } = incident;
  // Silences also match by group and label, which an incident does not have.
  const { data } = useResource(route('/v1/monitors/{id}', { id: monitor }));
  return (
    <div className="actions">
      <SilenceMonitor
        monitor={{ name: monitorName, group: null, labels: {}, ...data, monitor }}
        incident={acknowledged === null ? id : null}
        onChange={onChange}
      />
      <EscalateButton alert={incident} onChange={onChange} />
      <AckControls alert={incident} onChange={onChange} />
    </div>
  );
}
