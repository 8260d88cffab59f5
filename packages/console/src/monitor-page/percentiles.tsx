/** The response times of a period, by region. */
import type { MonitorPeriod } from '@trustmonitor/protocol';
import { latency } from '../model/words.ts';
import { Section, Table, numeric, scrollable } from '../parts/basics.tsx';

const QUANTILES = ['p50Us', 'p95Us', 'p99Us'] as const;

export function Percentiles({ regions }: Pick<MonitorPeriod, 'regions'>) {
  const rows = regions.filter((one) => one.latency !== null || one.timeouts > 0);
  if (rows.length === 0) return null;
  return (
    <Section title="Response time">
      <Table
        frame={scrollable('Percentiles by region')}
        columns={['Region', ...numeric('p50', 'p95', 'p99', 'answers', 'timeouts')]}
      >
        {rows.map(({ region, latency: figures, timeouts }) => (
          <tr key={region}>
            <th scope="row">{region}</th>
            {QUANTILES.map((key) => (
              <td key={key} className="figure">
                {latency(figures?.[key] ?? null)}
              </td>
            ))}
            <td className="figure">{figures?.count ?? 0}</td>
            <td className="figure">{timeouts}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
