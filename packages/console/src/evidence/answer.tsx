/** What the evidence says: what was down, from when to when, seen by whom, and why. */
import type { Outage } from '@trustmonitor/evidence';
import { Table } from '../parts/basics.tsx';
import type * as Verifier from './verifier.ts';

interface AnswerProps {
  readonly outage: Outage;
  readonly verifier: typeof Verifier;
}

export function Answer({ outage, verifier }: AnswerProps) {
  const { headline, period, reason, regions, confirmed } = outage;
  return (
    <section className="section proven" aria-label="Outage">
      <h2>{headline}</h2>
      <p>
        {period} · <bdi>{reason}</bdi>
      </p>
      <Table columns={verifier.SIGHTING_COLUMNS} frame={{ tabIndex: 0 }}>
        {regions.map(({ region, group, beginning, end }) => (
          <tr key={region}>
            <th scope="row">
              {region} <span className="muted">{group}</span>
            </th>
            <td data-vote={beginning?.vote}>{verifier.sightingInWords(beginning)}</td>
            <td data-vote={end?.vote}>{verifier.sightingInWords(end)}</td>
          </tr>
        ))}
      </Table>
      <p className="muted">Further checks confirmed {confirmed}.</p>
    </section>
  );
}
