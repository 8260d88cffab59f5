/** Asks for the recipients of a report, or says why it cannot be emailed. */
import type { ReportEmail } from '@trustmonitor/protocol';
import { useState, type ReactNode } from 'react';
import { useAll } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { LoadState } from '../parts/basics.tsx';
import { Select } from '../parts/field.tsx';
import { ActionForm } from '../parts/form.tsx';
import { Picker } from '../parts/picker.tsx';
import { paths } from '../routes.ts';

const MAX_CHANNELS = 1_000;

export const NO_EMAIL: ReportEmail = { channel: '', to: [] };

interface Props {
  readonly value: ReportEmail;
  readonly onValue: (value: ReportEmail) => void;
  readonly work: (email: ReportEmail) => Promise<void>;
  readonly children: ReactNode;
}

export function EmailForm({ value, onValue, work, children }: Props) {
  const channels = useAll('/v1/channels', MAX_CHANNELS);
  // `work` may take recipients out, which the picker would still show as typed text.
  const [attempts, setAttempts] = useState(0);
  if (channels.data === null) return <LoadState of={channels} />;
  const mailers = channels.data.filter(({ type }) => type === 'email');
  const senders = mailers.map(({ id }) => id);
  const channel = senders.includes(value.channel) ? value.channel : senders[0];
  if (channel === undefined) {
    return (
      <p>
        Email is not set up. First <Link to={paths.newChannel}>add an email channel</Link>, or
        download the PDF and send it yourself.
      </p>
    );
  }
  return (
    <ActionForm
      className="report-email"
      work={() => work({ ...value, channel }).finally(() => setAttempts(attempts + 1))}
    >
      <Picker
        key={attempts}
        label="Recipients"
        placeholder="billing@example.com"
        hint="Press Enter to add another. Each gets a separate email with the PDF."
        required
        value={value.to}
        onValue={(to) => onValue({ ...value, to })}
      />
      {senders.length > 1 && (
        <Select
          label="Email channel"
          options={mailers.map(({ id, name = id }) => [id, name])}
          value={channel}
          onValue={(one) => onValue({ ...value, channel: one })}
        />
      )}
      {children}
    </ActionForm>
  );
}
