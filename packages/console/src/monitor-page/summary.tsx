/** The top of the monitor page: the figures of its period, and their course. */
import {
  DAY_MS,
  findKeyExchange,
  findMark,
  isPostQuantum,
  isProbed,
  type IncidentResource,
  type MonitorPeriod,
  type MonitorResource,
  type RoundDetail,
} from '@trustmonitor/protocol';
import { listQualifiers } from '../model/coverage.ts';
import { useNow } from '../model/now.ts';
import { lasted, latency, percent, plural } from '../model/words.ts';
import { setQuery, useQuery } from '../navigation.tsx';
import { Choice } from '../parts/basics.tsx';
import { Figure } from '../parts/figure.tsx';
import { Moment } from '../parts/time.tsx';
import type { PeriodIncidents } from './incidents.ts';
import { listSplits } from './period-series.ts';
import { RegionFigures, regionsDiffer } from './regions.tsx';
import { Timeline } from './timeline.tsx';

interface SummaryProps {
  readonly monitor: MonitorResource;
  readonly shown: MonitorPeriod;
  readonly incidents: PeriodIncidents | null;
  /** The newest. */
  readonly round: RoundDetail | null;
}

const NONE: readonly IncidentResource[] = [];

export function MonitorSummary({ monitor, shown, incidents, round }: SummaryProps) {
  const isTimed = isProbed(monitor.check);
  const splits = listSplits(shown);
  const asked = useQuery().get('split');
  // Phases would leave the part of the chart empty whose checks have expired.
  const usual = splits.find(([one]) => one === 'regions' || shown.from >= shown.checksKeptFrom);
  const split = (splits.find(([one]) => one === asked) ?? usual)?.[0] ?? null;
  const expiry = round?.results.flatMap(({ result }) => result.response?.certificates[0] ?? [])[0];
  const keyExchange = round?.results.flatMap(({ result }) => findKeyExchange(result) ?? [])[0];
  return (
    <section className="section summary" aria-label="Summary">
      <div className="summary-head">
        <dl className="figures">
          <Uptime shown={shown} />
          {isTimed && (
            <Figure name="Response time" value={latency(shown.latency?.p50Us ?? null)}>
              {shown.latency === null
                ? 'no answers'
                : `median · p95 ${latency(shown.latency.p95Us)}`}
            </Figure>
          )}
          {incidents !== null && <Incidents {...incidents} />}
          {expiry !== undefined && (
            <Certificate expiry={expiry.notAfter} keyExchange={keyExchange} />
          )}
        </dl>
        {splits.length > (usual === undefined ? 0 : 1) && (
          <Choice<string>
            label="Split the chart by"
            value={split ?? ''}
            options={usual === undefined ? [['', 'Total'], ...splits] : splits}
            onValue={(chosen) => setQuery({ split: chosen })}
          />
        )}
      </div>
      <Timeline shown={shown} split={split} incidents={incidents?.all ?? NONE} isTimed={isTimed} />
      {shown.buckets.length > 1 && (
        <p className="muted chart-note">
          Drag to choose a period, or use Shift with the arrow keys, then Enter.{' '}
          {isTimed && shown.basis}
        </p>
      )}
      {shown.buckets.length <= 1 && isTimed && <p className="muted chart-note">{shown.basis}</p>}
      {shown.busyChecks > 0 && (
        <p className="muted chart-note">
          The agent was busy during {plural(shown.busyChecks, 'check')}, so the target may have been
          faster than shown. Warnings and SLOs leave out that delay.
        </p>
      )}
      <RegionFigures monitor={monitor} shown={shown} />
    </section>
  );
}

function Uptime({ shown }: Pick<SummaryProps, 'shown'>) {
  const { availability } = shown;
  const { uptime, measuredMs } = availability;
  if (uptime === null) {
    return (
      <Figure name="Uptime" value="–">
        nothing measured
      </Figure>
    );
  }
  const downMs = Math.round((1 - uptime) * measuredMs);
  const none = regionsDiffer(shown) ? 'down only in some regions' : 'no downtime';
  const qualifiers = listQualifiers(availability).join(' · ');
  return (
    <Figure name="Uptime" value={percent(uptime)}>
      {downMs > 0 ? <span className="lost">{lasted(downMs)} down</span> : none} in{' '}
      {lasted(measuredMs)}
      {qualifiers !== '' && <span className="warn"> · {qualifiers}</span>}
    </Figure>
  );
}

function Incidents({ all, hasMore }: PeriodIncidents) {
  const outages = all.filter((one) => one.planned !== true && findMark(one) === null);
  const others = all.length - outages.length;
  return (
    <Figure name="Incidents" value={`${outages.length}${hasMore ? '+' : ''}`}>
      {outages.some(({ state }) => state === 'open') ? (
        <span className="lost">one is open</span>
      ) : (
        others > 0 && `and ${others} planned or corrected`
      )}
    </Figure>
  );
}

interface CertificateProps {
  readonly expiry: string;
  readonly keyExchange: string | undefined;
}

function Certificate({ expiry, keyExchange }: CertificateProps) {
  const days = Math.floor((Date.parse(expiry) - useNow(60_000)) / DAY_MS);
  return (
    <Figure name="Certificate" value={days < 0 ? 'expired' : plural(days, 'day')}>
      until <Moment at={expiry} show="day" />
      {keyExchange !== undefined && (
        <>
          <br />
          <span title={keyExchange}>
            {isPostQuantum(keyExchange) ? 'post-quantum' : 'classic'} key exchange
          </span>
        </>
      )}
    </Figure>
  );
}
