/** Marks an outage as a false alarm or as planned work, undoes that, and shows the mark. */
import { route } from '@trustmonitor/client';
import {
  CORRECTION_NAMES,
  findMark,
  type CorrectionKind,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { TextArea } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { Choice } from '../parts/basics.tsx';

const KINDS = [
  ['false_alarm', 'False alarm'],
  ['planned_work', 'Planned work'],
] as const;

interface Props {
  readonly incident: IncidentResource;
  readonly onDone: () => void;
  readonly onCancel: () => void;
}

export function CorrectionForm({ incident, onDone, onCancel }: Props) {
  // Somebody else's correction must not turn this one into its opposite.
  const [isUndoing] = useState(findMark(incident) !== null);
  const draft = useUnsaved<{ kind: CorrectionKind; reason: string }>(
    `${isUndoing ? 'undoing' : 'correction'} of incident ${incident.id}`,
    { kind: 'false_alarm', reason: '' },
  );
  const { kind, reason } = draft.values;
  const cancel = (): void => {
    draft.reset();
    onCancel();
  };
  const submit = async (): Promise<void> => {
    await write('POST', route('/v1/incidents/{id}/corrections', { id: incident.id }), {
      kind: isUndoing ? null : kind,
      reason,
    });
    draft.reset();
    onDone();
  };
  return (
    <ActionForm className="note-form" work={submit}>
      <p>
        {isUndoing
          ? 'The outage will count again. The correction stays in its history.'
          : 'Status pages and SLOs will leave this outage out, and say so. Reports give both figures, and credits follow the measured one.'}
      </p>
      {draft.notice}
      {!isUndoing && <Choice label="What it was" options={KINDS} {...draft.field('kind')} />}
      <TextArea
        label="Reason"
        hint="Public and permanent. Don’t include names."
        isProse
        rows={2}
        {...draft.field('reason')}
        required
      />
      <div className="actions">
        <Submit>{isUndoing ? 'Count as outage' : `Mark as ${CORRECTION_NAMES[kind]}`}</Submit>
        <Cancel onClick={cancel} />
      </div>
    </ActionForm>
  );
}

export function MarkedAs({ incident }: Pick<Props, 'incident'>) {
  const last = incident.corrections?.at(-1);
  if (!last?.kind) return null;
  return (
    <p>
      <b>Marked as {CORRECTION_NAMES[last.kind]}</b> <Moment at={last.at} />:{' '}
      <bdi>{last.reason}</bdi>
      {!last.signed && ' · Not in the evidence, which has no signed recovery'}
    </p>
  );
}
