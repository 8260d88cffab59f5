/** The monthly email and the SLA of a monitor, a group or a client. */
import { IMPORT_OWNER, type MonitorResource, type ReportSender } from '@trustmonitor/protocol';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { MonthlyEmail } from './monthly-email.tsx';
import type { Subject } from './requests.ts';
import { SlaForm } from './sla-form.tsx';
import { hasTerms, type ShownSla } from './sla-requests.ts';

interface Props {
  readonly subject: Subject;
  /** The monitor, or those of the group or the client. */
  readonly monitors: readonly MonitorResource[];
  readonly sla: ShownSla | null;
  readonly senders: readonly ReportSender[];
  readonly onSaved: () => void;
}

export function SlaSections({ subject, monitors, sla, senders, onSaved }: Props) {
  const [monitor] = monitors;
  const { email, ...terms } = sla?.spec ?? { credits: [] };
  const spec = sla !== null && (email === undefined || hasTerms(terms)) ? terms : null;
  return (
    <>
      <ErrorMessage
        error={typeof sla?.next.error === 'string' ? new Error(sla.next.error) : null}
      />
      <MonthlyEmail
        key={JSON.stringify(email)}
        subject={subject}
        monitors={monitors}
        sla={sla}
        onSaved={onSaved}
      />
      <Section title="SLA" aside="With an SLA, each month is signed an hour after it ends.">
        {!('monitor' in subject) && (
          <p className="muted">
            It applies to each monitor of the {'group' in subject ? 'group' : 'client'}, also to
            those that you add later. A monitor’s own credits come first.
          </p>
        )}
        {typeof sla?.owner === 'string' && sla.owner !== IMPORT_OWNER && (
          <p className="warn">The next apply of “{sla.owner}” undoes changes that you make here.</p>
        )}
        <SlaForm
          subject={subject}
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
