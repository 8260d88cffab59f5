/** The fields of a maintenance window. */
import { useNow } from '../model/now.ts';
import { toggled } from '../model/sets.ts';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { Folded } from '../parts/fold.tsx';
import type { Bind } from '../parts/form.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { MonitorsFields, SpanFields } from './quiet-fields.tsx';
import { findPastPart, type QuietSubject, type WindowText } from './quiet-time.ts';
import { MONTH_DAYS, WEEKDAYS, cronDay } from './recurrence.ts';
import { CorrectOutages } from './still-counted.tsx';

const SCHEDULES = [
  ['once', 'once'],
  ['daily', 'every day'],
  ['weekly', 'every week'],
  ['monthly', 'every month'],
  ['cron', 'by a cron expression'],
] as const;

const EFFECTS = [
  ['excluded', 'excluded'],
  ['counted', 'included'],
] as const;

interface FieldsProps {
  readonly field: Bind<WindowText>;
}

interface WindowProps {
  readonly form: FieldsProps & {
    readonly values: WindowText;
    readonly change: (changes: Partial<WindowText>) => void;
  };
  readonly subject: QuietSubject | null;
}

export function WindowFields({ form: { field, values, change }, subject }: WindowProps) {
  const past = findPastPart(values, useNow(60_000));
  const excluded = past === null ? 'excluded' : 'excluded from now on';
  return (
    <>
      <MonitorsFields {...field('selector')} subject={subject} />
      <div className="pair">
        <Field
          label="Public description"
          {...field('reason')}
          required
          hint="Shown on status pages."
        />
        <Select label="Repeats" {...field('schedule')} options={SCHEDULES} />
      </div>
      {field('schedule').value === 'once' ? (
        <SpanFields values={values} change={change} />
      ) : (
        <Recurring field={field} />
      )}
      {past !== null && (
        <p className="warn">
          The start is in the past. Outages that have already begun still count as downtime.{' '}
          <CorrectOutages period={past} />
        </p>
      )}
      <Folded
        title="Effect on uptime"
        note={field('uptime').value === 'excluded' ? excluded : 'included'}
      >
        <Select label="Uptime during maintenance" {...field('uptime')} options={EFFECTS} />
      </Folded>
    </>
  );
}

function Recurring({ field }: FieldsProps) {
  const schedule = field('schedule').value;
  return (
    <>
      {schedule === 'weekly' && <Weekdays {...field('weekdays')} />}
      {schedule === 'monthly' && (
        <Select<string> label="On" {...field('monthDay')} options={MONTH_DAYS} />
      )}
      <div className="pair">
        {schedule === 'cron' ? (
          <Field
            label="Cron"
            {...field('cron')}
            required
            placeholder="0 3 * * 0"
            hint="minute, hour, day of the month, month, day of the week"
          />
        ) : (
          <Field label="Starts at" type="time" {...field('time')} required />
        )}
        <Field
          label="Duration or end"
          {...field('duration')}
          required
          hint="such as 2h, or 18:00"
        />
        <ZoneSelect {...field('timezone')} />
      </div>
    </>
  );
}

interface WeekdaysProps {
  readonly value: readonly string[];
  readonly onValue: (days: readonly string[]) => void;
}

function Weekdays({ value, onValue }: WeekdaysProps) {
  return (
    <fieldset className="boxes">
      <legend>On</legend>
      {WEEKDAYS.map((day, i) => (
        <Checkbox
          key={day}
          label={day.slice(0, 3)}
          checked={value.includes(cronDay(i))}
          onCheck={() => onValue([...toggled(new Set(value), cronDay(i))])}
        />
      ))}
    </fieldset>
  );
}
