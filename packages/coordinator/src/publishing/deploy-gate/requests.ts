/** Which of users' requests the gate judges: those of the stage if it has a source, and otherwise all of the service. */
import {
  CANARY_STAGE,
  DEFAULT_STAGE,
  completeRequestFacts,
  countMissingRequests,
  isConclusive,
  measureSlowness,
  seemsSlower,
  tallyForStage,
  trafficFacts,
  type RequestFacts,
  type RequestLimits,
  type SpeedComparison,
  type SummedRequests,
} from '@trustmonitor/alerting';
import {
  TRAFFIC_STEP_MS,
  formatDuration,
  type GateInput,
  type GatePreview,
  type GateTraffic,
} from '@trustmonitor/protocol';
import { reportedUntilMs, sumTraffic } from '../../alerting/traffic/figures.ts';
import { SOURCE_REMEMBERED_MS, selectSources } from '../../alerting/traffic/sources-table.ts';
import {
  hasTraffic,
  selectServiceStages,
  selectTraffic,
  type TrafficRow,
} from '../../alerting/traffic/traffic-table.ts';
import { listUnread } from '../../alerting/traffic/unread.ts';
import type { Queryable } from '../../platform/store/database.ts';

const DEFAULT_WINDOW_MS = 30_000;
/** A stage has stalled if it has ended no request for at least this time, in which so many were to be expected. */
const STALL_MS = 30_000;
const STALL_REQUESTS = 10;

export interface RequestsQuestion extends RequestLimits {
  readonly service: string;
  readonly stage: string;
  /** Null if the caller does not require traffic, which then counts only if there is any. */
  readonly windowMs: number | null;
  /** If the window is a watch, which begins with a warm-up. It is due after its minimum time. */
  readonly watch?: { readonly isDue: boolean };
}

export interface WeighedRequests {
  /** As it is signed. */
  readonly traffic: GateTraffic;
  readonly requests: RequestFacts;
  /** Only for a stage's own requests. */
  readonly progress?: Required<Pick<GatePreview, 'isConclusive' | 'missingRequests'>>;
}

export interface CollectedRequests extends WeighedRequests {
  /** The stage beside the others, if it has a source or must have one. Policies of earlier releases expect no more. */
  readonly compared: GateTraffic | null;
}

/** Over the latest complete steps. Null if no agent reads the service's requests and they are not required. */
export async function collectRequests(
  db: Queryable,
  question: RequestsQuestion,
  nowMs: number,
): Promise<CollectedRequests | null> {
  const { service, stage, windowMs: asked } = question;
  const since = new Date(nowMs - SOURCE_REMEMBERED_MS);
  const sources = await selectSources(db, service, nowMs);
  const isCompared =
    asked !== null ||
    sources.some((source) => source.stage === stage) ||
    (await hasTraffic(db, { service, stage, since }));
  const stepMs = TRAFFIC_STEP_MS;
  const windowMs = Math.ceil((asked ?? DEFAULT_WINDOW_MS) / stepMs) * stepMs;
  const toMs = reportedUntilMs(nowMs);
  const rows = await selectTraffic(db, { service, fromMs: toMs - windowMs, toMs, stepMs });
  const isRead = rows.length > 0 || sources.some((source) => source.stage !== CANARY_STAGE);
  if (!isCompared && !isRead) return null;
  const unread = listUnread(sources, nowMs);
  const weigh = (only: string | null): WeighedRequests => {
    const gap = unread.find((one) => (only === null ? one.isEssential : one.stage === only));
    return weighRequests(rows, { ...question, stage: only, windowMs, toMs, gap: gap?.why ?? null });
  };
  const own = isCompared ? weigh(stage) : null;
  const isWhole = own === null || (stage === DEFAULT_STAGE && isRead);
  return { ...(isWhole ? weigh(null) : own), compared: own?.traffic ?? null };
}

interface Window extends RequestLimits, Pick<RequestsQuestion, 'watch'> {
  /** Null for the whole service. */
  readonly stage: string | null;
  readonly windowMs: number;
  readonly toMs: number;
  readonly gap: string | null;
}

/** `rows` are the window's steps of all stages, in the order of time. */
export function weighRequests(rows: readonly TrafficRow[], window: Window): WeighedRequests {
  const { stage, maxErrorsPpm } = window;
  const isWholeService = stage === null;
  const isOwn = (row: TrafficRow): boolean => isWholeService || row.stage === stage;
  const ownRows = rows.filter(isOwn);
  // Users do not notice an attempt that another upstream made up for.
  const own = { ...sumTraffic(ownRows), ...(isWholeService && { passedOver: 0 }) };
  const others = sumTraffic(rows.filter((row) => !isOwn(row)));
  const traffic = trafficFacts(own, others, window);
  const gap = window.gap ?? (isWholeService ? null : findStall(ownRows, window));
  const seen = { own, others, isWholeService, gap, slowestUs: findSlowestUs(ownRows) };
  const requests = completeRequestFacts(
    traffic,
    maxErrorsPpm,
    seen,
    compareSpeed(ownRows, others, window),
  );
  if (isWholeService) return { traffic, requests };
  const progress = {
    isConclusive: isConclusive(own, window) && !seemsSlower(requests),
    missingRequests: countMissingRequests(own, window),
  };
  return { traffic, requests, progress };
}

/** Only a stage in a watch has a warm-up to leave out. The others count whole, which steadies their p99. */
function compareSpeed(
  rows: readonly TrafficRow[],
  others: SummedRequests,
  { stage, watch, windowMs, toMs }: Window,
): SpeedComparison | undefined {
  if (watch === undefined || stage === null) return undefined;
  const measureLast = (spanMs: number) => {
    const fromMs = toMs - Math.max(spanMs, TRAFFIC_STEP_MS);
    return measureSlowness(sumTraffic(rows.filter(({ at }) => at.getTime() >= fromMs)), others);
  };
  return { ...watch, warm: measureLast(windowMs / 2), latest: measureLast(windowMs / 4) };
}

/** A service's own metrics do not count the requests that it gets while it hangs or is dead. */
function findStall(rows: readonly TrafficRow[], { windowMs, toMs }: Window): string | null {
  const count = (some: readonly TrafficRow[]): number => {
    const { known, unknown } = tallyForStage(sumTraffic(some));
    return known + unknown;
  };
  const used = rows.filter((row) => count([row]) > 0);
  const last = used.at(-1);
  if (last === undefined) return null;
  // In a log, an earlier pause hides nothing.
  const isScraped = used.some(
    ({ boundsUs, slowestUs }) => (boundsUs ?? slowestUs ?? null) !== null,
  );
  const [first = last] = isScraped ? used : [];
  const findPauseMs = (some: readonly TrafficRow[], ...end: number[]): number => {
    const times = [
      ...some.filter(({ at }) => at >= first.at).map(({ at }) => at.getTime()),
      ...end,
    ];
    return Math.max(0, ...times.map((ms, i) => ms - (times[i - 1] ?? ms) - TRAFFIC_STEP_MS));
  };
  const unreadMs = findPauseMs(rows);
  if (unreadMs > 0) return `this stage could not be read for ${formatDuration(unreadMs)}`;
  const idleMs = findPauseMs(used, toMs);
  const expected = (count(used) * idleMs) / (windowMs - idleMs);
  return idleMs >= STALL_MS && expected >= STALL_REQUESTS
    ? `this stage ended no request for ${formatDuration(idleMs)}`
    : null;
}

/** Each reading covers minutes. Only a stage's newest counts, so that a cold start passes. */
function findSlowestUs(rows: readonly TrafficRow[]): number | null {
  const newest = new Map<string, number>();
  for (const { stage, slowestUs = null } of rows)
    if (slowestUs !== null) newest.set(stage, slowestUs);
  return newest.size === 0 ? null : Math.max(...newest.values());
}

/** Says so if the question is about a stage that no request has. */
export async function stageNotes(
  db: Queryable,
  { service, stage = DEFAULT_STAGE, windowMs }: GateInput,
  nowMs: number,
): Promise<string[]> {
  const stages = await selectServiceStages(db, service, new Date(nowMs - SOURCE_REMEMBERED_MS));
  if (stages.length === 0) {
    return windowMs === undefined
      ? []
      : [`No agent reports the requests of ${service}: add it to an agent's traffic.yaml.`];
  }
  const own = stages.find((one) => one.stage === stage);
  if (stage === DEFAULT_STAGE || own?.hasRequests === true) return [];
  if (own !== undefined) {
    return [
      `The stage ${stage} has ended no request within the last day. If it gets some, check its \`match\` with "trustmonitor traffic test traffic.yaml" on its agent.`,
    ];
  }
  const names = stages.map((one) => one.stage).join(', ');
  return [
    `No request has the stage ${stage}; those of ${service} have ${names}. To judge a canary by its own requests, give its entry in traffic.yaml the same stage as the gate.`,
  ];
}
