/** Why it failed, said once. The response itself, and how it differs from the last good one, are folded. */
import type { IncidentDetail, IncidentFinding } from '@trustmonitor/protocol';
import { shortReason } from '../model/reason.ts';
import type { WhatChanged } from './what-changed.ts';
import { Table } from '../parts/basics.tsx';
import { Steps } from '../parts/steps.tsx';
import { tellCause } from './tell-cause.ts';
import { withLocalTimes } from '../model/words.ts';

interface CauseProps {
  readonly incident: IncidentDetail;
  /** Null if no failure is retained. */
  readonly changed: WhatChanged | null;
}

export function IncidentCause({ incident, changed }: CauseProps) {
  const { sentence, findings } = tellCause(incident);
  const headline = shortReason(incident.reason);
  const detail = withLocalTimes(changed?.failed.result.failure?.detail ?? '');
  // For a status, the detail only says the number again.
  const isNews =
    !/\bHTTP \d{3}\b/.test(headline) && detail.toLowerCase() !== headline.toLowerCase();
  return (
    <section className="section incident-cause" aria-label="Cause">
      <h2 className="cause">{headline}</h2>
      {isNews && detail !== '' && <p className="muted">{detail}</p>}
      {sentence !== null && <p>{sentence}</p>}
      {(incident.users ?? null) !== null && <p>{incident.users}</p>}
      {changed !== null && <Steps result={changed.failed.result} />}
      <Findings findings={findings} />
      {changed !== null && <FirstFailure {...changed} />}
    </section>
  );
}

function FirstFailure({ region, failed, changes }: WhatChanged) {
  const excerpt = failed.result.response?.bodyExcerpt;
  if (excerpt === undefined && changes.length === 0) return null;
  return (
    <details>
      <summary>The first failure, as {region} saw it</summary>
      {excerpt !== undefined && (
        <figure className="excerpt">
          <figcaption>Start of the response</figcaption>
          <pre tabIndex={0}>{excerpt}</pre>
        </figure>
      )}
      {changes.length > 0 && (
        <Table className="changes" columns={['What changed', 'Before', 'First failure']}>
          {changes.map(({ name, before, after }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{before}</td>
              <td>{after}</td>
            </tr>
          ))}
        </Table>
      )}
    </details>
  );
}

/** Diagnostics from regions, and concurrent events. */
function Findings({ findings }: { readonly findings: readonly IncidentFinding[] }) {
  if (findings.length === 0) return null;
  return (
    <ul className="warnings" aria-label="Findings">
      {[...new Set(findings.map(({ detail }) => detail))].map((detail) => {
        const regions = findings
          .filter((one) => one.detail === detail)
          .flatMap(({ region }) => region ?? []);
        return (
          <li key={detail}>
            {regions.length > 0 && <b>From {regions.toSorted().join(', ')}:</b>}{' '}
            {describeFinding(detail)}
          </li>
        );
      })}
    </ul>
  );
}

/** Agents start a quote with the bare path, which may be just `/`. */
const describeFinding = (detail: string): string =>
  (/^\/\S* says /.test(detail) ? detail : withLocalTimes(detail)).replace(
    /^(\/\S*) says (.*)$/s,
    (_, path: string, text: string) => `${path === '/' ? 'the server' : path} says “${text}”`,
  );
