/** Compares a stage's requests with the service's other stages, over the latest complete steps. */
import { trafficFacts } from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS, type GateInput, type GateTraffic } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { hasTraffic, selectTraffic } from '../traffic/traffic-table.ts';
import { sumTraffic, reportedUntilMs } from '../traffic/figures.ts';

export type StageQuestion = Required<Pick<GateInput, 'service' | 'stage'>> & {
  /** Null if the caller does not require traffic, which then counts only if there is any. */
  readonly windowMs: number | null;
  readonly maxP99Us: number | null;
};

const DEFAULT_WINDOW_MS = 30_000;
/** A stage that had reports within this time and has none now counts as unknown. */
const REMEMBERED_MS = 86_400_000;

/** Null if no agent reads this stage's requests and they are not required. */
export async function stageTraffic(
  db: Queryable,
  { service, stage, windowMs: asked, maxP99Us }: StageQuestion,
  nowMs: number,
): Promise<GateTraffic | null> {
  const since = new Date(nowMs - REMEMBERED_MS);
  if (asked === null && !(await hasTraffic(db, { service, stage, since }))) return null;
  const stepMs = TRAFFIC_STEP_MS;
  const windowMs = Math.ceil((asked ?? DEFAULT_WINDOW_MS) / stepMs) * stepMs;
  const toMs = reportedUntilMs(nowMs);
  const rows = await selectTraffic(db, { service, fromMs: toMs - windowMs, toMs, stepMs });
  return trafficFacts(
    sumTraffic(rows.filter((row) => row.stage === stage)),
    sumTraffic(rows.filter((row) => row.stage !== stage)),
    { windowMs, maxP99Us },
  );
}
