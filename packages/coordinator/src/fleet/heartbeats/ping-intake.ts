/**
 * Takes pings, also while the database cannot. The job is then told to retry, but many jobs do not.
 *
 *     stored ---------------------------> done
 *     the database is away or busy -----> held in memory: each monitor's latest start and latest end
 *     a limit of the API refuses it ----> held too
 *     held, and the database is back ---> stored with its own time, unless a later ping has been
 *     held, and a peer can store it ----> the same, there
 */
import type { Bus, Delivery } from '@trustmonitor/bus';
import {
  HOUR_MS,
  passedPingParser,
  passedPingSubject,
  type PassedPing,
} from '@trustmonitor/protocol';
import type { DecisionLoop } from '../../core/loop/decision-loop.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { isTransient } from '../../platform/store/faults.ts';
import type { Ping } from './pings-table.ts';
import { recordLatePing, recordPing } from './record-ping.ts';

const PEER_STORES_MS = 2_000;
/** Part of a health check, for which a load balancer may allow only a second. */
const PEER_ANSWERS_MS = 400;
const NOTHING = new Uint8Array();

/** In the order of their arrival. */
export type HeldPings = Map<string, PassedPing>;

interface Deps extends TaskDeps {
  readonly bus: Bus;
  readonly loop: Pick<DecisionLoop, 'canWrite' | 'hasten'>;
  readonly held: HeldPings;
}

export class PingIntake extends BackgroundJob<Deps> {
  protected readonly plan = {
    name: 'store-held-pings',
    level: 'debug',
    everyMs: HOUR_MS,
    retryMs: 500,
  } as const;
  #subscription: { unsubscribe(): void } | null = null;

  override start(): void {
    const { bus, log } = this.deps;
    this.#subscription = bus.subscribe(passedPingSubject, (delivery) => {
      this.#answerPeer(delivery).catch((err: unknown) =>
        log.warn({ err }, 'cannot store a ping for another coordinator'),
      );
    });
    super.start();
  }

  override async stop(): Promise<void> {
    this.#subscription?.unsubscribe();
    await super.stop();
    const monitors = [...this.deps.held.values()].map(({ monitor }) => monitor);
    if (monitors.length > 0)
      this.deps.log.warn({ monitors }, 'stopping before these pings are stored');
  }

  /** False if there is no such heartbeat monitor. Throws as `recordPing` does. */
  async take(ping: Ping, method: string): Promise<boolean> {
    const { database, loop } = this.deps;
    try {
      const stored = await recordPing(database, ping, method);
      if (stored?.changes === true) loop.hasten(ping.monitor);
      return stored !== null;
    } catch (error) {
      if (isTransient(error)) this.hold(ping, method);
      throw error;
    }
  }

  /** Whether a coordinator that has the database answers. */
  hasWritingPeer(): Promise<boolean> {
    return this.deps.bus.request(passedPingSubject, NOTHING, PEER_ANSWERS_MS).then(
      () => true,
      () => false,
    );
  }

  async run(): Promise<void> {
    const { bus, loop, held } = this.deps;
    for (const [key, ping] of held) {
      if (this.isStopping) return;
      if (loop.canWrite) await this.#store(ping);
      else await bus.request(passedPingSubject, Buffer.from(JSON.stringify(ping)), PEER_STORES_MS);
      if (held.get(key) === ping) held.delete(key);
    }
  }

  /** For a ping that cannot be stored now. */
  hold(ping: Ping, method: string): void {
    const { held } = this.deps;
    // A monitor may demand POST, so another method must not displace that.
    const key = `${ping.monitor} ${method} ${ping.kind === 'start' ? 'start' : 'end'}`;
    if (ping.kind === 'log' || (held.get(key)?.atMs ?? 0) > ping.atMs) return;
    held.delete(key);
    held.set(key, { v: 1, ...ping, method });
    this.wake();
  }

  async #store(ping: PassedPing): Promise<void> {
    const { database, loop, log } = this.deps;
    try {
      if (await recordLatePing(database, ping, ping.method)) loop.hasten(ping.monitor);
    } catch (error) {
      if (isTransient(error)) throw error;
      log.warn({ err: error, monitor: ping.monitor }, 'a ping that was held is refused');
    }
  }

  async #answerPeer(delivery: Delivery): Promise<void> {
    if (!this.deps.loop.canWrite) return;
    const text = Buffer.from(delivery.data).toString();
    if (text !== '') await this.#store(passedPingParser.parseJson(text));
    delivery.respond(NOTHING);
  }
}
