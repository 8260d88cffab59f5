/** A monitor's values as they were last read, and their changes beside its deployments. */
import { route } from '@trustmonitor/client';
import {
  SERVICE_LABEL,
  isValuesResult,
  listValueProblems,
  listValues,
  type MonitorResource,
  type Result,
  type RoundDetail,
  type RuledValue,
} from '@trustmonitor/protocol';
import { useFirstPage, useLastSeen } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { Empty, Section, Table, scrollable } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { showValue } from './measurement-series.ts';

const MAX_ROWS = 20;
const MAX_SHOWN_CHARS = 200;

interface Props {
  readonly monitor: MonitorResource;
  readonly round: RoundDetail | null;
  readonly hasRegions: boolean;
}

export function MonitorValues({ monitor, round, hasRegions }: Props) {
  const values = listValues(monitor);
  const mayRead = useMay('incidents:read');
  if (values.length === 0) return null;
  return (
    <>
      <Section title="Values">
        <Table frame={scrollable('Values')} columns={['Name', 'Read from', 'Latest check']}>
          {values.map((value) => (
            <Row key={value.name} value={value} round={round} hasRegions={hasRegions} />
          ))}
        </Table>
      </Section>
      {mayRead && values.some(({ changes }) => changes === 'warn') && <Changes monitor={monitor} />}
    </>
  );
}

function Row({
  value,
  round,
  hasRegions,
}: Omit<Props, 'monitor'> & { readonly value: RuledValue }) {
  const reports = round?.results.map(({ result }) => result).filter(isValuesResult) ?? [];
  const { readings, limits } = showValue(reports, value);
  return (
    <tr>
      <th scope="row">{value.name}</th>
      <td>
        <code>{value.from}</code>
        {limits.map((words) => (
          <div key={words} className="muted">
            must stay {words}
          </div>
        ))}
      </td>
      <td className="value-text">
        {round && (
          <Latest value={value} reports={reports} texts={readings} hasRegions={hasRegions} />
        )}
      </td>
    </tr>
  );
}

interface LatestProps extends Pick<Props, 'hasRegions'> {
  readonly value: RuledValue;
  readonly reports: readonly Result[];
  /** What each of the reports has. */
  readonly texts: readonly (string | null)[];
}

function Latest({ value, reports, texts, hasRegions }: LatestProps) {
  if (reports.length === 0) return <span className="muted">not read</span>;
  const regionsByText = Map.groupBy(
    reports.map(({ region }) => region),
    (_, i) => texts[i] ?? null,
  );
  const [problem] = reports.flatMap((result) => listValueProblems(result, value));
  const readings = [...regionsByText].map(([text, regions]) => (
    <div key={regions.join()}>
      <bdi>{text === null ? 'missing' : shorten(text)}</bdi>
      {hasRegions && <span className="muted"> from {regions.toSorted().join(', ')}</span>}
    </div>
  ));
  return (
    <>
      {readings}
      {problem !== undefined && (
        <div className="muted">
          <bdi>{problem}</bdi>
        </div>
      )}
    </>
  );
}

const shorten = (text: string): string =>
  text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS)}…` : text;

function Changes({ monitor: { id, labels } }: Pick<Props, 'monitor'>) {
  const service = labels[SERVICE_LABEL];
  const limit = MAX_ROWS;
  const changes = useLastSeen(
    useFirstPage(route('/v1/warnings', { monitor: id, kind: 'change', limit }), { everyMs: 5_000 }),
  );
  const ofService =
    useMay('deployments:read') && service !== undefined
      ? route('/v1/deployments', { service, limit })
      : null;
  const deployments = useLastSeen(useFirstPage(ofService, { everyMs: 30_000 }));
  if (changes === null) return null;
  const rows = [
    ...changes.map(({ id: key, openedAt, summary, reason }) => ({
      key,
      at: openedAt,
      what: <Link to={paths.warning(key)}>{summary}</Link>,
      detail: reason,
    })),
    ...(deployments ?? []).map(({ id: key, deployedAt, version, outcome }) => ({
      key,
      at: deployedAt,
      what: outcome === 'rolled_back' ? 'Deployed, and rolled back' : 'Deployed',
      detail: version,
    })),
  ].toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at));
  const title = ofService === null ? 'Value changes' : 'Value changes and deployments';
  return (
    <Section title={title}>
      {rows.length === 0 ? (
        <Empty>No changes yet.</Empty>
      ) : (
        <Table frame={scrollable(title)} columns={['Time', 'Event', 'Details']}>
          {rows.slice(0, MAX_ROWS).map(({ key, at, what, detail }) => (
            <tr key={key}>
              <td>
                <Moment at={at} />
              </td>
              <td>{what}</td>
              <td className="value-text">
                <bdi>{detail}</bdi>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}
