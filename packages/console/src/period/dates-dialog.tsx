/** Asks for the two ends of a period, in the reader's time zone. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { useState } from 'react';
import { fixPeriod, widenToMinutes, type FixedPeriod, type Period } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { setPeriod } from './use-period.ts';

/** As a `datetime-local` input holds it. */
const toLocal = (ms: number): string =>
  new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);

/** An unchanged field keeps its instant, because one hour of the year has the same local times twice. */
const readLocal = (text: string, shownMs: number): number =>
  text === toLocal(shownMs) ? shownMs : new Date(text).getTime();

function readDates(from: string, to: string, shown: FixedPeriod): FixedPeriod {
  const [fromMs, toMs] = [readLocal(from, shown.fromMs), readLocal(to, shown.toMs)];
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
  const [shown] = useState(() => widenToMinutes(fixPeriod(period, serverNow())));
  const [from, setFrom] = useState(toLocal(shown.fromMs));
  const [to, setTo] = useState(toLocal(shown.toMs));
  const show = (): Promise<void> =>
    Promise.resolve().then(() => {
      setPeriod(readDates(from, to, shown));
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
