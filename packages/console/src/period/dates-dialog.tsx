/** Asks for the two ends of a period, in the reader's time zone. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { useState } from 'react';
import { fixPeriod, type FixedPeriod, type Period } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { setPeriod } from './use-period.ts';

/** As a `datetime-local` input holds it. */
const toLocal = (ms: number): string =>
  new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);

function readDates(from: string, to: string): FixedPeriod {
  const [fromMs, toMs] = [new Date(from).getTime(), new Date(to).getTime()];
  if (!(fromMs >= 0)) throw new Error('Choose a start in 1970 or later.');
  if (!(fromMs < toMs)) throw new Error('Choose an end that is after the start.');
  if (fromMs >= serverNow()) throw new Error('Choose a start that is in the past.');
  return { fromMs, toMs };
}

interface DatesProps {
  readonly period: Period;
  readonly onClose: () => void;
}

export function DatesDialog({ period, onClose }: DatesProps) {
  const [from, setFrom] = useState(() => toLocal(fixPeriod(period, serverNow()).fromMs));
  const [to, setTo] = useState(() => toLocal(fixPeriod(period, serverNow()).toMs + MINUTE_MS - 1));
  const show = (): Promise<void> =>
    Promise.resolve().then(() => {
      setPeriod(readDates(from, to));
      onClose();
    });
  const field = { type: 'datetime-local', max: '9999-01-01T00:00', required: true };
  return (
    <Dialog title="Period" onClose={onClose}>
      <ActionForm className="period-dates" work={show}>
        <Field label="From" value={from} onValue={setFrom} {...field} />
        <Field label="To" value={to} onValue={setTo} {...field} />
        <p className="muted">
          Times are in {new Intl.DateTimeFormat().resolvedOptions().timeZone}.
        </p>
        <div className="actions">
          <Submit>Show period</Submit>
          <Cancel onClick={onClose} />
        </div>
      </ActionForm>
    </Dialog>
  );
}
