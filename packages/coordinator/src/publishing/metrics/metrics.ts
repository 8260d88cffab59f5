/** Assembles `/metrics` from this coordinator's activity, probe results and stored state. */
import { parseTimestamp, readSignedType, uuid7Time } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import { coalesce } from '../../platform/runtime/coalesce.ts';
import type { LoopStats } from '../../core/loop/loop-stats.ts';
import type { Ending } from '../../notifying/self-monitoring/expiry/expiries.ts';
import type { GateStats } from '../deploy-gate/stats.ts';
import { selectFirstOmitted, selectGauges, type StoredGauges } from './gauges-table.ts';
import { listMembers, type ScheduledMonitor, type Scheduler } from '../../core/rounds/scheduler.ts';
import { anomalyFamilies, type Followed } from './anomaly-metrics.ts';
import { agentFamilies, type FleetDeps } from './agent-metrics.ts';
import { doraFamilies, doraGauges } from './dora-metrics.ts';
import { expose, byLabel, counter, gauge, type Family } from './exposition.ts';
import { loopFamilies } from './loop-metrics.ts';
import { infoFamily, monitorFamilies } from './monitor-metrics.ts';
import type { NewestResults } from './newest-results.ts';
import { probeFamilies, type ShownProbe } from './probe-metrics.ts';
import { exposeProcess } from './process-metrics.ts';
import { regionFamilies, regionGauges } from './region-metrics.ts';
import { sloFamilies, sloGauges } from './slo-metrics.ts';
import { storedFamilies } from './stored-metrics.ts';
import { trafficFamilies, trafficGauges } from './traffic-metrics.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { Reach, listOwn } from '../../platform/teams/index.ts';
import { listFailingJobs, listJobs } from '../../platform/runtime/background-job.ts';

export interface MetricsDeps extends FleetDeps, GaugesDeps {
  readonly stats: LoopStats;
  readonly monitors: Pick<Scheduler, 'all'>;
  readonly newest: NewestResults;
  /** Anomaly baselines. */
  readonly anomalies: Followed & { readonly loading: number };
  /** Whether incidents are held back. */
  readonly brake: { readonly sinceMs: number | null };
  /** This coordinator's shards. */
  readonly leases: { readonly isFresh: boolean; readonly ownedShards: readonly number[] };
  readonly remoteWrite: { families(): Family[] };
  readonly gateStats: GateStats;
  /** Certificates and keys that expire. */
  readonly expiries: { readonly known: readonly Ending[] };
  readonly outbox: { readonly givenUp: number };
  readonly isLogged: boolean;
}

/** A scrape has ten seconds, and must return the process's own metrics even if the database hangs. */
const DATABASE_LIMIT_MS = 2_000;
/** A region's latest result is dropped after it misses this many turns. */
const STALE_TURNS = 3;
const STALE_AFTER_MS = 5 * 60_000;

export class Metrics {
  readonly #deps: MetricsDeps;
  readonly #slos: ReturnType<typeof sloGauges>;
  readonly #dora: ReturnType<typeof doraGauges>;
  readonly #traffic: ReturnType<typeof trafficGauges>;
  readonly #regions: ReturnType<typeof regionGauges>;
  /** The first monitor of the whole network that gets no series, if there is one. */
  readonly #omitted: CachedGauges<string>;
  readonly #exposeAll = coalesce(() => this.#expose());

  constructor(deps: MetricsDeps) {
    this.#deps = deps;
    this.#omitted = new CachedGauges(deps, 'monitors', () =>
      selectFirstOmitted(deps.database, deps.limit),
    );
    this.#slos = sloGauges(deps);
    this.#dora = doraGauges(deps);
    this.#traffic = trafficGauges(deps);
    this.#regions = regionGauges(deps, () => this.#monitors().shown);
  }

  /** Renders the metrics. Concurrent scrapes share one response. */
  text(reach = Reach.ALL): Promise<Buffer> {
    return reach.isLimited ? this.#exposeWithin(reach) : this.#exposeAll();
  }

  async #exposeWithin(reach: Reach): Promise<Buffer> {
    const { database, anomalies } = this.#deps;
    await within(
      DATABASE_LIMIT_MS,
      Promise.all([this.#omitted.refresh(), this.#slos.refresh(), this.#regions.refresh()]),
      () => undefined,
    );
    const own = new Set(await reach.ids(database));
    const isOwn = ({ definition }: ScheduledMonitor) => own.has(definition.id);
    const scheduled = this.#monitors();
    const shown = scheduled.shown.filter(isOwn);
    const slos = new Set([
      ...[...own].map((id) => `monitor:${id}`),
      ...((await listOwn(database, reach, 'slo')) ?? []),
    ]);
    const ofSlos = [...sloFamilies(this.#slos.known)].map((family) => ({
      ...family,
      samples: [...family.samples].filter(({ labels }) => slos.has(labels?.['slo'] ?? '')),
    }));
    return expose([
      ...ofSlos,
      ...monitorFamilies(scheduled.all.filter(isOwn), shown),
      ...regionFamilies(shown, this.#regions.known),
      ...anomalyFamilies(shown, anomalies),
      ...probeFamilies(shown.flatMap((one) => this.probesOf(one))),
    ]);
  }

  async #expose(): Promise<Buffer> {
    const stored = await this.#stored();
    // A slower refresh serves the next scrape.
    const refreshed = Promise.all([
      this.#omitted.refresh(),
      this.#slos.refresh(),
      this.#dora.refresh(),
      this.#traffic.refresh(),
      this.#regions.refresh(),
    ]);
    await within(DATABASE_LIMIT_MS, refreshed, () => undefined);
    return Buffer.concat([
      await expose(this.#families(stored)),
      Buffer.from(await exposeProcess()),
    ]);
  }

  *#families(stored: StoredGauges | null): Iterable<Family> {
    const { stats, gateStats, leases, brake, isLogged, log } = this.#deps;
    yield* loopFamilies(stats);
    yield gauge(
      'trustmonitor_baselines_loading',
      'Monitors whose anomaly baselines are not loaded yet.',
      this.#deps.anomalies.loading,
    );
    // Not labelled by service, since callers choose the names.
    yield counter(
      'trustmonitor_gate_decisions_total',
      'Decisions of the gate.',
      byLabel('outcome', gateStats.decisions),
    );
    yield counter(
      'trustmonitor_gate_policy_faults_total',
      'Gate requests without a usable response from Open Policy Agent.',
      byLabel('fault', gateStats.faults),
    );
    yield* this.#deps.remoteWrite.families();
    yield counter(
      'trustmonitor_messages_given_up_total',
      'Messages given up after failed deliveries.',
      this.#deps.outbox.givenUp,
    );
    yield gauge(
      'trustmonitor_background_job_last_success_timestamp_seconds',
      'When a background job of this coordinator last succeeded, in seconds since the epoch.',
      listJobs(log).flatMap(({ name, lastSuccessAt: at }) =>
        at === null ? [] : { labels: { name }, value: parseTimestamp(at) / 1_000 },
      ),
    );
    yield gauge(
      'trustmonitor_background_jobs_failing',
      'Background jobs of this coordinator that have failed in every run for a minute.',
      listFailingJobs(log).length,
    );
    yield* leaseFamilies(leases);
    yield gauge(
      'trustmonitor_fleet_held',
      'Whether incidents wait for one more round, because much of the fleet changed at once.',
      Number(brake.sinceMs !== null),
    );
    yield gauge(
      'trustmonitor_database_up',
      'Whether the database answered this scrape; what it knows is absent otherwise.',
      Number(stored !== null),
    );
    if (stored !== null) yield* storedFamilies(stored, isLogged);
    yield* sloFamilies(this.#slos.known);
    yield* doraFamilies(this.#dora.known);
    yield* trafficFamilies(this.#traffic.known);
    yield* agentFamilies(this.#deps);
    yield gauge(
      'trustmonitor_expiry_timestamp_seconds',
      'When a certificate or key expires, in seconds since the epoch.',
      this.#deps.expiries.known.map(({ name, endsAtMs }) => ({
        labels: { name },
        value: endsAtMs / 1_000,
      })),
    );

    const { all, shown } = this.#monitors();
    yield* monitorFamilies(all, shown);
    yield* regionFamilies(shown, this.#regions.known);
    yield* anomalyFamilies(shown, this.#deps.anomalies);
    yield* probeFamilies(shown.flatMap((scheduled) => this.probesOf(scheduled)));
  }

  /** Only the series of probes and what describes their monitors, which do not overlap between coordinators. */
  probes(): Iterable<Family> {
    void this.#omitted.refresh();
    const { shown } = this.#monitors();
    return [infoFamily(shown), ...probeFamilies(shown.flatMap((one) => this.probesOf(one)))];
  }

  #monitors(): { readonly all: ScheduledMonitor[]; readonly shown: ScheduledMonitor[] } {
    const { monitors, newest, limit } = this.#deps;
    const all = [...monitors.all()].toSorted(byId);
    const [omitted] = this.#omitted.known;
    const shown = all
      .slice(0, limit)
      .filter(({ definition: { id } }) => omitted === undefined || id < omitted);
    newest.retain(new Set(shown.map(({ definition }) => definition.id)));
    return { all, shown };
  }

  /** Recent results from the regions that currently check this monitor. */
  probesOf({ definition }: Pick<ScheduledMonitor, 'definition'>): ShownProbe[] {
    const { newest, keyRings, clock } = this.#deps;
    const regions = newest.of(definition.id);
    if (regions === undefined) return [];
    const members = listMembers(definition, keyRings.members);
    const turnMs = definition.intervalMs * members.length;
    const since = clock() - Math.max(STALE_AFTER_MS, STALE_TURNS * turnMs);
    return members.flatMap(({ region }) => {
      const seen = regions.get(region);
      if (seen === undefined || uuid7Time(seen.round) < since) return [];
      const { id: monitor, check } = definition;
      return [
        { monitor, region, kind: readSignedType(check), isTimed: check.expect !== 'down', seen },
      ];
    });
  }

  async #stored(): Promise<StoredGauges | null> {
    const { database, log } = this.#deps;
    const answer = selectGauges(database).catch((error: unknown) => {
      log.warn({ err: error }, 'cannot read metrics from the database');
      return null;
    });
    return within(DATABASE_LIMIT_MS, answer, () => null);
  }
}

function byId(a: ScheduledMonitor, b: ScheduledMonitor): number {
  return a.definition.id < b.definition.id ? -1 : 1;
}

function* leaseFamilies(leases: MetricsDeps['leases']): Iterable<Family> {
  yield gauge(
    'trustmonitor_shards_held',
    'Shards held by this coordinator.',
    leases.ownedShards.length,
  );
  yield gauge(
    'trustmonitor_leases_fresh',
    'Whether the leases of these shards are known to hold; nothing is decided while not.',
    Number(leases.isFresh),
  );
}
