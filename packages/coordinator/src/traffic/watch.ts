/** Evaluates monitors' traffic assertions every ten seconds. It runs on one coordinator at a time. */
import { brokenWords, mergeHistograms, type Observed } from '@trustmonitor/alerting';
import { SERVICE_LABEL, TRAFFIC_STEP_MS, type Monitor } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Duty } from '../lease/duties.ts';
import type { Clock } from '../runtime/clock.ts';
import { Repeater } from '../runtime/repeater.ts';
import type { Database, Queryable } from '../store/database.ts';
import { notifyOfTraffic, type TrafficNews } from './alerts.ts';
import { notifyOfBans } from './bans/notify.ts';
import { selectAlerting, selectAsking, selectFloods, selectTraffic } from './traffic-table.ts';

const LOOK_EVERY_MS = TRAFFIC_STEP_MS;
/** Agents report a step a second after its end. */
const REPORTED_AFTER_MS = 3_000;
const WINDOW_MS = 60_000;
/** Two steps, and the time that they take to come. */
const FLOOD_MS = 35_000;
/** An alert ends after this long healthy, so that an intermittent problem is one alert. */
const WELL_FOR_MS = 120_000;

export interface TrafficWatchParts {
  readonly database: Database;
  readonly clock: Clock;
  readonly apiUrl: string;
  readonly log: Logger;
}

export class TrafficWatch implements Duty {
  readonly #parts: TrafficWatchParts;
  /** When there was last a problem, by kind and monitor. */
  readonly #badAt = new Map<string, number>();
  readonly #repeater = new Repeater(async () => {
    try {
      await this.look();
    } catch (error) {
      this.#parts.log.warn({ err: error }, 'cannot evaluate traffic alerts');
    }
    return LOOK_EVERY_MS;
  });

  constructor(parts: TrafficWatchParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#badAt.clear();
    this.#repeater.start(LOOK_EVERY_MS);
  }

  stop(): Promise<void> {
    return this.#repeater.stop();
  }

  /** Runs one evaluation. */
  async look(): Promise<void> {
    const { database, clock } = this.#parts;
    const nowMs = clock();
    for (const monitor of await selectAsking(database)) {
      const problem = await problemOf(database, monitor, nowMs);
      await this.#notify({ kind: 'traffic', monitor, problem }, nowMs);
    }
    const floods = await selectFloods(database, nowMs - FLOOD_MS, nowMs);
    const flooded = await selectAlerting(database, 'flood', SERVICE_LABEL, [...floods.keys()]);
    for (const monitor of flooded) {
      const problem = floods.get(monitor.labels[SERVICE_LABEL] ?? '') ?? null;
      await this.#notify({ kind: 'flood', monitor, problem }, nowMs);
    }
    await notifyOfBans({ ...this.#parts, nowMs });
  }

  async #notify(news: TrafficNews, nowMs: number): Promise<void> {
    const { database, apiUrl, log } = this.#parts;
    const { kind, monitor, problem } = news;
    const key = `${kind}/${monitor.id}`;
    if (problem !== null) this.#badAt.set(key, nowMs);
    const isSettling = nowMs - (this.#badAt.get(key) ?? -Infinity) < WELL_FOR_MS;
    if (problem === null && isSettling) return;
    const isNews = await notifyOfTraffic(news, { database, apiUrl, nowMs });
    if (isNews) log.info({ monitor: monitor.id, kind, problem }, 'alert of users’ requests');
  }
}

/** All assertions that are broken, in words. */
async function problemOf(db: Queryable, monitor: Monitor, nowMs: number): Promise<string | null> {
  const service = monitor.labels[SERVICE_LABEL];
  if (service === undefined || !monitor.enabled) return null;
  const stepMs = TRAFFIC_STEP_MS;
  const toMs = Math.floor((nowMs - REPORTED_AFTER_MS) / stepMs) * stepMs;
  const rows = await selectTraffic(db, { service, fromMs: toMs - WINDOW_MS, toMs, stepMs });
  const full = rows.flatMap(({ saturationPpm }) => saturationPpm ?? []);
  const observed: Observed = {
    requests: rows.reduce((sum, { requests }) => sum + requests, 0),
    errors: rows.reduce((sum, { errors }) => sum + errors, 0),
    ...mergeHistograms(rows),
    saturationPpm: full.length === 0 ? null : Math.max(...full),
    spanMs: new Set(rows.map(({ at }) => at.getTime())).size * stepMs,
  };
  const broken = (monitor.traffic ?? []).flatMap((one) => brokenWords(one, observed) ?? []);
  return broken.length === 0 ? null : broken.join('; ');
}
