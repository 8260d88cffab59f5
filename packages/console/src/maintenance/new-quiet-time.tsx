/** Forms for maintenance windows and silences. */
import { isEverything } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { noWindow, windowOf, type WindowText } from './quiet-time.ts';
import { ALL_MONITORS, selectorOf, type SelectorText } from '../model/selector.ts';
import { toggled } from '../model/sets.ts';
import { Section } from '../parts/basics.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { ActionForm, Submit, type Bind } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { MONTH_DAYS, WEEKDAYS, cronDay } from './recurrence.ts';
import { Matching } from './matching.tsx';
import { showToast } from '../model/toast.ts';

interface FormProps {
  readonly onCreated: () => void;
}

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

export function NewMaintenance({
  onCreated,
  taken,
}: FormProps & { readonly taken: readonly string[] }) {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const { values, field, reset, notice } = useUnsaved('maintenance', noWindow(timeZone));
  const submit = async (): Promise<void> => {
    await write('POST', '/v1/maintenance', windowOf(values, taken));
    onCreated();
    reset();
  };
  return (
    <Section title="Schedule maintenance" aside="published immediately; locked once started">
      <ActionForm className="form-grid" work={submit} hasErrorBelow>
        {notice}
        <Field label="Name" {...field('name')} required placeholder="Database upgrade" />
        <Which whenEmpty="all monitors" field={field} text={values} />
        <Select label="Repeats" {...field('schedule')} options={SCHEDULES} />
        {values.schedule === 'once' ? <Once field={field} /> : <Recurring field={field} />}
        <Field
          label="Public description"
          {...field('reason')}
          required
          hint="Shown on status pages."
        />
        <Select label="Uptime during maintenance" {...field('uptime')} options={EFFECTS} />
        <Submit>Schedule maintenance</Submit>
      </ActionForm>
    </Section>
  );
}

interface FieldsProps {
  readonly field: Bind<WindowText>;
}

function Once({ field }: FieldsProps) {
  return (
    <>
      <Field label="From" type="datetime-local" {...field('from')} required />
      <Field label="Until" type="datetime-local" {...field('until')} required />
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
      <Field label="Duration" {...field('duration')} required placeholder="2h" />
      <Field label="Time zone" {...field('timezone')} required placeholder="Europe/Berlin" />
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

interface WhichProps {
  /** The meaning of an empty selection. */
  readonly whenEmpty: string;
  readonly text: SelectorText;
  readonly field: (name: keyof SelectorText) => ReturnType<Bind<SelectorText>>;
}

function Which({ whenEmpty, field, text }: WhichProps) {
  return (
    <>
      <Field
        label="Monitors"
        {...field('monitors')}
        placeholder={whenEmpty}
        hint="names or ids, comma-separated; * allowed"
      />
      <Field label="Groups" {...field('groups')} placeholder="any" hint="comma-separated" />
      <Field
        label="Labels"
        {...field('labels')}
        placeholder="any"
        hint="team=payments, comma-separated"
      />
      <Matching text={text} />
    </>
  );
}

const LENGTHS = [
  ['30', 'half an hour'],
  ['60', 'an hour'],
  ['240', '4 hours'],
  ['1440', 'a day'],
] as const;

const SCOPES = [
  ['some', 'Matching monitors'],
  ['all', 'All monitors'],
] as const;

const NO_SILENCE = { ...ALL_MONITORS, scope: 'some', reason: '', minutes: '60' };

export function NewSilence({ onCreated }: FormProps) {
  const { values, field, reset, notice } = useUnsaved('silence', NO_SILENCE);
  const submit = async (): Promise<void> => {
    const { scope, reason, minutes, ...which } = values;
    const until = new Date(Date.now() + Number(minutes) * 60_000).toISOString();
    const meant = scope === 'all' ? { match: {}, all: true } : { match: selectorOf(which) };
    if (scope === 'some' && isEverything(meant.match)) {
      throw new Error('This matches every monitor. Name some, or choose "All monitors".');
    }
    const body = { ...meant, until, reason };
    const { warnings } = await write('POST', '/v1/silences', body);
    if (warnings !== undefined) showToast(`Silence created, but ${warnings.join(', ')}`);
    onCreated();
    reset();
  };
  return (
    <Section title="Silence alerts">
      <ActionForm className="form-grid" work={submit} hasErrorBelow>
        {notice}
        <Select label="Silence" {...field('scope')} options={SCOPES} />
        {values.scope === 'some' && <Which whenEmpty="any" field={field} text={values} />}
        <Select label="For" {...field('minutes')} options={LENGTHS} />
        <Field label="Reason" {...field('reason')} required />
        <Submit>Silence alerts</Submit>
      </ActionForm>
    </Section>
  );
}
