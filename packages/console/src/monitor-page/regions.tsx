/** Availability by region, where regions differ, and the offer to leave out one that is turned away. */
import { route } from '@trustmonitor/client';
import { withoutRegions, type MonitorPeriod, type MonitorResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { reloadAll } from '../api/resource.ts';
import { clockOf, lasted, percent } from '../model/words.ts';
import { ActionButton } from '../parts/act.tsx';
import { useMay } from '../session.tsx';
import { listQualifiers } from '../model/coverage.ts';

type RegionState = NonNullable<MonitorResource['regionStates']>[number];

/** Whether any region's downtime is not the monitor's. */
export const regionsDiffer = ({ availability, regions }: MonitorPeriod): boolean =>
  regions.some(({ uptime, downMs }) => uptime !== null && downMs !== availability.timeMs.down);

interface Props {
  readonly monitor: MonitorResource;
  readonly shown: MonitorPeriod;
}

export function RegionFigures({ monitor, shown }: Props) {
  const { regionStates = [], verdict } = monitor;
  const isSingledOut = regionStates.some(({ state }) => state !== 'down' || verdict !== 'down');
  if (!regionsDiffer(shown) && !isSingledOut) return null;
  const figures = new Map(shown.regions.map((one) => [one.region, one]));
  const states = new Map(regionStates.map((one) => [one.region, one]));
  return (
    <>
      <h2 className="by-region">By region</h2>
      <dl className="figures" aria-label="Availability by region">
        {[...new Set([...figures.keys(), ...states.keys()])].toSorted().map((region) => (
          <RegionFigure
            key={region}
            region={region}
            figure={figures.get(region)}
            now={states.get(region)}
          />
        ))}
      </dl>
      <LeaveOut monitor={monitor} />
    </>
  );
}

const STATES = { down: 'down', refused: 'turned away', unobserved: 'not observed' };

interface FigureProps {
  readonly region: string;
  readonly figure: MonitorPeriod['regions'][number] | undefined;
  readonly now: RegionState | undefined;
}

function RegionFigure({ region, figure, now }: FigureProps) {
  const { uptime = null, downMs = 0 } = figure ?? {};
  return (
    <div>
      <dt>{region}</dt>
      <dd>{uptime === null ? '–' : percent(uptime)}</dd>
      {uptime !== null && (
        <dd className="basis">
          {downMs > 0 ? <span className="lost">{lasted(downMs)} down</span> : 'no downtime'}
          {listQualifiers(figure ?? {}).map((words) => ` · ${words}`)}
        </dd>
      )}
      {now !== undefined && (
        <dd className="basis warn">
          {STATES[now.state]} since {clockOf(new Date(now.since))}
        </dd>
      )}
    </div>
  );
}

function LeaveOut({ monitor }: Pick<Props, 'monitor'>) {
  const mayWrite = useMay('monitors:write', monitor);
  const { id, owner, revision, regionStates = [] } = monitor;
  const refused = regionStates.flatMap(({ region, state }) => (state === 'refused' ? region : []));
  if (refused.length === 0 || !mayWrite) return null;
  const regions = withoutRegions(monitor.regions, refused);
  const leaveOut = () =>
    write(
      'PATCH',
      route('/v1/monitors/{id}', { id }),
      { regions },
      { 'if-match': `"${revision}"` },
    ).then(reloadAll);
  return (
    <p>
      The target has denied {refused.join(', ')} access since the first check, as a geo-block does.{' '}
      {owner === null ? (
        <ActionButton work={leaveOut}>Leave out {refused.join(', ')}</ActionButton>
      ) : (
        <>
          If that is intended, write <code>regions: {JSON.stringify(regions)}</code> in its file.
        </>
      )}
    </p>
  );
}
