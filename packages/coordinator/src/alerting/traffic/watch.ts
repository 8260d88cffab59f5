/** Evaluates monitors' traffic assertions every ten seconds. It runs on one coordinator at a time. */
import { SERVICE_LABEL, TRAFFIC_STEP_MS, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { notifyOfTraffic, notifyOfBans } from './alerts.ts';
import type { TrafficNews } from '../messages/kinds/anomaly.ts';
import {
  selectAlerting,
  selectTrafficMonitors,
  selectFloods,
  selectTraffic,
} from './traffic-table.ts';
import { describeBroken, reportedUntilMs } from './figures.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { hasBansToNotify } from './bans/bans-table.ts';
import { polled } from '../../platform/store/has-rows.ts';

const WINDOW_MS = 60_000;
/** Two steps, plus the reporting delay. */
const FLOOD_MS = 35_000;
/** An alert ends after this long healthy, so that an intermittent problem is one alert. */
const HEALTHY_FOR_MS = 120_000;

export class TrafficWatch extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = {
    name: 'evaluate-traffic-alerts',
    everyMs: TRAFFIC_STEP_MS,
    firstInMs: TRAFFIC_STEP_MS,
  };
  /** When there was last a problem, by kind and monitor. */
  readonly #badAt = new Map<string, number>();

  override start(): void {
    this.#badAt.clear();
    super.start();
  }

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    const nowMs = clock();
    const poll = polled(database);
    const [watched, floods, hasBans] = await Promise.all([
      selectTrafficMonitors(poll),
      selectFloods(poll, nowMs - FLOOD_MS, nowMs),
      hasBansToNotify(poll),
    ]);
    for (const monitor of watched) {
      const problem = await problemOf(database, monitor, nowMs);
      await this.#notify({ kind: 'traffic', monitor, problem }, nowMs);
    }
    const flooded = await selectAlerting(poll, 'flood', SERVICE_LABEL, [...floods.keys()]);
    for (const monitor of flooded) {
      const problem = floods.get(monitor.labels[SERVICE_LABEL] ?? '') ?? null;
      await this.#notify({ kind: 'flood', monitor, problem }, nowMs);
    }
    if (hasBans) await notifyOfBans({ ...this.deps, nowMs });
  }

  async #notify(news: TrafficNews, nowMs: number): Promise<void> {
    const { database, apiUrl, log } = this.deps;
    const { kind, monitor, problem } = news;
    const key = `${kind}/${monitor.id}`;
    if (problem !== null) this.#badAt.set(key, nowMs);
    const isSettling = nowMs - (this.#badAt.get(key) ?? -Infinity) < HEALTHY_FOR_MS;
    if (problem === null && isSettling) return;
    const isNews = await notifyOfTraffic(news, { database, apiUrl, nowMs });
    if (isNews) log.info({ monitor: monitor.id, kind, problem }, 'traffic alert changed');
  }
}

/** Describes all failing assertions. */
async function problemOf(db: Queryable, monitor: Monitor, nowMs: number): Promise<string | null> {
  const service = monitor.labels[SERVICE_LABEL];
  if (service === undefined || !monitor.enabled) return null;
  const stepMs = TRAFFIC_STEP_MS;
  const toMs = reportedUntilMs(nowMs);
  const rows = await selectTraffic(db, { service, fromMs: toMs - WINDOW_MS, toMs, stepMs });
  const broken = (monitor.traffic ?? []).flatMap((one) => describeBroken(one, rows) ?? []);
  return broken.length === 0 ? null : broken.join('; ');
}
