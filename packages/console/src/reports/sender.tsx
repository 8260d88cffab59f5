/** Chooses the status page that gives a report its name, logo and colour. */
import type { ReportSender } from '@trustmonitor/protocol';
import { Link } from '../navigation.tsx';
import { Select } from '../parts/field.tsx';
import { paths } from '../routes.ts';

interface Props {
  readonly senders: readonly ReportSender[];
  /** Empty for the default. */
  readonly value: string;
  readonly onValue: (statusPage: string) => void;
}

export function SenderSelect({ senders, value, onValue }: Props) {
  const usual = senders.find(({ isDefault }) => isDefault);
  const options = new Map([['', usual?.title ?? 'None']]);
  for (const { statusPage, title, isDefault } of senders) {
    if (!isDefault || statusPage === value) options.set(statusPage, title);
  }
  if (!options.has(value)) options.set(value, value);
  if (senders.length === 0 && value === '') return null;
  return <Select label="Logo and colour" value={value} options={[...options]} onValue={onValue} />;
}

export const NoSender = () => (
  <p className="muted">
    For your name, logo and colour on the report, show its monitors on a{' '}
    <Link to={paths.statusPages}>status page</Link>. A draft will do.
  </p>
);
