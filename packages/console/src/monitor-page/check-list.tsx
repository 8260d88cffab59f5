/** Single checks, each with its phases, and a failed one with what it saw. */
import type { PastCheck } from '@trustmonitor/protocol';
import { serverNow } from '../model/server-time.ts';
import { EXACT_TIME, SHORT_DATE, capitalised, latency } from '../model/words.ts';
import { PHASES, PhaseBar } from '../parts/phases.tsx';

const TONES = { up: 'up', slow: 'degraded', failed: 'down', unknown: 'unknown' } as const;

interface ListProps {
  readonly checks: readonly PastCheck[];
  readonly hasRegions: boolean;
}

export function CheckList({ checks, hasRegions }: ListProps) {
  const longestUs = checks.reduce((most, { phases }) => Math.max(most, phases?.totalUs ?? 0), 1);
  return (
    <ul className={hasRegions ? 'past-checks with-regions' : 'past-checks'}>
      {checks.map((check) => (
        <li key={`${check.round} ${check.agent}`} className={`tone-${TONES[check.result]}`}>
          <time dateTime={check.at} title={check.at}>
            {formatTime(new Date(check.at))}
          </time>
          {hasRegions && <span>{check.region}</span>}
          <span>
            <b>{check.result}</b>
            {check.status !== null && ` · ${check.status}`}
          </span>
          <span className="muted address">{check.address}</span>
          <Seen check={check} longestUs={longestUs} />
          <span className="figure">{latency(check.latencyUs)}</span>
        </li>
      ))}
    </ul>
  );
}

const formatTime = (at: Date): string =>
  (at.toDateString() === new Date(serverNow()).toDateString() ? '' : `${SHORT_DATE.format(at)}, `) +
  EXACT_TIME.format(at);

function Seen({ check, longestUs }: { readonly check: PastCheck; readonly longestUs: number }) {
  const { phases, reason, bodyExcerpt } = check;
  const times = PHASES.flatMap(([phase, name]) => {
    const us = phases?.[phase] ?? null;
    return us === null ? [] : `${name} ${latency(us)}`;
  });
  return (
    <div className="seen">
      {phases !== null && times.length > 0 && (
        <>
          <div style={{ width: `${Math.max(3, (phases.totalUs / longestUs) * 100)}%` }}>
            <PhaseBar phases={phases} isBare />
          </div>
          <p className="muted">{times.join(' · ')}</p>
        </>
      )}
      {reason !== null && (
        <p>
          <bdi>{capitalised(reason)}</bdi>
        </p>
      )}
      {bodyExcerpt !== undefined && <code>{bodyExcerpt}</code>}
    </div>
  );
}
