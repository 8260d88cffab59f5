/** What the reports of a period say, or will say once they are signed. */
import type { ReportList, ReportSummary } from '@trustmonitor/protocol';
import { capitalised, duration } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Facts, numeric, Section, Table, type Fact } from '../parts/basics.tsx';
import { Folded } from '../parts/fold.tsx';
import { paths } from '../routes.ts';
import { momentInWords, periodInWords, type Period } from './months.ts';

/** Exact, as in the report: it is never rounded up. */
const percentOf = (ppm: number): string => `${ppm / 10_000}%`;

/** A line may end between two durations, but not within one. */
const unbroken = (text: string): string => text.replaceAll(' ', '\u00a0');

function figuresOf(report: ReportSummary, { from, to }: Period): (readonly [string, string])[] {
  const { availabilityPpm, coveragePpm, downMs, incidents, creditPpm } = report;
  const periodMs = Date.parse(to) - Date.parse(from);
  const measuredMs = report.measuredMs ?? (periodMs * coveragePpm) / 1e6;
  return [
    ['Uptime', availabilityPpm === null ? 'No data' : percentOf(availabilityPpm)],
    ['Time measured', [duration(measuredMs), `of ${duration(periodMs)}`].map(unbroken).join(' ')],
    ['Downtime', downMs === 0 ? 'None' : duration(downMs)],
    ['Incidents', String(incidents)],
    ['Credit', creditPpm === null ? '–' : creditPpm === 0 ? 'None' : percentOf(creditPpm)],
  ];
}

const factOf = ({ name, text }: ReportSummary['facts'][number]): Fact => ({
  name,
  value: capitalised(text),
});

const PREVIEW =
  'Preview. A report is signed when it is first downloaded, emailed or shared, and then never changes.';

interface Props {
  readonly list: ReportList;
  readonly zone: string;
}

export function MonitorPreview({ list, zone }: Props) {
  const [report] = list.data;
  if (report === undefined) return null;
  const { name, signedAt, facts, history, creditPpm, vendor } = report;
  const figures = figuresOf(report, list).filter(
    ([label]) => label !== 'Credit' || creditPpm !== null,
  );
  return (
    <Section
      title={`${name}, ${periodInWords(list, zone)}`}
      aside={signedAt === null ? PREVIEW : `Signed ${momentInWords(signedAt)}`}
    >
      <dl className="report-figures">
        {figures.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <div className="report-facts">
        <Facts facts={facts.filter((fact) => fact.name !== 'Uptime').map(factOf)} />
      </div>
      {vendor !== undefined && (
        <div className="report-facts">
          <h3>What the vendor reported</h3>
          <Facts
            facts={vendor.map(({ name: label, text }) => ({
              name: label,
              value: text.split('\n').map((line) => <div key={line}>{line}</div>),
            }))}
          />
        </div>
      )}
      {history.length > 0 && (
        <Folded title="History, as the report lists it">
          <ol className="rows report-history">
            {history.map(({ at, text }, i) => (
              <li key={i}>
                <time className="muted" dateTime={at}>
                  {momentInWords(at)}
                </time>
                <bdi className="grow">{capitalised(text)}</bdi>
              </li>
            ))}
          </ol>
        </Folded>
      )}
    </Section>
  );
}

export function GroupPreview({
  group,
  month,
  list,
  zone,
}: Props & { readonly group: string; readonly month: string }) {
  const isSigned = list.data.every(({ signedAt }) => signedAt !== null);
  return (
    <Section title={`${group}, ${periodInWords(list, zone)}`} aside={isSigned ? 'Signed' : PREVIEW}>
      <Table
        columns={[
          'Monitor',
          ...numeric('Uptime', 'Time measured', 'Downtime', 'Incidents', 'Credit'),
        ]}
      >
        {list.data.map((report) => (
          <tr key={report.monitor}>
            <th scope="row">
              <Link
                to={`${paths.reports}?${new URLSearchParams({ monitor: report.monitor, month, timezone: zone })}`}
              >
                <bdi>{report.name}</bdi>
              </Link>
            </th>
            {figuresOf(report, list).map(([label, value]) => (
              <td key={label} className="figure">
                {value}
              </td>
            ))}
          </tr>
        ))}
      </Table>
      <p className="muted">
        Incidents include those in maintenance. Open a monitor to see its changes, or to set its SLA
        and monthly email.
      </p>
    </Section>
  );
}
