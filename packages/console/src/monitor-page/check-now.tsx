/** Runs a monitor's next check at once, and says what came of it. */
import { route } from '@trustmonitor/client';
import {
  requestedCheckLimitMs,
  type MonitorResource,
  type RoundResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { write } from '../api/client.ts';
import { useRegions } from '../api/regions.ts';
import { useFirstPage } from '../api/resource.ts';
import { serverNow } from '../model/server-time.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { Moment } from '../parts/time.tsx';

const POLL_MS = 1_000;
/** Confirming rounds can follow the requested one between two polls. */
const ROUNDS = 10;

type Outcome = RoundResource | 'overdue';

export function useCheckNow({ id, check }: MonitorResource) {
  const act = useAction();
  const [asked, setAsked] = useState<{ at: string; outcome: Outcome | null } | null>(null);
  const isWaiting = asked?.outcome === null;
  const rounds = useFirstPage(
    isWaiting ? route('/v1/monitors/{id}/rounds', { id, limit: ROUNDS }) : null,
    isWaiting ? { everyMs: POLL_MS } : {},
  );
  if (asked !== null && isWaiting) {
    const round = rounds.data?.findLast(({ openedAt }) => openedAt >= asked.at);
    const isOverdue = serverNow() > Date.parse(asked.at) + requestedCheckLimitMs(check.timeoutMs);
    const outcome = round ?? (isOverdue ? 'overdue' : null);
    if (outcome !== null) setAsked({ ...asked, outcome });
  }
  const start = (): void =>
    act.run(async () => {
      setAsked(null);
      const path = route('/v1/monitors/{id}/check', { id });
      setAsked({ at: (await write('POST', path, undefined)).requestedAt, outcome: null });
    });
  return {
    start,
    isRunning: act.isBusy || isWaiting,
    outcome: asked?.outcome ?? null,
    error: act.error ?? rounds.error,
  };
}

interface Props {
  readonly checking: ReturnType<typeof useCheckNow>;
}

/** It is not disabled while it runs, because it would lose the focus. */
export function CheckNowButton({ checking: { start, isRunning } }: Props) {
  return (
    <button type="button" aria-disabled={isRunning} onClick={isRunning ? undefined : start}>
      <Icon name="check" /> Check now
    </button>
  );
}

export function CheckNowOutcome({ checking: { isRunning, outcome, error } }: Props) {
  const hasRegions = useRegions().length > 1;
  return (
    <div aria-live="polite">
      <ErrorMessage error={error} />
      {isRunning && <p>Checking…</p>}
      {outcome === 'overdue' && (
        <p className="warn">The check has no result yet. Its agents may be offline.</p>
      )}
      {outcome !== null && outcome !== 'overdue' && (
        <p>
          Your check at <Moment at={outcome.closedAt} show="clock" />{' '}
          {describeVotes(outcome, hasRegions)}.
          {outcome.culprit !== undefined && (
            <>
              {' '}
              <bdi>{outcome.culprit}</bdi>.
            </>
          )}
        </p>
      )}
    </div>
  );
}

const VOTES = { up: 'passed', down: 'failed', abstain: 'could not run' } as const;

function describeVotes({ votes }: RoundResource, hasRegions: boolean): string {
  const parts = Object.entries(VOTES).flatMap(([cast, words]) => {
    const regions = votes.filter(({ vote }) => vote === cast).map(({ region }) => region);
    if (regions.length === 0) return [];
    return hasRegions ? `${words} in ${regions.join(', ')}` : words;
  });
  return parts.length === 0 ? 'got no answer from any agent' : parts.join(', and ');
}
