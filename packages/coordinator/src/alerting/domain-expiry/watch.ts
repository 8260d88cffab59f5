/** Looks up each monitored domain once a day, and reports those that end soon or are on hold. */
import { cleanText, DAY_MS, HOUR_MS, warningLimitMs } from '@trustmonitor/protocol';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { reportProblems } from '../warnings/index.ts';
import {
  keepDomains,
  selectDomains,
  selectMonitorsVersion,
  selectRunningMonitors,
  selectWarnedDomains,
  updateErrors,
  updateRegistration,
  type WarnedDomain,
} from './domains-table.ts';
import { findProblem, listDomains } from './problem.ts';
import { RdapClient } from './rdap.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';

/** Registries limit their clients' rates. */
const LOOKUPS_PER_RUN = 10;
const RETRY_MS = 3 * HOUR_MS;
const MONITORS_AT_ONCE = 1_000;

interface DomainWatchDeps extends TaskDeps {
  readonly apiUrl: string;
  /** The list of registries; null if lookups are turned off. */
  readonly rdapBootstrapUrl: string | null;
}

interface Use {
  readonly domains: readonly string[];
  readonly limitMs: number;
}

export class DomainWatch extends BackgroundJob<DomainWatchDeps> {
  protected readonly plan = { name: 'check-domain-expiry', everyMs: 30_000 };
  readonly #rdap =
    this.deps.rdapBootstrapUrl === null ? null : new RdapClient(this.deps.rdapBootstrapUrl);
  #version = '';
  /** By monitor. */
  #uses = new Map<string, Use>();
  #idleUntilMs = 0;

  override start(): void {
    this.#version = '';
    super.start();
  }

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    const rdap = this.#rdap;
    const version = await selectMonitorsVersion(polled(database));
    const isIdle = clock() < this.#idleUntilMs && this.#idleUntilMs - clock() <= HOUR_MS;
    if (version === this.#version && isIdle) return;
    if (version !== this.#version && rdap !== null) this.#uses = await this.#readUses();
    const used = new Set([...this.#uses.values()].flatMap(({ domains }) => domains));
    await keepDomains(database, [...used]);
    const hasMore = rdap !== null && (await this.#lookUpDue(rdap));
    await this.#report();
    this.#version = version;
    this.#idleUntilMs = hasMore ? 0 : clock() + HOUR_MS;
  }

  async #readUses(): Promise<Map<string, Use>> {
    const uses = new Map<string, Use>();
    for (let after: string | undefined = ''; after !== undefined;) {
      const page = await selectRunningMonitors(this.deps.database, after, MONITORS_AT_ONCE);
      for (const monitor of page) {
        const limitMs = warningLimitMs(monitor, 'domain');
        const domains = listDomains(monitor.check);
        if (limitMs !== null && domains.length > 0) uses.set(monitor.id, { domains, limitMs });
      }
      after = page.at(-1)?.id;
    }
    return uses;
  }

  /** True if more are due. */
  async #lookUpDue(rdap: RdapClient): Promise<boolean> {
    const { database, clock } = this.deps;
    const due = (await selectDomains(database))
      // A time more than two days ahead was written under a wrong clock.
      .filter(({ dueAt }) => dueAt === null || +dueAt <= clock() || +dueAt > clock() + 2 * DAY_MS)
      .map(({ domain }) => domain);
    if (due.length === 0) return false;
    const signal = this.stopSignal;
    try {
      await rdap.prepare(clock(), signal);
    } catch (error) {
      await this.#fail(due, error);
      return false;
    }
    for (const domain of due.slice(0, LOOKUPS_PER_RUN)) {
      if (this.isStopping) return true;
      const found = await rdap
        .lookUp(domain, signal)
        .catch((error: unknown) => this.#fail([domain], error));
      const times = { atMs: clock(), dueAtMs: clock() + DAY_MS };
      if (found !== undefined) await updateRegistration(database, domain, found, times);
    }
    return due.length > LOOKUPS_PER_RUN;
  }

  /** What was known of the domains still counts. */
  async #fail(domains: readonly string[], error: unknown): Promise<undefined> {
    const { database, clock, log } = this.deps;
    if (this.isStopping) return undefined;
    log.warn({ err: error, domains: domains.slice(0, 10) }, 'cannot look up domains by RDAP');
    const text = cleanText(error instanceof Error ? error.message : String(error)).slice(0, 300);
    await updateErrors(database, domains, text, clock() + RETRY_MS);
    return undefined;
  }

  /** Writes only for monitors whose problems differ from their open warnings. */
  async #report(): Promise<void> {
    const { database, clock, apiUrl } = this.deps;
    const stored = new Map((await selectDomains(database)).map((one) => [one.domain, one]));
    const warned = new Map<string, WarnedDomain[]>();
    for (const one of await selectWarnedDomains(database)) {
      warned.getOrInsert(one.monitor, []).push(one);
    }
    for (const id of new Set([...this.#uses.keys(), ...warned.keys()])) {
      const { domains = [], limitMs = 0 } = this.#uses.get(id) ?? {};
      const problems = domains
        .flatMap((domain) => stored.get(domain) ?? [])
        .flatMap((domain) => findProblem(domain, limitMs, clock()) ?? []);
      if (fingerprint(problems) === fingerprint(warned.get(id) ?? [])) continue;
      const monitor = (await selectMonitor(database, id))?.definition;
      // The review of warnings resolves those of deleted and paused monitors.
      if (monitor?.enabled !== true) continue;
      const report = { kind: { name: 'domain' }, monitor, problems, atMs: clock() };
      await database.transaction((tx) => reportProblems(tx, report, apiUrl));
    }
  }
}

const fingerprint = (
  all: readonly { subject: string | undefined; reason: string; stage: number }[],
): string =>
  all
    .map(({ subject, reason, stage }) => `${subject} ${stage} ${reason}`)
    .toSorted()
    .join('\n');
