/** The status updates of a measured or declared incident, with corrections and the post-mortem. */
import { route } from '@trustmonitor/client';
import type { IncidentResource, StatusUpdate } from '@trustmonitor/protocol';
import { useState } from 'react';
import { get, write, remove } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Choice, Section } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Person } from '../parts/person.tsx';
import { Moment } from '../parts/time.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { useMay } from '../session.tsx';
import { PHASES, PROGRESS } from './labels.ts';
import { Markdown, MarkdownArea } from './markdown.tsx';
import { showToast } from '../model/toast.ts';

export function MeasuredUpdates({ id, state }: Pick<IncidentResource, 'id' | 'state'>) {
  const { data, reload } = useResource(route('/v1/status-updates', { incident: id, group: true }), {
    everyMs: 15_000,
    on: (event) => 'incident' in event && event.incident === id,
  });
  const isResolved = state === 'resolved';
  if (data === null || (data.updates.length === 0 && !isResolved)) return null;
  return (
    <UpdateList incident={id} updates={data.updates} isResolved={isResolved} reload={reload} />
  );
}

interface ListProps {
  readonly incident: string;
  readonly updates: readonly StatusUpdate[];
  readonly isResolved: boolean;
  readonly reload: () => void;
}

export function UpdateList({ incident, updates, isResolved, reload }: ListProps) {
  const mayWrite = useMay('incidents:write');
  const form = useUnsaved<{ text: string | null }>(`post-mortem ${incident}`, { text: null });
  const { value: draft, onValue: setDraft } = form.field('text');
  const isDue =
    mayWrite &&
    isResolved &&
    draft === null &&
    !updates.some(({ phase }) => phase === 'postmortem');
  const begin = async (): Promise<void> =>
    setDraft((await get(route('/v1/status-updates/postmortem-draft', { incident }))).text);
  const publish = async (): Promise<void> => {
    await write('POST', '/v1/status-updates', { incident, text: draft ?? '', phase: 'postmortem' });
    setDraft(null);
    reload();
  };
  return (
    <Section
      title="Status updates"
      aside={isDue && <ActionButton work={begin}>Write post-mortem</ActionButton>}
    >
      {draft !== null && (
        <ActionForm className="note-form" work={publish}>
          <MarkdownArea
            label="Post-mortem"
            hint="Markdown. Shown on status pages and sent to subscribers."
            rows={18}
            required
            autoFocus
            value={draft}
            onValue={setDraft}
          />
          <div className="actions">
            <Submit>Publish post-mortem</Submit>
            <Cancel onClick={() => setDraft(null)} />
          </div>
        </ActionForm>
      )}
      {updates.length === 0 && <p className="muted">No status updates.</p>}
      <ul className="rows status-updates">
        {updates.toReversed().map((update) => (
          <UpdateRow key={update.id} update={update} mayWrite={mayWrite} reload={reload} />
        ))}
      </ul>
    </Section>
  );
}

interface RowProps {
  readonly update: StatusUpdate;
  readonly reload: () => void;
}

function UpdateRow({ update, mayWrite, reload }: RowProps & { readonly mayWrite: boolean }) {
  const { phase, text, at, by, edits } = update;
  const [isEditing, setEditing] = useState(false);
  const done = (): void => {
    setEditing(false);
    reload();
  };
  if (isEditing) {
    return (
      <li>
        <Correction update={update} reload={done} />
      </li>
    );
  }
  return (
    <li>
      <div className="grow">
        <p>
          {phase !== null && <b>{PHASES[phase]} </b>}
          <span className="muted">
            <Moment at={at} /> by <Person actor={by} />
          </span>
        </p>
        <Markdown text={text} />
        {edits.map((edit) => (
          <p key={edit.at} className="muted text">
            Edited <Moment at={edit.at} /> by <Person actor={edit.by} />{' '}
            {edit.before && <del dir="auto">{edit.before}</del>}
          </p>
        ))}
      </div>
      {mayWrite && (
        <div className="actions">
          <button type="button" onClick={() => setEditing(true)}>
            Edit update
          </button>
          <ActionButton
            work={() => remove(route('/v1/status-updates/{id}', { id: update.id })).then(reload)}
          >
            Withdraw update
          </ActionButton>
        </div>
      )}
    </li>
  );
}

function Correction({ update, reload }: RowProps) {
  const initial = { text: update.text, phase: update.phase, redact: false };
  const form = useUnsaved(`correction of update ${update.id}`, initial, {
    version: String(update.edits.length),
  });
  const { text, phase, redact } = form.values;
  const close = form.discardAnd(reload);
  const save = async (): Promise<void> => {
    form.requireCurrent();
    const body = { ...(text !== update.text && { text }), ...(phase && { phase }), redact };
    await write('PATCH', route('/v1/status-updates/{id}', { id: update.id }), body);
    showToast('Update corrected.');
    close();
  };
  return (
    <ActionForm className="post-update grow" work={save}>
      {form.notice}
      {phase !== null && phase !== 'postmortem' && (
        <Choice
          label="Phase"
          value={phase}
          options={PROGRESS}
          onValue={form.field('phase').onValue}
        />
      )}
      <MarkdownArea
        label="Corrected update"
        hint="Status pages show the edit. Subscribers are not notified again."
        rows={Math.min(18, text.split('\n').length + 2)}
        required={update.text !== ''}
        autoFocus
        {...form.field('text')}
      />
      <div className="boxes">
        <Checkbox
          label="Erase the earlier wording"
          checked={redact}
          onCheck={form.field('redact').onValue}
        />
      </div>
      <div className="actions">
        <Submit>Save changes</Submit>
        <Cancel onClick={close} />
      </div>
    </ActionForm>
  );
}
