/** A period is signed only once, so its report waits for the results of agents that were cut off. */
import { intersection, type Span, type TrustedKeyRing } from '@trustmonitor/evidence';
import {
  DAY_MS,
  formatTimestamp,
  isEphemeral,
  MAX_REPEAT_MS,
  mayRepeat,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { LOST_IN_DATABASE_AFTER_MS } from '../../core/agents/lost.ts';
import { listMembers } from '../../core/rounds/scheduler.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { selectAgentStatuses } from '../../platform/store/agents.ts';
import { selectCompositeIds } from '../../platform/store/composite-rules.ts';
import { CompositeReader } from '../../platform/store/composites.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { hasQueuedWithin } from '../../platform/store/late-rounds.ts';
import { selectMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';

/** From the last result that an offline agent may have for the period. A shorter period does not wait for that. */
const WAIT_MS = DAY_MS;
/** After a start, agents have yet to reconnect. */
const RECONNECT_S = 60;
/** Earlier agents stop checking when they are cut off. */
const OLDER_RELEASE = /^0\.[0-8]\./;

export class ResultsAwaited extends TrustMonitorError {
  constructor(message: string, hint: string) {
    super('evidence.pending', message, { hint });
  }
}

/** The monitors whose results decide its figures: itself, and a composite's members. */
export async function listSources(
  db: Queryable,
  monitor: string,
  nowMs: number,
): Promise<string[]> {
  const isCombined = (await selectCompositeIds(db)).includes(monitor);
  const [composite] = await new CompositeReader().read(db, isCombined ? [monitor] : [], nowMs);
  return [monitor, ...(composite?.members.map(({ id }) => id) ?? [])];
}

/** Throws `ResultsAwaited` while stored results are not counted: an audit would find them missing. */
export async function requireCounted(
  db: Queryable,
  sources: readonly string[],
  period: Span,
): Promise<void> {
  if (!(await hasQueuedWithin(db, sources, { ...period, fromMs: period.fromMs - DAY_MS }))) return;
  throw new ResultsAwaited(
    `results for ${sources[0]} from agents that were cut off are still being counted`,
    'Try again in a minute.',
  );
}

/** Throws `ResultsAwaited` while an offline agent may hold results for time that the period lacks. */
export async function requireReturned(
  db: Queryable,
  sources: readonly string[],
  period: Span,
  { ring, nowMs }: { readonly ring: TrustedKeyRing; readonly nowMs: number },
): Promise<void> {
  const waitMs = period.toMs - period.fromMs < WAIT_MS ? 0 : WAIT_MS;
  const reconnectedMs = nowMs + (RECONNECT_S - process.uptime()) * 1_000;
  const enrolled = ring
    .members()
    .map((one) => ({ ...one, ...(ring.isPrivate(one.region) && { private: true as const }) }));
  const away = [...(await selectAgentStatuses(db)).values()].filter(
    (one) =>
      !OLDER_RELEASE.test(one.version) &&
      !isEphemeral(one) &&
      one.lastSeenAtMs < Math.min(period.toMs, nowMs - LOST_IN_DATABASE_AFTER_MS),
  );
  for (const stored of away.length === 0 ? [] : await selectMonitors(db, sources)) {
    const { definition } = stored;
    const regions = mayRepeat(definition.check)
      ? listMembers(definition, enrolled).map(({ region }) => region)
      : [];
    for (const { agent, lastSeenAtMs: fromMs } of away.filter(({ region }) =>
      regions.includes(region),
    )) {
      const span = intersection(period, { fromMs, toMs: fromMs + MAX_REPEAT_MS });
      const untilMs = Math.max(span.toMs + waitMs, reconnectedMs);
      if (span.fromMs >= span.toMs || nowMs >= untilMs) continue;
      if (!(await lacksChecks(db, stored, span, nowMs))) continue;
      throw new ResultsAwaited(
        `the agent ${agent} is offline, and may have results for time in which ${definition.id} was not measured`,
        `The report waits for it until ${formatTimestamp(Math.ceil(untilMs))}. A preview needs no wait.`,
      );
    }
  }
}

async function lacksChecks(
  db: Queryable,
  { definition: { id }, createdAt }: StoredMonitor,
  span: Span,
  nowMs: number,
): Promise<boolean> {
  // An agent that was away by then never got the monitor.
  if (createdAt.getTime() > span.fromMs) return false;
  return (await readTimelines(db, [id], span, nowMs)).measure(id).unmeasuredMs > 0;
}
