/** A declared incident: its updates, and their corrections. */
import { route } from '@trustmonitor/client';
import type { DeclaredIncident } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { PostUpdate } from './post-update.tsx';
import { nameGroup } from '../model/incident-group.ts';
import { plural } from '../model/words.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { PageState, PageHead, Section } from '../parts/basics.tsx';
import { Field } from '../parts/field.tsx';
import { ActionForm, Cancel, Submit } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { DeclaredFields, type Scope } from './declared-fields.tsx';
import { IMPACTS } from './labels.ts';
import { UpdateList } from './updates.tsx';
import { showToast } from '../model/toast.ts';
import { useUnsaved } from '../parts/unsaved.tsx';

export function DeclaredPage({ id }: { readonly id: string }) {
  const declared = useResource(route('/v1/declared-incidents/{id}', { id }), { everyMs: 15_000 });
  return (
    <>
      <PageState of={declared} />
      {declared.data !== null && <Shown incident={declared.data} reload={declared.reload} />}
    </>
  );
}

interface ShownProps {
  readonly incident: DeclaredIncident;
  readonly reload: () => void;
}

type Action = 'update' | 'resolve' | 'edit';

function Shown({ incident, reload }: ShownProps) {
  const { id, title, phase, state, updates } = incident;
  const mayWrite = useMay('incidents:write');
  const [action, setAction] = useState<Action | null>(null);
  const done = (): void => {
    setAction(null);
    reload();
  };
  const opener = (wanted: Action, words: string, className = '') => (
    <button
      type="button"
      className={className}
      aria-expanded={action === wanted}
      onClick={() => setAction(action === wanted ? null : wanted)}
    >
      {words}
    </button>
  );
  return (
    <>
      <PageHead
        over={<Link to={paths.incidents}>Incidents</Link>}
        title={<bdi>{title}</bdi>}
        lead={<Summary incident={incident} />}
        actions={
          mayWrite && (
            <>
              {opener('update', 'Post update', 'primary')}
              {state === 'open' && opener('resolve', 'Resolve')}
              {opener('edit', 'Edit incident')}
            </>
          )
        }
      />
      {action === 'edit' && <EditForm incident={incident} reload={done} />}
      {(action === 'update' || action === 'resolve') && (
        <PostUpdate
          key={action}
          incident={id}
          isDeclared
          phase={action === 'resolve' ? 'resolved' : phase}
          onDone={done}
        />
      )}
      <UpdateList
        incident={id}
        updates={updates}
        isResolved={state === 'resolved'}
        reload={reload}
      />
      {incident.incidents.length > 0 && (
        <Section
          title="Measured incidents"
          aside="shown to customers as this one, with their times"
        >
          <ul className="rows">
            {incident.incidents.map((one) => (
              <MeasuredRow key={one} id={one} />
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}

function Summary({ incident }: Pick<ShownProps, 'incident'>) {
  const { impact, state, openedAt, components, edits, url } = incident;
  return (
    <p>
      <span className="tag">Declared</span> {IMPACTS[impact]}, {state} · <Moment at={openedAt} />
      {components.length > 0 && ` · ${plural(components.length, 'component')}`}
      {edits.length > 0 && ' · title edited'} · <a href={url}>View on status page</a>
    </p>
  );
}

function MeasuredRow({ id }: { readonly id: string }) {
  const { data } = useResource(route('/v1/incidents/{id}', { id }));
  return (
    <li>
      <Link to={paths.group(id)} className="grow">
        <bdi>{data === null ? id : nameGroup(data)}</bdi>
      </Link>
      {(data?.group?.open ?? 0) > 0 ? 'open' : data?.state}
    </li>
  );
}

function EditForm({ incident, reload }: ShownProps) {
  const { id, page, impact, components, incidents } = incident;
  const path = route('/v1/declared-incidents/{id}', { id });
  const stored: Scope = { impact, components, incidents };
  const initial = { title: incident.title, scope: stored };
  const form = useUnsaved(`declared incident ${id}`, initial, { version: JSON.stringify(initial) });
  const { title, scope } = form.values;
  const close = form.discardAnd(reload);
  const save = async (): Promise<void> => {
    form.requireCurrent();
    await write('PATCH', path, { title, ...scope });
    showToast('Incident saved.');
    close();
  };
  return (
    <ActionForm className="declare-form" work={save}>
      {form.notice}
      <Field
        label="Title"
        hint="The status page shows that it was edited."
        required
        autoFocus
        maxLength={150}
        dir="auto"
        {...form.field('title')}
      />
      <DeclaredFields page={page} scope={scope} onChange={form.field('scope').onValue} />
      <div className="actions">
        <Submit>Save changes</Submit>
        <Cancel onClick={close} />
        <ActionButton
          className="danger"
          work={() => remove(path).then(() => navigate(paths.incidents))}
        >
          Delete incident
        </ActionButton>
      </div>
    </ActionForm>
  );
}
