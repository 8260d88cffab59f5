/** Who gets the report of a monitor or a group every month, when the next goes out, and what was sent. */
import type { MonitorResource, ReportEmail, SlaResource } from '@trustmonitor/protocol';
import { RevealedByMonitors } from '../evidence/revealed.tsx';
import { showToast } from '../model/toast.ts';
import { ActionButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { Cancel, Submit } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { EmailForm, NO_EMAIL } from './email-form.tsx';
import { periodInWords, runningMonth, sendingInWords } from './months.ts';
import { presentationOf, type Subject } from './requests.ts';
import { changeSla, hasTerms } from './sla-requests.ts';
import { serverNow } from '../model/server-time.ts';
import { CONFIRMED } from '../api/client.ts';
import { useUnsaved } from '../parts/unsaved.tsx';

interface Props {
  readonly subject: Subject;
  readonly monitors: readonly MonitorResource[];
  readonly sla: SlaResource | null;
  readonly onSaved: () => void;
}

/** `zone` is the one that a new SLA would get. */
export const describeNext = (sla: SlaResource | null, zone = 'UTC'): string =>
  sla === null && zone !== 'UTC'
    ? `Next: about an hour after this month ends in ${zone.replaceAll('_', ' ')}.`
    : `Next: ${sendingInWords(sla?.next ?? runningMonth(serverNow()), sla?.spec.timezone)}.`;

export function MonthlyEmail({ subject, monitors, sla, onSaved }: Props) {
  const [mayEdit, mayEmail] = [useMay('monitors:write'), useMay('channels:write')];
  const stored = sla?.spec.email;
  const form = useUnsaved<{ email: ReportEmail | null }>(
    `monthly email of ${JSON.stringify(subject)}`,
    { email: null },
  );
  const { value: draft, onValue: setDraft } = form.field('email');
  const save = async (email: ReportEmail): Promise<void> => {
    await changeSla(subject, (spec) => ({
      ...(sla === null && presentationOf(subject.timezone, subject.statusPage)),
      ...spec,
      email,
    }));
    showToast('Monthly email saved.');
    form.reset();
    onSaved();
  };
  const stop = () =>
    changeSla(
      subject,
      ({ email: _ended, ...terms }) => (hasTerms(terms) ? terms : null),
      CONFIRMED,
    );
  return (
    <Section
      title="Monthly email"
      aside={(stored ?? draft) === null ? undefined : describeNext(sla, subject.timezone)}
    >
      {draft !== null ? (
        <EmailForm value={draft} onValue={setDraft} work={save}>
          {form.notice}
          {stored === undefined && <RevealedByMonitors monitors={monitors} />}
          <div className="actions">
            <Submit>Save recipients</Submit>
            <Cancel onClick={form.reset} />
          </div>
        </EmailForm>
      ) : (
        <div className="report-email">
          <p>
            {stored === undefined
              ? 'Not emailed every month.'
              : `Emailed every month to ${stored.to.join(', ')}.`}
          </p>
          {mayEdit && mayEmail && (
            <div className="actions">
              <button type="button" onClick={() => setDraft(stored ?? NO_EMAIL)}>
                {stored === undefined ? 'Email every month' : 'Edit recipients'}
              </button>
              {stored !== undefined && (
                <ActionButton confirm="Stop the monthly email?" work={() => stop().then(onSaved)}>
                  Stop emailing
                </ActionButton>
              )}
            </div>
          )}
        </div>
      )}
      {sla?.deliveries.map((one) => (
        <Delivery key={one.from + one.recipient} {...one} zone={sla.spec.timezone} />
      ))}
    </Section>
  );
}

function Delivery({
  recipient,
  sentAt,
  error,
  zone,
  ...period
}: SlaResource['deliveries'][number] & { readonly zone: string | undefined }) {
  return (
    <p className={error === null ? 'muted' : 'warn'}>
      {periodInWords(period, zone)}, <bdi>{recipient}</bdi>:{' '}
      {sentAt === null ? (
        (error ?? 'queued')
      ) : (
        <>
          sent <Moment at={sentAt} />
        </>
      )}
    </p>
  );
}
