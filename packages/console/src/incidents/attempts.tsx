/** What one region's agent reported in one round: every attempt, as it was signed. */
import { route } from '@trustmonitor/client';
import {
  findKeyExchange,
  isValuesResult,
  type RawVote,
  type RoundDetail,
} from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { bytes, latency, plural, shortDigest, withLocalTimes } from '../model/words.ts';
import { Facts, LoadState } from '../parts/basics.tsx';
import { Mark, toneOfVote } from '../parts/mark.tsx';
import { ResultPhases } from '../parts/phases.tsx';
import { Steps } from '../parts/steps.tsx';
import { Warnings } from '../parts/warnings.tsx';
import { Moment } from '../parts/time.tsx';

interface AttemptsProps {
  readonly round: string;
  readonly region: string;
  readonly onClose: () => void;
}

export function Attempts({ round, region, onClose }: AttemptsProps) {
  const detail = useResource(route('/v1/rounds/{id}', { id: round }));
  return (
    <section className="attempts" aria-label={`What ${region} saw`}>
      <header>
        <h3>
          {region} <span className="light">in the round of</span>{' '}
          {detail.data !== null && <Moment at={detail.data.openedAt} show="clock" />}
        </h3>
        <button type="button" onClick={onClose} autoFocus>
          Close
        </button>
      </header>
      <LoadState of={detail} />
      {detail.data !== null && <Results detail={detail.data} region={region} />}
    </section>
  );
}

function Results({ detail, region }: { readonly detail: RoundDetail; readonly region: string }) {
  const results = detail.results
    .filter(({ result }) => result.region === region && !isValuesResult(result))
    .toSorted((a, b) => a.result.attempt - b.result.attempt);
  if (results.length === 0) {
    return <p className="muted">No response from {region} (not counted).</p>;
  }
  return (
    <>
      {results.map((vote) => (
        <Attempt key={`${vote.batch} ${vote.index}`} vote={vote} />
      ))}
      <p className="muted">
        Trace{' '}
        {detail.traceUrl === null ? (
          <code>{detail.traceId}</code>
        ) : (
          <a href={detail.traceUrl} rel="noreferrer" target="_blank">
            {detail.traceId}
          </a>
        )}
      </p>
    </>
  );
}

function Attempt({ vote }: { readonly vote: RawVote }) {
  const { result, counted, receivedAt } = vote;
  const { failure, attempt, final, outcome, agent } = result;
  return (
    <article className="attempt">
      <h4>
        <Mark tone={toneOfVote(outcome)} label={outcome} size={14} /> Attempt {attempt}
        <span className="light">
          {' '}
          by {agent}
          {final ? '' : ', tried again'}
          {counted ? ', counted' : ', not counted'}
        </span>
      </h4>
      {failure !== null && (
        <p className="failure">
          <code>{failure.class}</code> {withLocalTimes(failure.detail)}
          <span className="light"> (cause: {failure.attribution})</span>
        </p>
      )}
      <Warnings result={result} />
      {result.phases.totalUs > 0 && <ResultPhases result={result} />}
      <Steps result={result} />
      <Seen vote={vote} />
      <details>
        <summary>Signature and raw result</summary>
        <Facts
          facts={[
            {
              name: 'Started',
              value: <>{<Moment at={result.startedAt} show="exact" />} by the agent’s clock</>,
            },
            { name: 'Received', value: <Moment at={receivedAt} show="exact" /> },
            {
              name: 'Signed in batch',
              value: (
                <code title={vote.batch}>
                  {shortDigest(vote.batch)} at {vote.index}
                </code>
              ),
            },
            { name: 'Connectivity checks', value: result.selfCheck.canaries ?? 'not needed' },
            { name: 'Loop delay', value: latency(result.selfCheck.loopDelayUs) },
          ]}
        />
        <pre tabIndex={0}>{JSON.stringify(result, null, 2)}</pre>
      </details>
    </article>
  );
}

function Seen({ vote: { result } }: { readonly vote: RawVote }) {
  const seen = result.response;
  if (seen === null) return null;
  const [leaf] = seen.certificates;
  return (
    <>
      <Facts
        facts={[
          seen.address !== null && {
            name: 'Address',
            value: (
              <>
                <code>{seen.address}</code>
                {seen.addresses.length > 1 &&
                  ` of ${plural(seen.addresses.length, 'address', 'addresses')}`}
              </>
            ),
          },
          seen.status !== null && {
            name: 'Status',
            value: `${seen.status}${seen.httpVersion === null ? '' : ` (HTTP/${seen.httpVersion})`}`,
          },
          seen.bodyBytes !== null && { name: 'Body', value: bytes(seen.bodyBytes) },
          seen.tlsVersion !== null && {
            name: 'TLS',
            value: [seen.tlsVersion, seen.tlsCipher, findKeyExchange(result)]
              .filter(Boolean)
              .join(', '),
          },
          leaf !== undefined && {
            name: 'Certificate',
            value: (
              <>
                until <Moment at={leaf.notAfter} show="day" />, sha256{' '}
                <code title={leaf.sha256}>{shortDigest(leaf.sha256)}</code>
              </>
            ),
          },
          seen.redirects.length > 0 && { name: 'Redirects', value: seen.redirects.join(' → ') },
          seen.dns !== null && {
            name: 'DNS',
            value: `${seen.dns.rcode}: ${seen.dns.answers.join(', ')}`,
          },
          seen.icmp !== null && {
            name: 'Ping',
            value: `${seen.icmp.received} of ${seen.icmp.sent} came back`,
          },
        ]}
      />
      {seen.failedAssertions.map(({ index, expected, actual, where }) => (
        <p key={index} className="failure">
          Assertion {index + 1}, {where}: expected <code>{expected}</code>, found{' '}
          <code>{actual}</code>
        </p>
      ))}
    </>
  );
}
