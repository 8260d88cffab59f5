/** Edits an SLA's terms: credits, minimum coverage, agreed rule, and the month's time zone. */
import {
  isProbed,
  type MonitorResource,
  type ReportPresentation,
  type ReportSender,
  type Sla,
} from '@trustmonitor/protocol';
import { duration } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { Checkbox, Field } from '../parts/field.tsx';
import { ActionForm, Submit } from '../parts/form.tsx';
import { ZoneSelect } from '../parts/zone-select.tsx';
import { useMay } from '../session.tsx';
import { showToast } from '../model/toast.ts';
import { KeepResults } from './keep-results.tsx';
import { presentationOf, type Reported } from './requests.ts';
import { SenderSelect } from './sender.tsx';
import { changeSla } from './sla-requests.ts';
import { useUnsaved } from '../parts/unsaved.tsx';

interface Draft {
  readonly credits: readonly { readonly below: string; readonly credit: string }[];
  readonly minCoverage: string;
  readonly agreed: readonly number[];
  readonly keepResults: boolean;
  readonly timezone: string;
  readonly statusPage: string;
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

const draftOf = (
  spec: Sla | null,
  { timezone = '', statusPage = '' }: ReportPresentation,
): Draft => ({
  timezone,
  statusPage,
  credits: spec?.credits.map(({ below, credit }) => ({
    below: String(below),
    credit: String(credit),
  })) ?? [NO_CREDIT],
  minCoverage: String(spec?.minCoverage ?? ''),
  agreed: spec?.agreedRevisions ?? [],
  keepResults: spec?.keepResults ?? false,
});

function specOf({ credits, minCoverage, agreed, keepResults, timezone, statusPage }: Draft): Sla {
  return {
    credits: credits
      .filter(({ below }) => below !== '')
      .map(({ below, credit }) => ({ below: Number(below), credit: Number(credit) })),
    ...(minCoverage === '' ? {} : { minCoverage: Number(minCoverage) }),
    ...(agreed.length === 0 ? {} : { agreedRevisions: [...agreed] }),
    keepResults,
    ...presentationOf(timezone, statusPage),
  };
}

interface Props {
  readonly subject: Reported;
  /** The monitor, or any that it covers. A client may have none. */
  readonly monitor: MonitorResource | undefined;
  readonly spec: Sla | null;
  /** A monthly email without terms has these too. */
  readonly shown: ReportPresentation;
  readonly senders: readonly ReportSender[];
  readonly onSaved: () => void;
}

export function SlaForm({ subject, monitor, spec, shown, senders, onSaved }: Props) {
  const mayWrite = useMay('monitors:write');
  const initial = draftOf(spec, shown);
  const form = useUnsaved(`SLA of ${JSON.stringify(subject)}`, initial, {
    version: spec && JSON.stringify(initial),
  });
  const { values, field } = form;
  const done = form.discardAnd(onSaved);
  const removeTerms = () =>
    changeSla(subject, ({ email, timezone, statusPage }) =>
      email ? { credits: [], email, ...presentationOf(timezone, statusPage) } : null,
    );
  const save = async (): Promise<void> => {
    form.requireCurrent();
    await changeSla(subject, ({ email }) => ({ ...specOf(values), ...(email && { email }) }));
    showToast('SLA saved.');
    done();
  };
  return (
    <ActionForm work={save} hasErrorBelow>
      {form.notice}
      <fieldset key={form.resets} className="sla-form" disabled={!mayWrite}>
        <Credits {...field('credits')} />
        <fieldset>
          <legend>Measurement</legend>
          <Field
            label="Minimum time measured (%)"
            hint="If less of the month is measured, the shortfall counts as downtime."
            {...PERCENT}
            {...field('minCoverage')}
          />
          {monitor && 'monitor' in subject && (
            <Agreed monitor={monitor} stored={spec?.agreedRevisions ?? []} {...field('agreed')} />
          )}
        </fieldset>
        <fieldset>
          <legend>Monthly report</legend>
          <ZoneSelect {...field('timezone')} />
          <SenderSelect senders={senders} {...field('statusPage')} />
          {monitor && <KeepResults monitor={monitor.id} {...field('keepResults')} />}
        </fieldset>
        {mayWrite && (
          <div className="actions">
            <Submit>{spec === null ? 'Create SLA' : 'Save changes'}</Submit>
            {spec !== null && (
              <ActionButton
                className="danger"
                // With a monthly email, the resource stays, so the server sees only an edit.
                confirm={spec.email && 'Delete this SLA? Its monthly email stays.'}
                work={() => removeTerms().then(done)}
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
  const current = isProbed(monitor.check)
    ? ` (current: every ${duration(intervalMs)}, quorum ${policy.quorum})`
    : ' (current)';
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
