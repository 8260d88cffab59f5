/** Reviews and selects the objects to import. */
import { route } from '@trustmonitor/client';
import { placeHistories, summaryOf } from '@trustmonitor/import';
import { fieldWords, type PlanInput, type StatusPage } from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import { Unchecked, ApiProblem, getAll, putVersioned, write } from '../api/client.ts';
import {
  candidatesOf,
  pagesOf,
  planOf,
  type Candidate,
  type Candidates,
  type Existing,
} from './plan.ts';
import type { Source } from './read-files.ts';
import { asError } from '../model/errors.ts';
import { toggled } from '../model/sets.ts';
import { plural } from '../model/words.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage, PageHead, Section } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';
import { ImportTable, SKIPPED } from './table.tsx';
import { showToast } from '../model/toast.ts';
import { Folded } from '../parts/fold.tsx';

interface ReviewProps {
  readonly source: Source;
  readonly existing: Existing;
  readonly onDone: () => void;
  readonly onCancel: () => void;
}

function useToggles(): [ReadonlySet<string>, (id: string) => void] {
  const [ids, setIds] = useState<ReadonlySet<string>>(new Set());
  return [ids, (id) => setIds(toggled(ids, id))];
}

const kept = <T,>(all: readonly Candidate<T>[], leftOut: ReadonlySet<string>): Candidate<T>[] =>
  all.filter(({ id, state }) => state === 'ready' && !leftOut.has(id));

export function ImportReview({ source, existing, onDone, onCancel }: ReviewProps) {
  const [typed, setTyped] = useState<ReadonlyMap<string, string>>(new Map());
  const [noMonitors, toggleMonitor] = useToggles();
  const [noChannels, toggleChannel] = useToggles();
  const [published, togglePage] = useToggles();
  const act = useAction();
  const all = useMemo(() => candidatesOf(source, existing, typed), [source, existing, typed]);
  const { monitors, channels } = all;
  const chosen = { monitors: kept(monitors, noMonitors), channels: kept(channels, noChannels) };
  const plan = planOf(source, chosen, existing);
  const pages = pagesOf(source, all, existing);
  const chosenPages = pages.filter(({ id }) => published.has(id));
  const windows = plan.maintenance?.length ?? 0;
  return (
    <div onInput={act.clear}>
      <PageHead
        title={`Import from ${source.tool}`}
        lead={`Found ${plural(monitors.length, 'monitor')}${windows === 0 ? '' : ` with ${plural(windows, 'maintenance window')}`}. Nothing that exists here is changed.`}
        actions={
          <>
            <button type="button" onClick={onCancel}>
              Cancel
            </button>
            <button
              type="button"
              className="primary"
              disabled={act.isBusy || plan.monitors.length === 0}
              onClick={() => act.run(() => apply(plan, chosen, chosenPages, source).then(onDone))}
            >
              Import {plural(plan.monitors.length, 'monitor')}
            </button>
          </>
        }
      />
      <ErrorMessage error={act.error} />
      <Notes source={source} />
      <MissingValues
        aside="Items with a missing value are skipped"
        labels={[...new Set([...channels, ...monitors].flatMap(({ asks }) => asks))]}
        onValue={(label, value) => setTyped(new Map(typed).set(label, value))}
      />
      {channels.length + pages.length > 0 && (
        <Section title="Channels and status pages">
          <div className="boxes">
            {channels.map(({ id, spec, state }) => (
              <Checkbox
                key={id}
                label={`${id} (${state === 'ready' ? spec.type : SKIPPED[state]})`}
                disabled={state !== 'ready'}
                checked={state === 'ready' && !noChannels.has(id)}
                onCheck={() => toggleChannel(id)}
              />
            ))}
            {pages.map(({ id, title }) => (
              <Checkbox
                key={id}
                label={`Publish status page ${title}`}
                checked={published.has(id)}
                onCheck={() => togglePage(id)}
              />
            ))}
          </div>
        </Section>
      )}
      <ImportTable monitors={monitors} leftOut={noMonitors} onToggle={toggleMonitor} />
    </div>
  );
}

function Notes({ source }: Pick<ReviewProps, 'source'>) {
  const notes = [...new Set(source.imported.notes.map(({ where, what }) => `${where} ${what}`))];
  if (notes.length === 0) return null;
  const losses = summaryOf(source.imported);
  return (
    <details className="section" open={notes.length <= 8}>
      <summary>
        {plural(notes.length, 'difference')} from {source.tool}
        {losses.length > 0 && <b>: {losses.join(' ')}</b>}
      </summary>
      <ul className="plain">
        {notes.map((note) => (
          <li key={note} className="grow">
            {note}
          </li>
        ))}
      </ul>
    </details>
  );
}

interface MissingProps {
  readonly aside: string;
  readonly labels: readonly string[];
  readonly onValue: (label: string, value: string) => void;
}

const MAX_ASKED = 5;

/** Values apply on blur, so that a partial password is never sent to a target. */
export function MissingValues({ labels, aside, onValue }: MissingProps) {
  if (labels.length === 0) return null;
  const inputs = (some: readonly string[]) => (
    <div className="form-grid">
      {some.map((label) => (
        <label key={label} className="field">
          {label}
          <input
            type="password"
            autoComplete="new-password"
            onBlur={({ target }) => onValue(label, target.value)}
            onKeyDown={({ key, currentTarget }) =>
              key === 'Enter' && onValue(label, currentTarget.value)
            }
          />
        </label>
      ))}
    </div>
  );
  const rest = labels.slice(MAX_ASKED);
  return (
    <Section title="Missing values" aside={aside}>
      {inputs(labels.slice(0, MAX_ASKED))}
      {rest.length > 0 && (
        <Folded title={plural(rest.length, 'more missing value')}>{inputs(rest)}</Folded>
      )}
    </Section>
  );
}

async function apply(
  plan: PlanInput,
  chosen: Candidates,
  pages: readonly StatusPage[],
  source: Source,
): Promise<void> {
  await write('POST', '/v1/apply', new Unchecked(plan)).catch((error: unknown) => {
    throw error instanceof ApiProblem ? withNames(error, plan) : error;
  });
  const sentences = [`Imported ${plural(plan.monitors.length, 'monitor')}.`];
  for (const page of pages) {
    await putVersioned(route('/v1/status-pages/{id}', { id: page.id }), page, null).catch(
      (error: unknown) =>
        sentences.push(`${page.title} was not published: ${asError(error).message}.`),
    );
  }
  await addHistory(plan, chosen, source).catch((error: unknown) =>
    sentences.push(`Their history is incomplete: ${asError(error).message}.`),
  );
  showToast(sentences.join(' '));
}

/** Throws for those that have no place, after it has added the others. */
async function addHistory(
  plan: PlanInput,
  { monitors }: Candidates,
  { readHistory }: Source,
): Promise<void> {
  const histories = await readHistory?.();
  if (histories === undefined || histories.size === 0) return;
  const ids = new Set(plan.monitors.map(({ id }) => id));
  const chosen = monitors.filter(({ spec }) => ids.has(spec.id));
  const byServerId = new Map(
    chosen.flatMap(({ id, spec }) => {
      const history = histories.get(id);
      return history === undefined ? [] : [[spec.id ?? id, history] as const];
    }),
  );
  const stored = await getAll('/v1/monitors', Infinity);
  const { placed, refused } = placeHistories(
    byServerId,
    chosen.map(({ spec }) => spec),
    stored,
  );
  for (const { id, history } of placed) {
    await write('PUT', route('/v1/monitors/{id}/imported-history', { id }), history);
  }
  if (refused.length > 0) throw new Error(refused.join('; '));
}

/** `/monitors/7/url` means nothing to someone who dropped a file. */
function withNames(problem: ApiProblem, { monitors, channels = [] }: PlanInput): ApiProblem {
  if (problem.fields.length === 0) return problem;
  const errors = problem.fields.map(({ pointer, detail }) => {
    const [, list, index, ...field] = pointer.split('/');
    const name =
      list === 'monitors'
        ? monitors[Number(index)]?.name
        : list === 'channels'
          ? channels[Number(index)]?.id
          : list;
    return { pointer: `${name ?? ''}: ${fieldWords(field.join('.'))}`, detail };
  });
  return new ApiProblem(problem.status, {
    detail: 'Nothing was imported. Fix or deselect these:',
    errors,
  });
}
