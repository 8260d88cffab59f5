/** The fields that maintenance and silences share: which monitors, and when. */
import { HOUR_MS, type Selector } from '@trustmonitor/protocol';
import { serverNow } from '../model/server-time.ts';
import { Dependents } from '../parts/dependents.tsx';
import { Field, Select } from '../parts/field.tsx';
import { Matching, SelectorPicker } from '../parts/selector-picker.tsx';
import { inputTime } from '../recipients/times.ts';
import type { QuietSubject, SpanText } from './quiet-time.ts';

export interface QuietDialogProps {
  readonly subject: QuietSubject | null;
  readonly onClose: () => void;
}

interface MonitorsProps {
  readonly value: Selector;
  readonly onValue: (selector: Selector) => void;
  /** Its monitors are only named, and cannot be changed. */
  readonly subject: QuietSubject | null;
}

export function MonitorsFields({ value, onValue, subject }: MonitorsProps) {
  return (
    <>
      {subject === null ? (
        <SelectorPicker value={value} onValue={onValue} isShort isRequired />
      ) : (
        <Matching selector={value} />
      )}
      <Dependents match={value} />
    </>
  );
}

const STARTS = [
  ['now', 'now'],
  ['later', 'at a set time'],
] as const;

const LENGTHS = [
  ['30', 'half an hour'],
  ['60', 'an hour'],
  ['120', '2 hours'],
  ['240', '4 hours'],
  ['1440', 'a day'],
  ['until', 'until a set time'],
] as const;

interface SpanProps {
  readonly values: SpanText;
  readonly change: (changes: Partial<SpanText>) => void;
}

/** A date is never empty when it appears: it starts at a full hour that is not too near, and ends an hour later. */
export function SpanFields({ values: { starts, minutes, from, until }, change }: SpanProps) {
  const onStarts = (value: SpanText['starts']): void => {
    const soonMs = new Date(serverNow() + 1.5 * HOUR_MS).setMinutes(0);
    change({ starts: value, from: from || inputTime(soonMs) });
  };
  const onMinutes = (value: string): void => {
    const fromMs = (starts === 'later' && new Date(from).getTime()) || serverNow();
    change({ minutes: value, until: value === 'until' ? inputTime(fromMs + HOUR_MS) : until });
  };
  return (
    <>
      <div className="pair">
        <Select label="Starts" value={starts} onValue={onStarts} options={STARTS} />
        <Select<string> label="For" value={minutes} onValue={onMinutes} options={LENGTHS} />
      </div>
      {(starts === 'later' || minutes === 'until') && (
        <div className="pair dates">
          {starts === 'later' && (
            <Field
              label="From"
              type="datetime-local"
              value={from}
              onValue={(text) => change({ from: text })}
              required
            />
          )}
          {minutes === 'until' && (
            <Field
              label="Until"
              type="datetime-local"
              value={until}
              onValue={(text) => change({ until: text })}
              required
            />
          )}
        </div>
      )}
    </>
  );
}
