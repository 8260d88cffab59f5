/**
 * An incident at a glance: response times, the outage, votes of each region and user actions, on one
 * axis.
 */
import { route } from '@trustmonitor/client';
import { DAY_MS, outageLength, type IncidentDetail } from '@trustmonitor/protocol';
import { useMemo, useRef } from 'react';
import { historyPath } from '../api/history.ts';
import { useRecentRounds } from '../api/recent-rounds.ts';
import { useFirstPage, useLastSeen, useResource } from '../api/resource.ts';
import { lanesCsv } from '../model/csv.ts';
import {
  clustersOf,
  flagsOf,
  lanesOf,
  spanOf,
  ticksOf,
  type Cluster,
  type Flag,
  type FlagKind,
  type Lane,
  type Span,
} from '../model/incident-picture.ts';
import type { TimelineEvent } from '../model/timeline.ts';
import { SHORT_DATE, SHORT_TIME, duration, latency, plural } from '../model/words.ts';
import { Loading, Section } from '../parts/basics.tsx';
import { Downloadable } from '../parts/downloadable.tsx';
import { useWidth } from '../parts/width.ts';
import { useMay } from '../session.tsx';
import { useNow } from '../model/now.ts';

interface PictureProps {
  readonly incident: IncidentDetail;
  readonly events: readonly TimelineEvent[];
}

const READ_EVERY_MS = 30_000;

export function IncidentPicture({ incident, events }: PictureProps) {
  const { monitor, openedAt, resolvedAt } = incident;
  // The clock moves in steps, and may still be before an incident that has just opened.
  const nowMs = Math.max(useNow(READ_EVERY_MS), Date.parse(resolvedAt ?? openedAt) + 1_000);
  const endMs = resolvedAt === null ? null : Date.parse(resolvedAt);
  const span = useMemo(() => spanOf(Date.parse(openedAt), endMs, nowMs), [openedAt, endMs, nowMs]);
  const from = new Date(span.fromMs).toISOString();
  const to = new Date(span.toMs).toISOString();
  const history = useLastSeen(useResource(historyPath(monitor, span)));
  const deployed = useMay('deployments:read')
    ? route('/v1/deployments', { limit: 50, from, to, service: incident.service })
    : null;
  const deployments = useLastSeen(useFirstPage(deployed));
  const rounds = useRecentRounds(history?.step === '1m' ? history : null, span.toMs);
  const lanes = useMemo(
    () => (history === null ? null : lanesOf(history, rounds ?? [])),
    [history, rounds],
  );
  const flags = useMemo(() => flagsOf(events, deployments ?? []), [events, deployments]);
  const frame = useRef<HTMLDivElement>(null);
  const width = useWidth(frame);
  return (
    <Section title="Response times and results" aside={<Key />}>
      <div className="picture" ref={frame}>
        {lanes === null ? (
          <Loading />
        ) : (
          width > 0 && (
            <Downloadable
              title={`${monitor} incident ${openedAt.slice(0, 10)}`}
              csv={() => lanesCsv(lanes)}
            >
              <Drawing lanes={lanes} span={span} width={width} incident={incident} flags={flags} />
            </Downloadable>
          )
        )}
      </div>
    </Section>
  );
}

const LEFT = 92;
const RIGHT = 14;
const PLOT = 132;
const LANE = 12;
const LANE_STEP = 20;
const FLAGS = 34;
const AXIS = 20;
const TICK_SPACING = 110;

interface DrawingProps {
  readonly lanes: readonly Lane[];
  readonly span: Span;
  readonly width: number;
  readonly incident: IncidentDetail;
  readonly flags: readonly Flag[];
}

const scaleOf =
  ({ fromMs, toMs }: Span, width: number) =>
  (atMs: number): number => {
    const share = (Math.min(Math.max(atMs, fromMs), toMs) - fromMs) / (toMs - fromMs);
    return LEFT + share * (width - LEFT - RIGHT);
  };

function Drawing({ lanes, span, width, incident, flags }: DrawingProps) {
  const { fromMs, toMs } = span;
  const xOf = scaleOf(span, width);
  const hasLines = lanes.some(({ line }) => line.some(({ us }) => us !== null));
  const lanesTop = FLAGS + (hasLines ? PLOT : LANE) + 14;
  const bottom = lanesTop + lanes.length * LANE_STEP;
  const [openedMs, end] = [Date.parse(incident.beganAt), incident.endedAt];
  const endMs = end === null ? toMs : Date.parse(end);
  const ticks = ticksOf(span, Math.max(2, Math.floor((width - LEFT) / TICK_SPACING)));
  const format = toMs - fromMs > 2 * DAY_MS ? SHORT_DATE : SHORT_TIME;
  const long = duration(Math.max(0, outageLength(incident, toMs)));
  return (
    <svg
      width={width}
      height={bottom + AXIS}
      role="img"
      aria-label={`Down for ${long}; ${plural(lanes.length, 'region')}. The timeline below has the details.`}
    >
      {ticks.map((at) => (
        <g key={at} className="tick">
          <path d={`M${xOf(at)} ${FLAGS}V${bottom}`} />
          <text x={xOf(at)} y={bottom + 15}>
            {format.format(at)}
          </text>
        </g>
      ))}
      <rect
        className={`band kind-${incident.planned === true ? 'planned' : incident.kind}`}
        x={xOf(openedMs)}
        y={FLAGS}
        width={Math.max(2, xOf(endMs) - xOf(openedMs))}
        height={bottom - FLAGS}
      />
      <text className="band-words" x={xOf(openedMs) + 8} y={FLAGS + 16}>
        {xOf(endMs) - xOf(openedMs) > 90 ? long : ''}
      </text>
      <Lines lanes={lanes} xOf={xOf} />
      <Timeouts lanes={lanes} xOf={xOf} />
      {lanes.map(({ region, cells }, i) => (
        <g key={region} className="votes">
          <text x={0} y={lanesTop + i * LANE_STEP + 10}>
            {region}
          </text>
          <rect
            className={`swatch line-${i % LINES}`}
            x={LEFT - 12}
            y={lanesTop + i * LANE_STEP + 4}
            width={5}
            height={5}
            rx={2.5}
          />
          {cells.map((cell) => (
            <rect
              key={cell.fromMs}
              className={`tone-${cell.state}`}
              x={xOf(cell.fromMs) + 0.5}
              y={lanesTop + i * LANE_STEP}
              width={Math.max(1, xOf(cell.toMs) - xOf(cell.fromMs) - 1)}
              height={LANE}
              rx={1.5}
            />
          ))}
        </g>
      ))}
      {clustersOf(flags, xOf, 18).map((cluster) => (
        <FlagMark key={cluster.x} {...cluster} bottom={bottom} />
      ))}
    </svg>
  );
}

/** Line colours; lines also differ by their dashes. */
const LINES = 6;

interface LinesProps {
  readonly lanes: readonly Lane[];
  readonly xOf: (atMs: number) => number;
}

function Lines({ lanes, xOf }: LinesProps) {
  const known = lanes.flatMap(({ line }) => line.flatMap(({ us }) => us ?? []));
  if (known.length === 0) return null;
  const top = Math.max(...known) * 1.1;
  const yOf = (us: number): number => FLAGS + PLOT - (us / top) * (PLOT - 12);
  return (
    <g className="lines">
      {[top / 2.2, top / 1.1].map((us) => (
        <text key={us} className="scale" x={LEFT - 12} y={yOf(us) + 4}>
          {latency(Math.round(us))}
        </text>
      ))}
      {lanes.map(({ region, line }, i) => (
        <path key={region} className={`line-${i % LINES}`} d={pathOf(line, xOf, yOf)} />
      ))}
    </g>
  );
}

/** Timeouts have no latency, so they are marked above the lines. */
function Timeouts({ lanes, xOf }: LinesProps) {
  const points = lanes.flatMap(({ line }) => line.filter(({ timedOut }) => timedOut === true));
  return [...new Set(points.map(({ atMs }) => atMs))].map((atMs) => (
    <circle key={atMs} cx={xOf(atMs)} cy={FLAGS + 6} r={3} fill="var(--down)">
      <title>Timeouts</title>
    </circle>
  ));
}

function pathOf(
  line: Lane['line'],
  xOf: (atMs: number) => number,
  yOf: (us: number) => number,
): string {
  return line
    .map(({ atMs, us }, i) => {
      if (us === null) return '';
      const point = `${xOf(atMs).toFixed(1)} ${yOf(us).toFixed(1)}`;
      // With a long interval, every point stands alone. The dash makes it visible.
      return typeof line[i - 1]?.us === 'number' ? `L${point}` : `M${point}h1`;
    })
    .join('');
}

/** In the order of the key. */
const FLAG_KINDS: Readonly<Record<FlagKind, { letter: string; label: string }>> = {
  confirmed: { letter: '!', label: 'confirmed' },
  notified: { letter: '✉', label: 'notified' },
  note: { letter: '✎', label: 'note' },
  deployed: { letter: '⇡', label: 'deployment' },
  resolved: { letter: '✓', label: 'resolved' },
};

function FlagMark({ x, flags, bottom }: Cluster & { readonly bottom: number }) {
  const [first] = flags;
  if (first === undefined) return null;
  const words = flags.map((flag) => `${SHORT_TIME.format(flag.atMs)} ${flag.words}`).join('\n');
  return (
    <g className={`flag flag-${first.kind}`}>
      <title>{words}</title>
      <path d={`M${x} 24V${bottom}`} />
      <circle cx={x} cy={14} r={10} />
      <text x={x} y={18}>
        {flags.length > 1 ? flags.length : FLAG_KINDS[first.kind].letter}
      </text>
    </g>
  );
}

function Key() {
  return (
    <ul className="picture-key" aria-label="Key">
      {Object.values(FLAG_KINDS).map(({ letter, label }) => (
        <li key={label}>
          <i aria-hidden="true">{letter}</i> {label}
        </li>
      ))}
    </ul>
  );
}
