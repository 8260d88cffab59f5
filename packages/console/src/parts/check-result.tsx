/** The live result of a one-off check: a card per region, and the verdict. */
import { findKeyExchange, shownLatencyUsOf } from '@trustmonitor/protocol';
import { useEffect, useRef, useState } from 'react';
import { runCheck } from '../api/check-stream.ts';
import { useRegions } from '../api/regions.ts';
import { SharedMachines } from './shared-machines.tsx';
import {
  NOT_STARTED,
  advance,
  outcomeOf,
  type CheckRun,
  type RegionRun,
} from '../model/check-run.ts';
import { asError } from '../model/errors.ts';
import { bytes, latency } from '../model/words.ts';
import { ErrorMessage } from './basics.tsx';
import { FailureDetail } from './failure-detail.tsx';
import { Mark, StatusBadge, type Tone } from './mark.tsx';
import { ResultPhases } from './phases.tsx';
import { Steps } from './steps.tsx';
import { Warnings } from './warnings.tsx';

/** Runs one check at a time, and aborts it on unmount. */
export function useCheck() {
  const [run, setRun] = useState<CheckRun>(NOT_STARTED);
  const [isRunning, setRunning] = useState(false);
  const [error, setError] = useState<Error | null>(null);
  const [asked, setAsked] = useState<unknown>(null);
  const stop = useRef<AbortController | null>(null);
  useEffect(() => () => stop.current?.abort(), []);
  const start = (body: unknown): void => {
    stop.current?.abort();
    const own = new AbortController();
    stop.current = own;
    setAsked(body);
    setRun(NOT_STARTED);
    setError(null);
    setRunning(true);
    runCheck(body, (event) => setRun((before) => advance(before, event)), own.signal)
      .catch((fault: unknown) => {
        if (!own.signal.aborted) setError(asError(fault));
      })
      .finally(() => {
        if (stop.current === own) setRunning(false);
      });
  };
  return { asked, run, isRunning, error, start };
}

export function CheckResult({ checking }: { readonly checking: ReturnType<typeof useCheck> }) {
  const { run, isRunning, error } = checking;
  const asked = useRegions().filter(({ region }) =>
    run.regions.some((one) => one.region === region),
  );
  return (
    <div className="check-result" aria-live="polite">
      <ErrorMessage error={error} />
      {isRunning && run.started === null && <p className="loading">Running…</p>}
      {run.verdict !== null && (
        <p className={`outcome tone-${run.verdict.verdict}`}>
          <StatusBadge tone={run.verdict.verdict} /> {outcomeOf(run.verdict)}
        </p>
      )}
      {run.started !== null && (
        <ul className="now">
          {run.regions.map((region) => (
            <Region key={region.region} region={region} />
          ))}
        </ul>
      )}
      <SharedMachines regions={asked} />
    </div>
  );
}

const TONES: Readonly<Record<RegionRun['state'], Tone>> = {
  up: 'up',
  down: 'down',
  abstain: 'unknown',
  silent: 'unknown',
  waiting: 'pending',
};

function Region({ region: { region, state, attempts } }: { readonly region: RegionRun }) {
  const last = attempts.at(-1)?.result;
  const failure = last?.failure ?? null;
  const seen = last?.response ?? null;
  return (
    <li className={`tone-${TONES[state]}`} data-checked={region}>
      <span className="region">
        <Mark tone={TONES[state]} label={state} size={14} /> {region}
      </span>
      <span className="figure">{last === undefined ? '…' : latency(shownLatencyUsOf(last))}</span>
      {state === 'silent' && <span className="muted">no response from the agent</span>}
      {failure !== null && <FailureDetail failure={failure} />}
      {last !== undefined && <Warnings result={last} />}
      {seen !== null && (
        <span className="muted">
          {[
            seen.status === null ? '' : `status ${seen.status}`,
            seen.address ?? '',
            seen.bodyBytes === null ? '' : bytes(seen.bodyBytes),
            seen.tlsVersion ?? '',
            (last && findKeyExchange(last)) ?? '',
          ]
            .filter(Boolean)
            .join(' · ')}
        </span>
      )}
      {attempts.length > 1 && <span className="muted">attempt {attempts.length}</span>}
      {last !== undefined && <ResultPhases result={last} />}
      {last !== undefined && <Steps result={last} />}
    </li>
  );
}
