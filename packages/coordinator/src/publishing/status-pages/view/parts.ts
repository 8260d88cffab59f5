/** What a status page's view is built from. */
import type { PlannedWindow } from '@trustmonitor/alerting';
import type { Outage } from '../../../history/timeline/outages.ts';
import type { ResponseTimes } from '../response-times.ts';
import type { PublicDeclared } from '../tables/declared-table.ts';
import type { PublishedMonitor } from '../tables/published-table.ts';
import type { PublicIncident, PublicMonitor, PublicNote } from '../tables/status-pages-table.ts';
import type { Checks } from './checks.ts';
import type { MeasuredDays } from './day-view.ts';
import type { Cancellation } from './view.ts';

/** The public part of a maintenance occurrence. */
export interface PublicWindow extends PlannedWindow {
  readonly announcedAtMs: number;
  readonly isProjected?: true;
  /** When it was last extended, and the monitors that have downtime in the added time. */
  readonly extended?: { readonly atMs: number; readonly countedFor: readonly string[] };
  /** Ids of the monitors that it was announced for. */
  readonly monitors: readonly string[];
}

export interface PageParts {
  readonly monitors: readonly PublicMonitor[];
  /** By default, those of the monitors that the page selects. */
  readonly pasts?: ReadonlyMap<string, PublishedMonitor>;
  readonly checks?: Checks | undefined;
  /** By monitor, over the page's own period. Absent where no figures are shown. */
  readonly days?: ReadonlyMap<string, MeasuredDays>;
  /** By monitor: when it came from another client. */
  readonly starts?: ReadonlyMap<string, number>;
  readonly incidents: readonly (PublicIncident & Outage)[];
  /** By incident group: the updates of its members, also of those that the page does not show. Oldest first. */
  readonly updates?: ReadonlyMap<string, readonly PublicNote[]>;
  readonly declared?: readonly PublicDeclared[];
  readonly responseTimes?: ReadonlyMap<string, ResponseTimes>;
  /** Running and scheduled occurrences. */
  readonly windows: readonly PublicWindow[];
  /** Completed occurrences, newest first. */
  readonly past: readonly PublicWindow[];
  readonly cancelled?: readonly (Cancellation & Pick<PublicWindow, 'monitors'>)[];
}
