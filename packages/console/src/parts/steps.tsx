/** A waterfall of an attempt's steps: a journey's requests, or a host's addresses. */
import { listShownSteps, type Result } from '@trustmonitor/protocol';
import { latency } from '../model/words.ts';
import { Mark, toneOfVote } from './mark.tsx';
import { PhaseBar } from './phases.tsx';

export function Steps({ result }: { readonly result: Result }) {
  const steps = listShownSteps(result);
  if (steps.length === 0) return null;
  const startOf = (i: number): number =>
    steps.slice(0, i).reduce((sum, { phases }) => sum + phases.totalUs, 0);
  const wholeUs = Math.max(1, startOf(steps.length));
  return (
    <ol className="attempt-steps" aria-label="Steps">
      {steps.map(({ name, outcome, phases, status, failure }, i) => (
        <li key={i}>
          <span className="step-name">
            <Mark tone={toneOfVote(outcome)} label={outcome} size={12} /> {name}
          </span>
          <span className="step-figure">
            {status === null ? '' : `${status} · `}
            {latency(phases.totalUs)}
          </span>
          <div
            className="step-time"
            style={{
              marginLeft: `${(startOf(i) / wholeUs) * 100}%`,
              width: `${(phases.totalUs / wholeUs) * 100}%`,
            }}
          >
            <PhaseBar phases={phases} isBare />
          </div>
          {failure !== null && <span className="muted">{failure.detail}</span>}
        </li>
      ))}
    </ol>
  );
}
