/** One time without a database that can be written: the loop, the router and the outbox, over memory. */
import type { AlertsInMemory } from '../delivery/ack-link.ts';
import type { SentPages } from '../repair/sent-pages.ts';
import { AlertRouter } from '../routing/router.ts';
import type { DirectDeps } from '../self-monitoring/notices/database-away.ts';
import { Checks, type ChecksDeps } from './checks.ts';
import type { Duties } from './duties.ts';
import { memoryDirectory } from './memory-directory.ts';
import { MemoryStore } from './memory-store.ts';
import type { News, Page } from './news.ts';
import { SharedOutbox } from './shared-outbox.ts';
import type { QueuedMessage } from './snapshot-table.ts';
import type { Snapshot } from './snapshot.ts';
import type { Unstored } from './unstored.ts';
import { MemoryWarnings } from './warnings.ts';
import type { CalmDeps } from '../../platform/runtime/calm.ts';

export interface EpisodeDeps
  extends CalmDeps, DirectDeps, Omit<ChecksDeps, 'store' | 'warnings' | 'onChanges'> {
  readonly snapshot: () => Snapshot;
  readonly alerts: AlertsInMemory;
  readonly sent: SentPages;
  readonly unstored: Unstored;
  /** Gives news to every coordinator, this one included. */
  readonly publish: (news: readonly News[]) => void;
}

/** What keeps outages from being recorded. */
export interface Obstacle {
  /** Completes "Not yet recorded, because". */
  readonly why: string;
  /** Null if it concerns all monitors. */
  readonly monitors: ReadonlySet<string> | null;
}

export class Episode {
  readonly store: MemoryStore;
  readonly outbox: SharedOutbox;
  readonly checks: Checks;
  obstacle: Obstacle;
  readonly #deps: EpisodeDeps;
  readonly #router: AlertRouter;

  constructor(deps: EpisodeDeps, obstacle: Obstacle) {
    const { publish } = deps;
    const store = new MemoryStore({
      ...deps,
      listFailing: () => this.outbox.failingChannels,
      isUnknown: (monitor) => this.checks.isUnknown(monitor),
      onDrafts: (drafts, config) => this.outbox.add(drafts, config),
    });
    this.#deps = deps;
    this.obstacle = obstacle;
    this.store = store;
    const directory = memoryDirectory({ ...deps, store });
    this.outbox = new SharedOutbox({
      ...deps,
      store,
      directory,
      onPage: (page) => publish([page]),
    });
    this.checks = new Checks({
      ...deps,
      store,
      warnings: new MemoryWarnings(deps),
      onChanges: publish,
    });
    this.#router = new AlertRouter({ ...deps, onQueued: () => undefined }, store);
  }

  async route({ hasStoredAlerts, isLast }: Duties): Promise<void> {
    const { store, outbox } = this;
    const { acks, warnings } = this.#deps.unstored;
    await this.checks.evaluate();
    if (hasStoredAlerts && !store.hasStoredAlerts) {
      outbox.addStored(store.configAt(this.#deps.clock()));
      this.#router.wake();
    }
    if (hasStoredAlerts) store.takeStoredAlerts();
    else store.leaveStoredAlerts();
    if (isLast) store.leaveOutages((monitor) => this.checks.has(monitor));
    for (const ack of acks.values()) store.addAck(ack);
    for (const step of warnings.steps.values()) store.addWarning(step, this.#deps.apiUrl);
    await this.#router.look();
    // One that has ended must not silence the incident when it is stored.
    for (const [key, ack] of acks) {
      const alert = store.findAlert(key);
      const hasEnded = ack.act === undefined && alert?.acknowledged === null;
      if (store.hasRouted(ack) && alert && (alert.over !== null || hasEnded)) acks.delete(key);
    }
  }

  /** The messages about the alerts that it routes. */
  listSent(): (QueuedMessage | Page)[] {
    const stored = this.store.hasStoredAlerts ? this.#deps.snapshot().queued : [];
    return [...stored, ...this.outbox.pages.values()];
  }

  /** Routes what is left, without waiting for groups. */
  async flush(): Promise<void> {
    await this.#router.look();
    this.store.flush();
    await this.#router.look();
  }

  /** Leaves all that it knows for the database. */
  async end(): Promise<void> {
    const { unstored } = this.#deps;
    await this.checks.stop();
    await this.flush();
    for (const page of this.outbox.takeUndelivered(this.obstacle.why))
      unstored.pages.set(page.id, page);
    for (const downtime of this.checks.downtime.confirmed) unstored.downtimes.add(downtime);
    unstored.handovers.add(this.store.handOver());
  }
}
