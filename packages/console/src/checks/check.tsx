/** Runs a one-off check. */
import { route } from '@trustmonitor/client';
import { useEffect, useEffectEvent, useState, type SubmitEvent } from 'react';
import { get } from '../api/client.ts';
import { loadFileFormat } from '../api/part.ts';
import { useRead } from '../api/resource.ts';
import { useQuery } from '../navigation.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { EMPTY, checkOfDraft, type Draft } from '../model/draft.ts';
import { LoadState, PageHead, Section } from '../parts/basics.tsx';
import { CheckResult, useCheck } from '../parts/check-result.tsx';
import { Assertions, Regions } from '../monitor-editor/form.tsx';
import { Target } from '../monitor-editor/target.tsx';

export function CheckPage() {
  const monitor = useQuery().get('monitor');
  return monitor === null ? <NewCheck /> : <MonitorCheck key={monitor} id={monitor} />;
}

/** Where a runbook's button leads. A check may place an order, so a link alone runs only a plain GET. */
function MonitorCheck({ id }: { readonly id: string }) {
  const checking = useCheck();
  const read = useRead(`check ${id}`, (signal) => readCheck(id, signal), { isCached: false });
  const run = useEffectEvent(() => {
    if (read.data?.isHarmless === true) checking.start(read.data.check);
  });
  const isLoaded = read.data !== null;
  useEffect(() => run(), [isLoaded]);
  const button = (
    <button
      type="button"
      className="primary"
      disabled={checking.isRunning || !isLoaded}
      onClick={() => checking.start(read.data?.check)}
    >
      {checking.isRunning ? 'Running…' : 'Run check'}
    </button>
  );
  return (
    <>
      <PageHead
        over={<MonitorLink id={id} />}
        title="Run a check"
        lead="It runs once from each region, and opens no incident."
        actions={button}
      />
      <LoadState of={read} />
      <CheckResult checking={checking} />
    </>
  );
}

async function readCheck(id: string, signal: AbortSignal) {
  const { revision, check } = await get(route('/v1/monitors/{id}', { id }), signal);
  const stored = await get(
    route('/v1/monitors/{id}/revisions/{revision}', { id, revision }),
    signal,
  );
  const { checkOf, writtenMonitor } = await loadFileFormat();
  const isHarmless = 'http' in check && check.http.method === 'GET';
  return { check: checkOf(writtenMonitor(stored.definition), id), isHarmless };
}

function NewCheck() {
  const [draft, setDraft] = useState<Draft>(EMPTY);
  const checking = useCheck();
  const onChange = (changes: Partial<Draft>): void =>
    setDraft((before) => ({ ...before, ...changes }));
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    checking.start(checkOfDraft(draft));
  };
  const words = draft.regions.trim() === '' ? 'Run from all regions' : 'Run from these regions';
  return (
    <>
      <PageHead
        title="Run a check"
        lead="Run a check once from your regions. Results appear as they arrive."
      />
      <Section title="Check">
        <form className="form-row" onSubmit={submit}>
          <Target draft={draft} onChange={onChange} />
          <Regions draft={draft} onChange={onChange} />
          <Assertions draft={draft} onChange={onChange} rows={2} />
          <button type="submit" className="primary" disabled={checking.isRunning}>
            {checking.isRunning ? 'Running…' : words}
          </button>
        </form>
      </Section>
      <CheckResult checking={checking} />
    </>
  );
}
