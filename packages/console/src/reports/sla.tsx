/** A monitor's monthly email and its SLA. */
import type { MonitorResource, ReportSender, SlaResource } from '@trustmonitor/protocol';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { MonthlyEmail } from './monthly-email.tsx';
import { hasTerms } from './requests.ts';
import { SlaForm } from './sla-form.tsx';

interface Props {
  readonly monitor: MonitorResource;
  readonly sla: SlaResource | null;
  readonly senders: readonly ReportSender[];
  readonly onSaved: () => void;
}

export function SlaSections({ monitor, sla, senders, onSaved }: Props) {
  const { email, ...terms } = sla?.spec ?? { credits: [] };
  const spec = sla !== null && (email === undefined || hasTerms(terms)) ? terms : null;
  return (
    <>
      <ErrorMessage
        error={typeof sla?.next.error === 'string' ? new Error(sla.next.error) : null}
      />
      <MonthlyEmail key={JSON.stringify(email)} monitor={monitor} sla={sla} onSaved={onSaved} />
      <Section title="SLA" aside="With an SLA, each month is signed an hour after it ends.">
        <SlaForm
          key={JSON.stringify([spec, terms])}
          monitor={monitor}
          spec={spec}
          shown={terms}
          senders={senders}
          onSaved={onSaved}
        />
      </Section>
    </>
  );
}
