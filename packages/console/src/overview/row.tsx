/** One row of the overview's list. */
import {
  SHOWN_STATES,
  shownState,
  type IncidentResource,
  type MonitorUptime,
  type SilenceResource,
} from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { silenceOf } from '../api/overview.ts';
import { useLatencyUs, useRowHistory } from './row-history.ts';
import type { Grid } from '../model/bars.ts';
import { describeCoverage } from '../model/coverage.ts';
import type { GroupItem } from './list-items.ts';
import { shortReason } from '../model/reason.ts';
import { clockOf, latency, percent } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { AlertTags } from '../parts/alert-tags.tsx';
import { Icon, Logo } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { SilenceButton } from '../parts/silence-button.tsx';
import { HistoryStrip, LatencySpark } from './strip.tsx';
import { Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMembers } from '../api/members.ts';

/** A row's index in the table, and its offset in pixels. */
interface RowPosition {
  readonly index: number;
  readonly top: number;
}

const styleOf = ({ top }: RowPosition) => ({ transform: `translateY(${top}px)` });

interface GroupProps {
  readonly item: GroupItem;
  readonly at: RowPosition;
  readonly onFold: () => void;
  /** The checkbox that selects its monitors. */
  readonly children: ReactNode;
}

export function GroupRow({ item, at, onFold, children }: GroupProps) {
  const { name, group, isFolded, counts } = item;
  return (
    <div role="row" aria-rowindex={at.index} className="group-row" style={styleOf(at)}>
      <div role="cell">
        {children}
        <button type="button" aria-expanded={!isFolded} onClick={onFold}>
          <Icon name="chevron" /> {name}
        </button>
        {SHOWN_STATES.filter((state) => counts.has(state)).map((state) => (
          <span key={state} className={`count tone-${state}`}>
            <Mark tone={state} size={11} /> {counts.get(state)}
          </span>
        ))}
        {group !== null && (
          <Link to={paths.monitorGroup(name)} aria-label={`Open group ${name}`}>
            Open group
          </Link>
        )}
      </div>
    </div>
  );
}

/** Stands for a monitor until its page of the list has loaded. */
export function LoadingRow({ at }: { readonly at: RowPosition }) {
  return (
    <div role="row" aria-rowindex={at.index} aria-busy className="monitor-row" style={styleOf(at)}>
      <div role="cell" className="who muted">
        Loading…
      </div>
    </div>
  );
}

interface RowProps {
  readonly monitor: MonitorUptime;
  readonly at: RowPosition;
  readonly grid: Grid;
  readonly incident: IncidentResource | null;
  readonly silences: readonly SilenceResource[];
  readonly isPicked: boolean;
  /** Null if the user may not change monitors. */
  readonly onPick: ((isRange: boolean) => void) | null;
  readonly onChange: () => void;
}

export function MonitorRow(props: RowProps) {
  const { monitor, at, grid, incident, silences, isPicked, onPick, onChange } = props;
  const { monitor: id, name, type, uptime, unmeasuredMs } = monitor;
  const state = shownState(monitor);
  const latencyUs = useLatencyUs(monitor);
  const silence = silenceOf(monitor, silences);
  const coverage = uptime === null ? [] : describeCoverage(monitor, grid.toMs - grid.fromMs);
  const { isLoading, cells, latencies } = useRowHistory(id, grid);
  return (
    <div
      role="row"
      aria-rowindex={at.index}
      aria-selected={onPick === null ? undefined : isPicked}
      className={`monitor-row tone-${state}`}
      data-monitor={id}
      style={styleOf(at)}
    >
      <div role="cell" className="who">
        {onPick !== null && (
          <input
            type="checkbox"
            aria-label={`Select ${name}`}
            checked={isPicked}
            onChange={(event) => onPick((event.nativeEvent as MouseEvent).shiftKey)}
          />
        )}
        <Mark tone={state} size={16} />
        {type !== undefined && <Logo type={type} />}
        <Link to={paths.monitor(id)} className="name">
          <bdi>{name}</bdi>
        </Link>
        <AlertTags isFlapping={monitor.flapping !== null} silence={silence} />
        <span className="reason-room">
          <Reason monitor={monitor} incident={incident} />
        </span>
      </div>
      <div role="cell" className="history" aria-busy={isLoading}>
        <HistoryStrip label={`${name}, history`} cells={cells} />
      </div>
      <div role="cell" className="uptime">
        {percent(uptime)}
        {coverage.length > 0 && (
          <small
            className={unmeasuredMs === undefined ? 'muted' : 'low'}
            title={coverage.join(', ')}
          >
            {coverage.length === 1 ? coverage[0] : 'incomplete, corrected'}
          </small>
        )}
      </div>
      <div role="cell" className="latency">
        <LatencySpark label={`${name}, response times`} values={latencies} />
        <span>{latency(latencyUs)}</span>
      </div>
      <div role="cell" className="tools">
        <SilenceButton
          subject={{ monitors: [id], words: name }}
          silence={silence}
          incident={incident?.acknowledged === null ? incident.id : null}
          onChange={onChange}
        />
      </div>
    </div>
  );
}

type ReasonProps = Pick<RowProps, 'monitor' | 'incident'>;

/** Renders nothing for a healthy monitor. */
function Reason({ monitor, incident }: ReasonProps) {
  const until = monitor.inMaintenance?.until;
  if (incident !== null && monitor.planned !== true) {
    return (
      <Link to={paths.incident(incident.id)} className="reason">
        {shortReason(incident.reason)} for <Since at={incident.beganAt} />
      </Link>
    );
  }
  if (until !== undefined) {
    return <span className="reason calm">Maintenance until {clockOf(new Date(until))}</span>;
  }
  if (monitor.state === 'unknown' && monitor.unknownReason !== undefined) {
    return (
      <bdi className="reason" title={monitor.unknownReason}>
        {monitor.unknownReason}
      </bdi>
    );
  }
  if (monitor.type === 'composite' && monitor.state === 'degraded')
    return <MemberSummary id={monitor.monitor} />;
  const from = monitor.regionsDown?.join(', ');
  const words = from ? `Down from ${from}` : WORDS[monitor.state];
  return words === undefined ? null : <span className="reason">{words}</span>;
}

function MemberSummary({ id }: { readonly id: string }) {
  return <span className="reason">{useMembers(id).data?.summary}</span>;
}

const WORDS: Partial<Record<MonitorUptime['state'], string>> = {
  down: 'Down, being confirmed',
  partial: 'Partly down',
  degraded: 'Slow or failing now and then',
  unknown: 'Too few results to decide',
  pending: 'Waiting for first check',
  paused: 'Paused',
};
