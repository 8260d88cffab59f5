/** The first failed response, and how it differs from the last successful one. */
import type { IncidentDetail, IncidentFinding } from '@trustmonitor/protocol';
import { shortReason } from '../model/reason.ts';
import type { WhatChanged } from './what-changed.ts';
import { Section, Table } from '../parts/basics.tsx';
import { Steps } from '../parts/steps.tsx';

interface CauseProps {
  readonly incident: IncidentDetail;
  /** Null if no failure is retained. */
  readonly changed: WhatChanged | null;
}

export function IncidentCause({ incident, changed }: CauseProps) {
  const response = changed?.failed.result.response ?? null;
  const failure = changed?.failed.result.failure ?? null;
  return (
    <Section title="Cause" aside={changed === null ? undefined : `as ${changed.region} saw it`}>
      <p className="cause">{shortReason(incident.reason)}</p>
      {(incident.cause ?? null) !== null && <p>{incident.cause}</p>}
      {(incident.users ?? null) !== null && <p>{incident.users}</p>}
      {failure !== null && <p className="muted">{failure.detail}</p>}
      {changed !== null && <Steps result={changed.failed.result} />}
      <Findings findings={incident.findings ?? []} />
      {response?.bodyExcerpt !== undefined && (
        <figure className="excerpt">
          <figcaption>Start of the response</figcaption>
          <pre tabIndex={0}>{response.bodyExcerpt}</pre>
        </figure>
      )}
      {changed !== null && changed.changes.length > 0 && (
        <Table className="changes" columns={['What changed', 'Before', 'First failure']}>
          {changed.changes.map(({ name, before, after }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{before}</td>
              <td>{after}</td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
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
  detail.replace(
    /^(\/\S*) says (.*)$/s,
    (_, path: string, text: string) => `${path === '/' ? 'the server' : path} says “${text}”`,
  );
