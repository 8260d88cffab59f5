/** Runs a one-off check. */
import { useState, type SubmitEvent } from 'react';
import { EMPTY, checkOfDraft, type Draft } from '../model/draft.ts';
import { PageHead, Section } from '../parts/basics.tsx';
import { CheckResult, useCheck } from '../parts/check-result.tsx';
import { Assertions, Regions } from '../monitor-editor/form.tsx';
import { Target } from '../monitor-editor/target.tsx';

export function CheckPage() {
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
