/** Each region's latest result, from the last round and live votes. */
import { route } from '@trustmonitor/client';
import {
  findKeyExchange,
  isPostQuantum,
  type RoundDetail,
  type RoundResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { useLive } from '../api/live.ts';
import { useLastSeen, useResource } from '../api/resource.ts';
import { seenNow, type Cast } from './seen-now.ts';
import { latency } from '../model/words.ts';
import { Section } from '../parts/basics.tsx';
import { Mark, toneOfVote } from '../parts/mark.tsx';
import { ResultPhases } from '../parts/phases.tsx';
import { Steps } from '../parts/steps.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { FailureDetail } from '../parts/failure-detail.tsx';

interface NowProps {
  readonly id: string;
  /** The regions that check this monitor. */
  readonly asked: readonly string[];
  readonly round: RoundDetail | null;
  /** Newest first, to look up regions that skipped the latest round. */
  readonly recent: readonly RoundResource[];
  readonly isLoading: boolean;
  readonly hasRegions: boolean;
}

export function MonitorNow({ id, asked, round, recent, isLoading, hasRegions }: NowProps) {
  const cast = useVotes(id);
  const missing = isLoading ? 'loading…' : 'waiting for the first check';
  const voted = [...cast.keys(), ...(round?.votes.map(({ region }) => region) ?? [])];
  const all = [...new Set([...asked, ...voted])].toSorted();
  return (
    <Section
      title="Latest results"
      aside={
        round === null ? (
          missing
        ) : (
          <>
            Checked <Ago at={round.closedAt} />
            {quorumWords(round)}
          </>
        )
      }
    >
      <ul className="now">
        {all.map((region) => (
          <RegionNow
            key={region}
            region={region}
            isNamed={hasRegions}
            newest={round}
            isLoading={isLoading}
            last={recent.find(({ votes }) => votes.some((vote) => vote.region === region))?.id}
            cast={cast.get(region) ?? null}
          />
        ))}
      </ul>
    </Section>
  );
}

/** Regions at one provider count once. */
function quorumWords({ required, members }: RoundDetail): string {
  const { size } = new Set(members.map(({ group }) => group));
  return size < 2
    ? ''
    : ` · ${required} of ${size} ${size === members.length ? 'regions' : 'voting groups'} must agree`;
}

interface RegionNowProps {
  readonly region: string;
  readonly isNamed: boolean;
  readonly newest: RoundDetail | null;
  /** The newest round that it voted in. */
  readonly last: string | undefined;
  readonly cast: Cast | null;
  readonly isLoading: boolean;
}

function RegionNow({ region, isNamed, newest, last, cast, isLoading }: RegionNowProps) {
  const isNewest = last === undefined || last === newest?.id;
  const own = useLastSeen(useResource(isNewest ? null : route('/v1/rounds/{id}', { id: last })));
  const round = isNewest ? newest : own;
  const { vote, at, latencyUs, result, isEarlier } = seenNow(round, region, cast);
  const missing = isLoading || (!isNewest && own === null) ? 'loading…' : 'waiting for first check';
  const tone = toneOfVote(vote);
  const failure = result?.result.failure ?? null;
  const certificate = result?.result.response?.certificates[0];
  const keyExchange = result && findKeyExchange(result.result);
  return (
    <li className={`tone-${tone}`} data-region={region}>
      <span className="region">
        <Mark tone={tone} label={vote ?? missing} size={14} /> {isNamed ? region : vote}
      </span>
      <span className="figure">{vote === null ? '…' : latency(latencyUs)}</span>
      <span className="muted">
        {at === null ? missing : <Ago at={at} />}
        {isEarlier && result !== null && (
          <>
            {' '}
            · details <Ago at={result.receivedAt} />
          </>
        )}
      </span>
      {failure !== null && vote !== 'up' && <FailureDetail failure={failure} />}
      {result !== null && <ResultPhases result={result.result} />}
      {result !== null && <Steps result={result.result} />}
      {certificate !== undefined && (
        <span className="muted">
          certificate until <Moment at={certificate.notAfter} show="day" />
        </span>
      )}
      {keyExchange !== null && (
        <span className="muted">
          key exchange {keyExchange}, {isPostQuantum(keyExchange) ? '' : 'not '}post-quantum
        </span>
      )}
    </li>
  );
}

/** Each region's latest vote since the page was opened. */
function useVotes(id: string): ReadonlyMap<string, Cast> {
  const [votes, setVotes] = useState<ReadonlyMap<string, Cast>>(new Map());
  useLive((event) => {
    if (event.type !== 'vote.cast' || event.monitor !== id) return;
    setVotes((before) => new Map(before).set(event.region, event));
  });
  return votes;
}
