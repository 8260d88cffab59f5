/** A monitor as a form or as YAML: either can be written, and both say the same. */
import type { MonitorResource, MonitorRevisionResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { ApiProblem, get, write as send } from '../api/client.ts';
import { usePart } from '../api/part.ts';
import { useRead } from '../api/resource.ts';
import type * as fileFormat from '../editor/written.ts';
import {
  EMPTY,
  applyDraft,
  cloneOf,
  draftOf,
  isHeartbeat,
  withFields,
  type Draft,
  type Fields,
} from '../model/draft.ts';
import { asError } from '../model/errors.ts';
import { Link, navigate, useQuery } from '../navigation.tsx';
import { useAct } from '../parts/act.tsx';
import { Choice, Fault, LoadState, PageHead, PartFault, Section } from '../parts/basics.tsx';
import { CheckResult, useCheck } from '../parts/check-result.tsx';
import { YamlEditor } from '../parts/yaml-editor.tsx';
import { paths } from '../routes.ts';
import { EditorForm } from './editor-form.tsx';

type Writing = typeof fileFormat;

interface Begun {
  readonly written: Fields;
  /** The revision being edited, to detect concurrent changes. */
  readonly revision: number | null;
}

export function EditorPage({ id }: { readonly id: string | null }) {
  const from = useQuery().get('from');
  const { part: writing, error: unloaded } = usePart<Writing>(loadWriting);
  const source = id ?? from;
  // To edit and to copy are two things that are begun with: one keeps the id.
  const begins = id === null ? `clone ${from ?? ''}` : `edit ${id}`;
  const known = useRead<Begun>(
    writing === null ? null : begins,
    async () => {
      if (source === null || writing === null) return { written: {}, revision: null };
      const at = `/v1/monitors/${encodeURIComponent(source)}`;
      const { revision } = await get<MonitorResource>(at);
      const stored = await get<MonitorRevisionResource>(`${at}/revisions/${revision}`);
      const written = writing.writtenMonitor(stored.definition);
      return id === null ? { written: cloneOf(written), revision: null } : { written, revision };
    },
    { isKept: false },
  );
  return (
    <>
      <PageHead
        over={
          id === null ? (
            <Link to={paths.overview}>Overview</Link>
          ) : (
            <Link to={paths.monitor(id)}>{id}</Link>
          )
        }
        title={id === null ? 'Add monitor' : 'Edit'}
        lead={
          id === null
            ? 'Two fields are enough: a name and a URL.'
            : 'Every save is kept as a version.'
        }
      />
      {unloaded !== null && <PartFault error={unloaded} />}
      {unloaded === null && <LoadState of={known} />}
      {writing !== null && known.data !== null && (
        <Editor key={begins} id={id} begun={known.data} writing={writing} />
      )}
    </>
  );
}

const loadWriting = () => import('../editor/written.ts');

interface EditorProps {
  readonly id: string | null;
  readonly begun: Begun;
  readonly writing: Writing;
}

/** The same monitor as fields, as a form and as YAML: each change of one reaches the others. */
function useWritten(given: Fields, writing: Writing) {
  const isNew = Object.keys(given).length === 0;
  const [written, setWritten] = useState<Fields>(given);
  const [draft, setDraft] = useState<Draft>(isNew ? EMPTY : draftOf(given));
  const [yaml, setYaml] = useState(() =>
    writing.yamlOf(isNew ? { name: '', url: 'https://' } : given),
  );
  const [yamlFault, setYamlFault] = useState<Error | null>(null);

  const writeFields = (fields: Fields): void => {
    setWritten(fields);
    setYaml(writing.yamlOf(fields));
    setYamlFault(null);
  };
  const writeForm = (changes: Partial<Draft>): void => {
    const next = { ...draft, ...changes };
    setDraft(next);
    writeFields(applyDraft(written, next));
  };
  const writeYaml = (text: string): void => {
    setYaml(text);
    try {
      const fields = writing.fromYaml(text);
      setWritten(fields);
      setDraft(draftOf(fields));
      setYamlFault(null);
    } catch (error) {
      setYamlFault(asError(error));
    }
  };
  return { written, draft, yaml, yamlFault, writeFields, writeForm, writeYaml };
}

function Editor({ id, begun: given, writing }: EditorProps) {
  // Keep the first load, so that the revision matches the text shown.
  const [begun] = useState(given);
  const { written, draft, yaml, yamlFault, ...write } = useWritten(begun.written, writing);
  const [isYaml, setIsYaml] = useState(false);
  const checking = useCheck();
  const act = useAct();

  const byYaml = (text: string): void => {
    act.clear();
    write.writeYaml(text);
  };
  const save = act.onSubmit(async () => {
    const made = await saveMonitor(id, begun.revision, written);
    navigate(paths.monitor(made.id));
  });
  const isBroken = yamlFault !== null;
  const faults = faultsOf(act.error);
  return (
    <form className="editor" onSubmit={save} onInput={act.clear}>
      <Section
        title="Monitor"
        aside={
          <Choice
            label="Edit as"
            value={isYaml ? 'yaml' : 'form'}
            options={VIEWS}
            onChoose={(view) => setIsYaml(view === 'yaml')}
          />
        }
      >
        {isYaml ? (
          <YamlEditor label="Monitor (YAML)" text={yaml} onText={byYaml} />
        ) : (
          <EditorForm
            {...{ draft, written }}
            onChange={write.writeForm}
            onWrite={(changes) => write.writeFields(withFields(written, changes))}
            faultAt={(pointer) => faults.find((one) => isAt(one.pointer, pointer))?.detail ?? null}
          />
        )}
        <Fault error={yamlFault} />
      </Section>
      <Fault error={act.error} />
      <div className="actions editor-actions">
        <button type="submit" className="primary" disabled={act.isBusy || isBroken}>
          {id === null ? 'Create monitor' : 'Save changes'}
        </button>
        <button
          type="button"
          disabled={checking.isRunning || isBroken || isHeartbeat(draft.type)}
          onClick={() => checking.start(writing.checkOf(written, id))}
        >
          {checking.isRunning ? 'Running…' : `Run test from ${draft.regions || 'all regions'}`}
        </button>
      </div>
      <CheckResult checking={checking} />
    </form>
  );
}

const VIEWS = [
  ['form', 'Form'],
  ['yaml', 'YAML'],
] as const;

const faultsOf = (error: Error | null): ApiProblem['fields'] =>
  error instanceof ApiProblem ? error.fields : [];

/** Whether a fault at `pointer` is of the field `at`, or of something in it. */
const isAt = (pointer: string, at: string): boolean =>
  pointer === at || pointer.startsWith(`${at}/`);

function saveMonitor(
  id: string | null,
  revision: number | null,
  written: Fields,
): Promise<MonitorResource> {
  if (id === null) return send<MonitorResource>('POST', '/v1/monitors', written);
  const unchanged = revision === null ? {} : { 'if-match': `"${revision}"` };
  return send<MonitorResource>('PUT', `/v1/monitors/${encodeURIComponent(id)}`, written, unchanged);
}
