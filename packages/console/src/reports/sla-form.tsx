/** Edits an SLA: credits, least coverage, agreed rule and recipients. */
import { route } from '@trustmonitor/client';
import type { MonitorResource, Sla } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { RevealedByMonitors } from '../evidence/revealed.tsx';
import { duration } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Checkbox, Field, Select } from '../parts/field.tsx';
import { ActionForm, Submit, useFields, type Bind } from '../parts/form.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { showToast } from '../model/toast.ts';
import { Picker } from '../parts/picker.tsx';

interface Draft {
  readonly credits: readonly { readonly below: string; readonly credit: string }[];
  readonly minCoverage: string;
  readonly agreed: readonly number[];
  readonly to: string[];
  readonly channel: string;
}

const MAX_CREDITS = 16;
const PERCENT = {
  type: 'number',
  min: 0.0001,
  max: 100,
  step: 0.0001,
  inputMode: 'decimal',
} as const;
const NO_CREDIT = { below: '', credit: '' };

const draftOf = (spec: Sla | null): Draft => ({
  credits: spec?.credits.map(({ below, credit }) => ({
    below: String(below),
    credit: String(credit),
  })) ?? [NO_CREDIT],
  minCoverage: String(spec?.minCoverage ?? ''),
  agreed: spec?.agreedRevisions ?? [],
  to: spec?.email?.to ?? [],
  channel: spec?.email?.channel ?? '',
});

function specOf({ credits, minCoverage, agreed, to }: Draft, channel: string): Sla {
  return {
    credits: credits
      .filter(({ below }) => below !== '')
      .map(({ below, credit }) => ({ below: Number(below), credit: Number(credit) })),
    ...(minCoverage === '' ? {} : { minCoverage: Number(minCoverage) }),
    ...(agreed.length === 0 ? {} : { agreedRevisions: [...agreed] }),
    ...(to.length === 0 ? {} : { email: { channel, to } }),
  };
}

interface Props {
  readonly monitor: MonitorResource;
  readonly spec: Sla | null;
  /** The ids of the email channels. */
  readonly senders: readonly string[];
  readonly onSaved: () => void;
}

export function SlaForm({ monitor, spec, senders, onSaved }: Props) {
  const mayWrite = useMay('monitors:write');
  const { values, field } = useFields(draftOf(spec));
  const path = route('/v1/monitors/{id}/sla', { id: monitor.id });
  const channel = values.channel === '' ? (senders[0] ?? '') : values.channel;
  const save = async (): Promise<void> => {
    await write('PUT', path, specOf(values, channel));
    showToast('SLA saved.');
    onSaved();
  };
  return (
    <ActionForm work={save} hasErrorBelow>
      <fieldset className="sla-form" disabled={!mayWrite}>
        <Credits {...field('credits')} />
        <fieldset>
          <legend>Measurement</legend>
          <Field
            label="Least coverage (%)"
            hint="Time that is missing to this share of the month counts as down."
            {...PERCENT}
            {...field('minCoverage')}
          />
          <Agreed monitor={monitor} stored={spec?.agreedRevisions ?? []} {...field('agreed')} />
        </fieldset>
        <Recipients field={field} channel={channel} senders={senders} />
        {spec?.email === undefined && values.to.length > 0 && (
          <RevealedByMonitors monitors={[monitor]} />
        )}
        {mayWrite && (
          <div className="actions">
            <Submit>{spec === null ? 'Create SLA' : 'Save changes'}</Submit>
            {spec !== null && (
              <ActionButton
                className="danger"
                confirm="Delete this SLA? Signed reports are kept."
                work={() => remove(path).then(onSaved)}
              >
                Delete SLA
              </ActionButton>
            )}
          </div>
        )}
      </fieldset>
    </ActionForm>
  );
}

interface Bound<K extends keyof Draft> {
  readonly value: Draft[K];
  readonly onValue: (value: Draft[K]) => void;
}

function Credits({ value, onValue }: Bound<'credits'>) {
  return (
    <fieldset>
      <legend>Credits</legend>
      {value.map((row, i) => (
        <div key={i} className="credit" role="group" aria-label={`Credit ${i + 1}`}>
          <Field
            label="Uptime below (%)"
            {...PERCENT}
            required={row.credit !== ''}
            value={row.below}
            onValue={(below) => onValue(value.with(i, { ...row, below }))}
          />
          <Field
            label="Credit (%)"
            {...PERCENT}
            required={row.below !== ''}
            value={row.credit}
            onValue={(credit) => onValue(value.with(i, { ...row, credit }))}
          />
          <button
            type="button"
            className="quiet"
            aria-label={`Remove credit ${i + 1}`}
            onClick={() => onValue(value.toSpliced(i, 1))}
          >
            Remove
          </button>
        </div>
      ))}
      <p className="muted">The largest credit that applies is due, for whole months.</p>
      <button
        type="button"
        disabled={value.length >= MAX_CREDITS}
        onClick={() => onValue([...value, NO_CREDIT])}
      >
        Add credit
      </button>
    </fieldset>
  );
}

function Agreed({
  monitor,
  stored,
  value,
  onValue,
}: Bound<'agreed'> & { readonly monitor: MonitorResource; readonly stored: readonly number[] }) {
  const { intervalMs, policy } = monitor;
  const current = ` (current: every ${duration(intervalMs)}, quorum ${policy.quorum})`;
  return (
    <div className="field" role="group" aria-label="Agreed rule">
      {[...new Set([...stored, monitor.revision])].map((revision) => (
        <Checkbox
          key={revision}
          label={`Agreed for revision ${revision}${revision === monitor.revision ? current : ''}`}
          checked={value.includes(revision)}
          onCheck={(isAgreed) =>
            onValue(isAgreed ? [...value, revision] : value.filter((one) => one !== revision))
          }
        />
      ))}
      <p className="hint">
        Time with another check, quorum or regions, or a longer interval, is then not covered.
      </p>
    </div>
  );
}

function Recipients({
  field,
  channel,
  senders,
}: {
  readonly field: Bind<Draft>;
  readonly channel: string;
  readonly senders: readonly string[];
}) {
  return (
    <fieldset>
      <legend>Monthly email</legend>
      {channel === '' ? (
        <p className="muted">
          To send each month’s PDF, first <Link to={paths.notifications}>add an email channel</Link>
          .
        </p>
      ) : (
        <>
          <Picker label="Recipients" hint="Press Enter to add another." {...field('to')} />
          <Select
            label="Sent by"
            options={[...new Set([...senders, channel])].map((id) => [id, id])}
            {...field('channel')}
            value={channel}
          />
        </>
      )}
    </fieldset>
  );
}
