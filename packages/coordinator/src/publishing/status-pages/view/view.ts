/**
 * The view model of a status page, which `page-view.ts` builds. It holds only names, verdicts and times, so nothing
 * from a check's definition can leak.
 */
import type { PagePeriod, StatusPage } from '@trustmonitor/protocol';
import type { Outage } from '../../../history/timeline/outages.ts';
import type { StoredOperator } from '../../../platform/store/operator.ts';
import type { Words } from '../languages/index.ts';
import type { ResponseTimes } from '../response-times.ts';
import type { PublicDeclared } from '../tables/declared-table.ts';
import type { PublicIncident } from '../tables/status-pages-table.ts';
import type { Checks } from './checks.ts';
import type { MeasuredDays } from './day-view.ts';
import type { RegionsView } from './regions.ts';
import { pickNamed, type Named } from './rows.ts';
import type { State } from './state.ts';

export type { Named };

export interface ComponentView extends Named, RegionsView {
  readonly state: State;
  /** The state is a declared incident's. Bars and uptime are always measured. */
  readonly isDeclared: boolean;
  readonly isMonitored: boolean;
  /** Over the view's period. */
  readonly measured: MeasuredDays;
  readonly isComposite: boolean;
  readonly responseTimes?: ResponseTimes | undefined;
  readonly createdAtMs: number;
}

export interface IncidentView
  extends
    Outage,
    Omit<PublicIncident, 'monitor' | 'openedAt' | 'resolvedAt' | 'affected'>,
    Pick<RegionsView, 'places'> {
  readonly component: Named;
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
}

export interface DeclaredView extends Omit<PublicDeclared, 'components' | 'incidents' | 'groups'> {
  /** Its own components, and those of its measured incidents. */
  readonly components: readonly Named[];
  /** The page's outages in the incident groups that it names. */
  readonly measured: readonly IncidentView[];
  /** It names no component besides those of its outages, so it ends with them. */
  readonly isMeasured: boolean;
}

export interface GroupView {
  readonly name: string;
  readonly isFolded: boolean;
  readonly components: readonly ComponentView[];
}

export interface MaintenanceView {
  readonly id: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly reason: string;
  readonly announcedAtMs: number;
  /** It follows from a schedule, and is not signed yet. */
  readonly isProjected: boolean;
  readonly extended?: { readonly atMs: number; readonly isCounted: boolean };
  readonly stage: 'scheduled' | 'in_progress' | 'completed';
  readonly components: readonly Named[];
}

export interface Cancellation extends Pick<MaintenanceView, 'id' | 'fromMs' | 'untilMs'> {
  readonly cancelledAtMs: number;
}

export interface PageView {
  readonly page: StatusPage;
  readonly atMs: number;
  /** No newer view can be read. */
  readonly isLastKnown?: boolean;
  readonly words: Words;
  readonly period: PagePeriod;
  /** Absent if no agent checks any of its monitors. */
  readonly checks?: Checks | undefined;
  /** The worst of its components and of its open incidents. */
  readonly state: State;
  /** The state is a declared incident's. */
  readonly isDeclared: boolean;
  readonly groups: readonly GroupView[];
  /** Measured incidents, also planned ones, newest first. */
  readonly incidents: readonly IncidentView[];
  readonly declared: readonly DeclaredView[];
  /** Running and scheduled maintenance, by start time. */
  readonly maintenance: readonly MaintenanceView[];
  /** Completed maintenance, newest first. */
  readonly past: readonly MaintenanceView[];
  /** Maintenance that the page announced, and that does not take place. */
  readonly cancelled: readonly (Cancellation & Pick<MaintenanceView, 'components'>)[];
  readonly operator?: StoredOperator | null;
  /** The subscription URL. Absolute, since an exported page is on another host. */
  readonly subscribeUrl?: string;
}

export const listComponents = ({ groups }: PageView): ComponentView[] =>
  groups.flatMap(({ components }) => components);

/** Omits what the page does not show. */
export const named = (ids: readonly string[], shown: ReadonlyMap<string, Named>): Named[] =>
  ids.flatMap((id) => shown.get(id) ?? []).map(pickNamed);
