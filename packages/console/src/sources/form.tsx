/** Adds or edits a source. */
import { route } from '@trustmonitor/client';
import {
  displayName,
  nameBeside,
  ESCALATION_LABEL,
  completeSource,
  pickBy,
  type Source,
} from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useAll } from '../api/resource.ts';
import { readableIdOf, requireFreeName } from '../model/new-id.ts';
import { Pairs } from '../parts/entries.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { Folded } from '../parts/fold.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { useEscalations } from '../recipients/recipients.ts';

export const TYPE_NAMES: Readonly<Record<Source['type'], string>> = {
  alertmanager: 'Prometheus Alertmanager',
  grafana: 'Grafana',
  pagerduty: 'PagerDuty Events API v2',
};
const TYPES = Object.entries(TYPE_NAMES) as [Source['type'], string][];

const URGENCIES: [NonNullable<Source['urgency']>, string][] = [
  ['by-severity', 'Critical and error alerts'],
  ['high', 'Every severity'],
];

interface FormProps {
  readonly source: Source | null;
  /** With the id that was saved, if any. */
  readonly onDone: (id?: string) => void;
}

function toValues(source: Source | null) {
  const { [ESCALATION_LABEL]: chosen = '', ...others } = source?.labels ?? {};
  return {
    escalation: chosen,
    name: source === null ? '' : displayName(source),
    type: source?.type ?? 'alertmanager',
    // Until one is chosen, it follows the type.
    urgency: source?.urgency ?? '',
    labels: others,
    group: source?.group ?? '',
    expectWithin: String(source?.expectWithin ?? ''),
    resolveAfter: String(source?.resolveAfter ?? ''),
  };
}

function toSource(
  values: ReturnType<typeof toValues>,
  stored: Source | null,
  others: readonly Source[],
): Source {
  const { name, type, escalation, labels: own, ...texts } = values;
  const labels = { ...own, ...(escalation !== '' && { [ESCALATION_LABEL]: escalation }) };
  const id = stored?.id ?? readableIdOf(name, type, others);
  return {
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text.trim() !== '')),
    ...(Object.keys(labels).length > 0 && { labels }),
    id,
    ...nameBeside(id, name),
    type,
  };
}

/** Without what is still to be typed. */
function toQuestion({ id, type, group, labels = {} }: Source) {
  return { source: { id, type, group, labels: pickBy(labels, Boolean) } };
}

function useSource({ source, onDone }: FormProps) {
  const initial = toValues(source);
  const form = useUnsaved(`source ${source?.id ?? ''}`, initial, {
    version: source && JSON.stringify(initial),
  });
  const { values } = form;
  const others = useAll('/v1/sources', 500).data ?? [];
  const body = toSource(values, source, others);
  const close = (id?: string): void => {
    form.reset();
    onDone(id);
  };
  const submit = async (): Promise<void> => {
    form.requireCurrent();
    if (body.name !== source?.name) requireFreeName(body, others);
    await write(
      'PUT',
      route('/v1/sources/{id}', { id: body.id }),
      body,
      source === null ? { 'if-none-match': '*' } : {},
    );
    close(body.id);
  };
  return { form, body, close, submit };
}

export function SourceForm(props: FormProps) {
  const { source } = props;
  const { form, body, close, submit } = useSource(props);
  const { field, values } = form;
  const { urgency = 'by-severity' } = completeSource(body, source);
  return (
    <ActionForm className="opened" work={submit}>
      {form.notice}
      <div className="form-grid">
        <Field
          label="Name"
          required
          autoFocus
          maxLength={100}
          placeholder="infra"
          {...field('name')}
        />
        <Select label="Type" options={TYPES} {...field('type')} />
        <NotifySelect {...field('escalation')} />
        <Select label="Page for" options={URGENCIES} {...field('urgency')} value={urgency} />
        <Field
          label="Alert if silent for"
          hint="Optional, such as 5m. Needs an alert named Watchdog that always fires."
          {...field('expectWithin')}
        />
        <Field
          label="Resolve if not repeated for"
          hint="Empty: 25h, and never for PagerDuty’s events."
          {...field('resolveAfter')}
        />
      </div>
      <Folded
        title="Group and labels"
        note={(values.group !== '' || Object.keys(values.labels).length > 0) && 'customised'}
      >
        <Field label="Group" hint="For routing rules and teams" {...field('group')} />
        <Pairs
          label="Labels"
          value={form.values.labels}
          onValue={(pairs = {}) => form.change({ labels: pairs as Record<string, string> })}
        />
      </Folded>
      <PagedBox
        event="A critical alert now"
        question={toQuestion(body)}
        before={source && toQuestion(source)}
      >
        <p className="muted">An alert’s own labels can match other routing rules.</p>
      </PagedBox>
      <div className="actions">
        <Submit>{source === null ? 'Create source' : 'Save changes'}</Submit>
        <Cancel onClick={() => close()} />
      </div>
    </ActionForm>
  );
}

function NotifySelect(props: { readonly value: string; readonly onValue: (id: string) => void }) {
  const named = useEscalations().map(({ id, name }): [string, string] => [id, name]);
  return <Select label="Notify" options={[['', 'By the routing rules'], ...named]} {...props} />;
}
