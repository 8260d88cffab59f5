/** Edits a monitor as a form or as YAML, kept in sync. */
import { route } from '@trustmonitor/client';
import { fieldWords, type MonitorResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { Unchecked, get, write as send } from '../api/client.ts';
import { createMonitor } from '../api/create-monitor.ts';
import { usePart, useRead } from '../api/resource.ts';
import {
  applyDraft,
  changedDraft,
  cloneOf,
  draftOf,
  isUnprobed,
  kindOf,
  type Draft,
} from '../model/draft.ts';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { withFields, type Fields } from '../model/fields.ts';
import { asideOfRestored, leftBehind } from '../model/type-change.ts';
import { Link, navigate, useQuery } from '../navigation.tsx';
import { useAction } from '../parts/act.tsx';
import {
  Choice,
  ErrorMessage,
  LoadState,
  PageHead,
  ReloadError,
  Section,
} from '../parts/basics.tsx';
import { CheckResult, useCheck } from '../parts/check-result.tsx';
import { YamlEditor } from './yaml-editor.tsx';
import { paths } from '../routes.ts';
import { PublicPlaces } from '../status-pages/public-places.tsx';
import { WhoIsPaged } from './channels.tsx';
import { EditorForm } from './form.tsx';
import { SaveButton } from './save-button.tsx';
import { selectableOf } from './selectable.ts';
import { ResponseFields } from './values.tsx';
import { VIEWS, useWritten, type Format } from './use-written.ts';
import { faultsOf } from '../parts/written-fields.tsx';
import { teamFields } from '../parts/team-fields.ts';
import { useSession } from '../session.tsx';
import { OnThePast } from '../what-if/on-the-past.tsx';

interface Initial {
  readonly written: Fields;
  /** The revision being edited, to detect concurrent changes. */
  readonly revision: number | null;
}

export function EditorPage({ id }: { readonly id: string | null }) {
  const query = useQuery();
  const [from, members] = [query.get('from'), query.get('combine')];
  const { data: format, error: loadError } = usePart(() => import('../model/written.ts'));
  const source = id ?? from;
  const session = useSession();
  // Editing and cloning need different keys: only editing keeps the id.
  const editKey =
    id === null
      ? `clone ${from ?? (members === null ? (query.get('type') ?? '') : `of ${members}`)}`
      : `edit ${id}`;
  const known = useRead<Initial>(
    format === null ? null : editKey,
    async () => {
      if (source === null || format === null)
        return { written: { ...teamFields(session), ...readPreset(query) }, revision: null };
      const { revision } = await get(route('/v1/monitors/{id}', { id: source }));
      const stored = await get(
        route('/v1/monitors/{id}/revisions/{revision}', { id: source, revision }),
      );
      const written = format.writtenMonitor(stored.definition);
      return id === null ? { written: cloneOf(written), revision: null } : { written, revision };
    },
    { isCached: false },
  );
  return (
    <>
      <PageHead
        over={id === null ? <Link to={paths.overview}>Monitors</Link> : <MonitorLink id={id} />}
        title={id === null ? 'Add monitor' : 'Edit'}
        lead={
          id === null
            ? members === null
              ? !query.has('type') && 'An address is enough.'
              : 'It is up while enough of its members are.'
            : 'Every save is kept as a version.'
        }
      />
      {loadError !== null && <ReloadError error={loadError} />}
      {loadError === null && <LoadState of={known} />}
      {format !== null && known.data !== null && (
        <Editor
          key={editKey}
          name={`monitor ${editKey}`}
          id={id}
          source={source}
          initial={known.data}
          format={format}
        />
      )}
    </>
  );
}

/** The type that the palette asks for, or the composite of the monitors that were selected in the overview. */
function readPreset(query: URLSearchParams): Fields {
  const [members, group] = [query.get('combine'), query.get('group')];
  const kind = kindOf(query.get('type') ?? '');
  if (members === null)
    return kind ? applyDraft({}, changedDraft(draftOf({}), { type: kind.type })) : {};
  return { type: 'composite', members: members.split(','), ...(group && { name: group, group }) };
}

interface EditorProps {
  /** Identifies its draft. */
  readonly name: string;
  readonly id: string | null;
  /** The monitor that is edited or cloned. */
  readonly source: string | null;
  readonly initial: Initial;
  readonly format: Format;
}

/** Keeps the text of the inputs, such as a line that is still empty, beside the fields. */
function useMonitor({ name, initial: given, format }: EditorProps) {
  // Keep the first load, so that the revision matches the text shown.
  const [initial] = useState(given);
  const form = useWritten(name, initial.written, initial.revision?.toString() ?? null, format);
  const [typed, setTyped] = useState<{ draft: Draft; resets: number } | null>(null);
  const draft = typed?.resets === form.resets ? typed.draft : draftOf(form.written);
  // By type: its settings while another is chosen. They return with it.
  const [kept, setKept] = useState(() => ({
    aside: asideOfRestored(initial.written, draft.type),
    resets: 0,
  }));
  const aside = kept.resets === form.resets ? kept.aside : {};
  const writeForm = (changes: Partial<Draft>, fields: Fields = {}): void => {
    const next = changedDraft(draft, changes);
    setTyped({ draft: next, resets: form.resets });
    const isOtherType = next.type !== draft.type;
    const written = applyDraft(
      { ...withFields(form.written, fields), ...(isOtherType && aside[next.type]) },
      next,
    );
    if (isOtherType) {
      const byType = { ...aside, [next.type]: {}, [draft.type]: leftBehind(form.written, written) };
      setKept({ aside: byType, resets: form.resets });
    }
    form.write(written);
  };
  const writeYaml = (text: string): void => {
    if (form.writeYaml(text) !== null) setTyped(null);
  };
  const dropped = Object.entries(aside).flatMap(([type, fields]) =>
    type === draft.type ? [] : Object.keys(fields),
  );
  return { ...form, revision: initial.revision, dropped, draft, writeForm, writeYaml };
}

function Editor(props: EditorProps) {
  const { id, source, format } = props;
  const form = useMonitor(props);
  const { written, draft, yaml, yamlFault } = form;
  const secretsOf = JSON.stringify(written).includes('"secretRef":') ? source : id;
  const checking = useCheck();
  const act = useAction();
  const isBlank =
    form.view === 'form' && !['name', 'type', 'url', 'host'].some((one) => one in written);

  const byYaml = (text: string): void => {
    act.clear();
    form.writeYaml(text);
  };
  const save = act.onSubmit(async () => {
    form.requireCurrent();
    const made = await (id === null
      ? createMonitor(written, secretsOf)
      : saveMonitor(id, form.revision, written));
    form.reset();
    navigate(paths.monitor(made.id));
  });
  const test = () => checking.start({ ...format.checkOf(written, secretsOf), listsFields: true });
  const isBroken = yamlFault !== null;
  return (
    <form className="editor" onSubmit={save} onInput={act.clear}>
      <Section
        title="Monitor"
        aside={<Choice label="Edit as" value={form.view} options={VIEWS} onValue={form.setView} />}
      >
        {form.notice}
        {form.view === 'yaml' ? (
          <YamlEditor label="Monitor (YAML)" text={yaml} onValue={byYaml} />
        ) : (
          <EditorForm
            key={form.resets}
            id={id}
            isBlank={isBlank}
            draft={draft}
            written={written}
            onChange={form.writeForm}
            onWrite={(changes) => form.write(withFields(written, changes))}
            errorAt={faultsOf(act.error)}
          />
        )}
        <Dropped fields={form.dropped} />
        <ErrorMessage error={yamlFault} />
        {!isBlank && <WhoIsPaged id={id} written={written} />}
        {id !== null && form.isChanged && <OnThePast edit={{ monitor: { ...written, id } }} />}
      </Section>
      <ErrorMessage error={act.error} />
      {!isBlank && <PublicPlaces monitor={selectableOf(id, written)} isUnsaved />}
      <div className="actions editor-actions">
        <SaveButton id={id} isDisabled={act.isBusy || isBroken} />
        <button
          type="button"
          disabled={checking.isRunning || isBroken || isBlank || isUnprobed(draft.type)}
          onClick={test}
        >
          {checking.isRunning ? 'Running…' : `Run test from ${draft.regions || 'all regions'}`}
        </button>
      </div>
      <CheckResult checking={checking} />
      {form.view === 'form' && <ResponseFields run={checking.run} form={form} />}
    </form>
  );
}

function Dropped({ fields }: { readonly fields: readonly string[] }) {
  if (fields.length === 0) return null;
  return (
    <p className="restored needs-care">
      Saving it as this type removes these settings: {fields.map(fieldWords).join(', ')}.
    </p>
  );
}

function saveMonitor(
  id: string,
  revision: number | null,
  written: Fields,
): Promise<MonitorResource> {
  const unchanged = revision === null ? {} : { 'if-match': `"${revision}"` };
  return send('PUT', route('/v1/monitors/{id}', { id }), new Unchecked(written), unchanged);
}
