/** Evaluates monitors' traffic assertions, floods and sources every ten seconds. It runs on one coordinator at a time. */
import { NOT_BANNED, SERVICE_LABEL, TRAFFIC_STEP_MS, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { notifyOfTraffic, notifyOfBans } from './alerts.ts';
import type { TrafficNews } from '../../messages/kinds/anomaly.ts';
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
import { selectSources } from './sources-table.ts';
import { listUnread, type UnreadStage } from './unread.ts';

const WINDOW_MS = 60_000;
/** Two steps, plus the reporting delay. */
const FLOOD_MS = 35_000;
/** An alert ends after this long healthy, so that an intermittent problem is one alert. */
const HEALTHY_FOR_MS = 120_000;
/** A restart of the service or of its agent takes less. */
const UNREAD_FOR_MS = 60_000;

export class TrafficWatch extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = {
    name: 'evaluate-traffic-alerts',
    everyMs: TRAFFIC_STEP_MS,
    firstInMs: TRAFFIC_STEP_MS,
  };
  /** When there was last a problem, by kind and monitor. */
  readonly #badAt = new Map<string, number>();
  /** Why clients of each ongoing flood were spared. The alert may start before the agent decides on a ban. */
  readonly #excuses = new Map<string, ReadonlySet<string | undefined>>();
  /** The stages that are not read, by service and stage. */
  #unread = new Map<string, { readonly sinceMs: number; readonly isDue: boolean }>();

  override start(): void {
    this.#badAt.clear();
    this.#unread.clear();
    this.#excuses.clear();
    super.start();
  }

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    const nowMs = clock();
    const poll = polled(database);
    const [watched, floods, hasBans, sources] = await Promise.all([
      selectTrafficMonitors(poll),
      selectFloods(poll, nowMs - FLOOD_MS, nowMs),
      hasBansToNotify(poll),
      selectSources(poll, null, nowMs),
    ]);
    const unread = listUnread(sources, nowMs);
    const blind = new Set(unread.filter((one) => one.isEssential).map(({ service }) => service));
    for (const monitor of watched) {
      const problem = await problemOf(database, monitor, nowMs);
      const isAsserting = monitor.enabled && monitor.traffic !== undefined;
      // Requests that are not read show no recovery.
      if (problem === null && isAsserting && blind.has(monitor.labels[SERVICE_LABEL] ?? ''))
        continue;
      await this.#notify({ kind: 'traffic', monitor, problem }, nowMs);
    }
    const flooded = await selectAlerting(poll, 'flood', SERVICE_LABEL, [...floods.keys()]);
    for (const monitor of flooded) {
      const problem = floods.get(monitor.labels[SERVICE_LABEL] ?? '') ?? null;
      await this.#notify({ kind: 'flood', monitor, problem }, nowMs);
    }
    await this.#notifyOfSources(poll, unread, nowMs);
    if (hasBans) await notifyOfBans({ ...this.deps, nowMs });
  }

  async #notifyOfSources(
    poll: Queryable,
    unread: readonly UnreadStage[],
    nowMs: number,
  ): Promise<void> {
    const all = unread.map((one) => {
      const key = `${one.service} ${one.stage}`;
      const { sinceMs = nowMs, isDue: wasDue = false } = this.#unread.get(key) ?? {};
      return { ...one, key, sinceMs, wasDue, isDue: nowMs - sinceMs >= UNREAD_FOR_MS };
    });
    const services = [...new Set(all.map(({ service }) => service))];
    for (const monitor of await selectAlerting(poll, 'source', SERVICE_LABEL, services)) {
      const own = all.filter(
        ({ service }) => monitor.enabled && service === monitor.labels[SERVICE_LABEL],
      );
      const due = own.filter(({ isDue }) => isDue);
      if (own.length > 0 && due.length === 0) continue;
      const problem = due.length === 0 ? null : due.map(({ why }) => why).join('; ');
      const hasGrown = due.some(({ wasDue }) => wasDue) && due.some(({ wasDue }) => !wasDue);
      await this.#notify({ kind: 'source', monitor, problem }, nowMs, hasGrown);
    }
    this.#unread = new Map(all.map((one) => [one.key, one]));
  }

  async #notify(news: TrafficNews, nowMs: number, hasGrown = false): Promise<void> {
    const { database, apiUrl, log } = this.deps;
    const { kind, monitor, problem } = news;
    const key = `${kind}/${monitor.id}`;
    if (problem !== null) this.#badAt.set(key, nowMs);
    const isSettling = nowMs - (this.#badAt.get(key) ?? -Infinity) < HEALTHY_FOR_MS;
    if (problem === null && isSettling) return;
    const [known, excuse] = [this.#excuses.get(key), problem?.split(NOT_BANNED)[1]?.split(';')[0]];
    const isNewExcuse = excuse !== undefined && known?.has(excuse) === false;
    const isNews = await notifyOfTraffic(
      news,
      { database, apiUrl, nowMs },
      hasGrown || isNewExcuse,
    );
    if (problem === null) this.#excuses.delete(key);
    else if (kind === 'flood') this.#excuses.set(key, new Set(known).add(excuse));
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
