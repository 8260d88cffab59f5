/** Emails the report that the page shows, and says what became of each email. */
import type {
  ReportEmail,
  ReportEmailOutcome,
  ReportList,
  SlaResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { RevealedByReports } from '../evidence/revealed.tsx';
import { showToast } from '../model/toast.ts';
import { Section } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Cancel, Submit } from '../parts/form.tsx';
import { useMay } from '../session.tsx';
import { EmailForm, NO_EMAIL } from './email-form.tsx';
import { describeNext } from './monthly-email.tsx';
import { periodInWords, type Period } from './months.ts';
import { whenWitnessed } from '../evidence/download.ts';
import { presentationOf, type Subject } from './requests.ts';
import { changeSla, hasTerms } from './sla-requests.ts';
import { useUnsaved } from '../parts/unsaved.tsx';

interface Props {
  readonly subject: Subject;
  /** Of the subject. */
  readonly name: string;
  readonly list: ReportList;
  /** Null for a deleted monitor, which cannot be reported every month. */
  readonly monthly: { readonly sla: SlaResource | null } | null;
  readonly onSigned: (period: Period) => void;
  readonly onClose: () => void;
}

const addMonthly = (subject: Subject, { channel, to }: ReportEmail) =>
  changeSla(subject, ({ email, ...terms }) => ({
    // The first recipients get what the page shows. The months of an SLA or of others stay as they are.
    ...(email === undefined &&
      !hasTerms(terms) &&
      presentationOf(subject.timezone, subject.statusPage)),
    ...terms,
    email: { channel, to: [...new Set([...(email?.to ?? []), ...to])] },
  }));

export function EmailNow(props: Props) {
  const { subject, name, list } = props;
  return (
    <Section title="Email this report">
      <p>
        <b>
          <bdi>{'group' in subject ? `Group ${name}` : name}</bdi>
        </b>
        , {periodInWords(list, subject.timezone)}
      </p>
      {useMay('channels:write') ? (
        <SendForm {...props} />
      ) : (
        <p>
          Only people who may edit channels can email reports. Share a link, or download the PDF and
          send it yourself.
        </p>
      )}
    </Section>
  );
}

function SendForm({ subject, list: { from, to, data }, monthly, onSigned, ...props }: Props) {
  const mayEdit = useMay('monitors:write');
  const form = useUnsaved(`email of ${JSON.stringify(subject)}`, {
    email: monthly?.sla?.spec.email ?? NO_EMAIL,
  });
  const { value: draft, onValue: setDraft } = form.field('email');
  const onClose = form.discardAnd(props.onClose);
  const [isMonthly, setMonthly] = useState(false);
  const [outcomes, setOutcomes] = useState<readonly ReportEmailOutcome[]>([]);
  const send = async (email: ReportEmail): Promise<void> => {
    const body = { ...subject, from, to, email };
    const { deliveries } = await whenWitnessed(() => write('POST', '/v1/report-emails', body));
    const sent = deliveries.flatMap(({ recipient, error }) => (error === null ? recipient : []));
    setOutcomes(deliveries);
    // Another attempt goes only to those who got nothing.
    setDraft({ ...email, to: email.to.filter((one) => !sent.includes(one)) });
    try {
      if (isMonthly && monthly !== null && sent.length > 0)
        await addMonthly(subject, { ...email, to: sent });
    } finally {
      onSigned({ from, to });
    }
    if (sent.length < deliveries.length) return;
    showToast(`Report sent to ${sent.join(', ')}.`);
    onClose();
  };
  return (
    <EmailForm key={form.resets} value={draft} onValue={setDraft} work={send}>
      {form.notice}
      {monthly !== null && mayEdit && (
        <div>
          <Checkbox label="Also send it every month" checked={isMonthly} onCheck={setMonthly} />
          <p className="muted">{describeNext(monthly.sla, subject.timezone)}</p>
        </div>
      )}
      <div role="status">
        {outcomes.map(({ recipient, error }) => (
          <p key={recipient} className={error === null ? undefined : 'warn'}>
            {error === null ? `Sent to ${recipient}.` : `Not sent to ${recipient}: ${error}`}
          </p>
        ))}
      </div>
      <div className="actions">
        <Submit>Send now</Submit>
        <Cancel onClick={onClose} />
      </div>
      <p className="muted">Signing and sending can take half a minute.</p>
      <h3>What the email reveals</h3>
      <RevealedByReports reports={data} />
    </EmailForm>
  );
}
