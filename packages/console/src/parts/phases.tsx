/** The timing breakdown of an attempt. */
import {
  leastLatencyUsOf,
  longestPhasesOf,
  wasAgentBusy,
  type Phases,
  type Result,
} from '@trustmonitor/protocol';
import { latency } from '../model/words.ts';

export const PHASES = [
  ['resolveUs', 'resolve'],
  ['connectUs', 'connect'],
  ['tlsUs', 'TLS'],
  ['processingUs', 'wait'],
  ['transferUs', 'transfer'],
] as const;

interface PhaseBarProps {
  readonly phases: Phases;
  /** Omits the legend. */
  readonly isBare?: boolean;
}

export function ResultPhases({ result }: { readonly result: Result }) {
  return (
    <>
      <PhaseBar phases={longestPhasesOf(result)} />
      {wasAgentBusy(result) && (
        <div className="phases muted">
          The agent was busy. The target took at least {latency(leastLatencyUsOf(result))}.
        </div>
      )}
    </>
  );
}

export function PhaseBar({ phases, isBare = false }: PhaseBarProps) {
  const known = PHASES.flatMap(([key, name]) => {
    const us = phases[key];
    return us === null ? [] : [{ name, us }];
  });
  // A phase that timed out has no time of its own, and leaves the rest of the bar empty.
  const total = Math.max(
    1,
    phases.totalUs,
    known.reduce((all, { us }) => all + us, 0),
  );
  const bar = (
    <div className="phase-bar" aria-hidden="true">
      {known.map(({ name, us }) => (
        <span key={name} className={`phase-${name}`} style={{ flexGrow: us / total }} />
      ))}
    </div>
  );
  if (isBare) return bar;
  return (
    <div className="phases">
      {bar}
      <ul>
        {known.map(({ name, us }) => (
          <li key={name}>
            <i className={`phase-${name}`} aria-hidden="true" /> {name} <b>{latency(us)}</b>
          </li>
        ))}
        <li>
          total <b>{latency(phases.totalUs)}</b>
        </li>
      </ul>
    </div>
  );
}
