/**
 * Notifies a channel when no coordinator has answered for five minutes. The orders come with
 * keepalives and are kept on disk, so this works after a restart without the server too.
 *
 * An order is idle while coordinators answer. Near the end of its wait, the agent tests its own
 * network; only if that has worked for a while, and the API is not ready either, does it send. The
 * alert is then open until a coordinator answers and the recovery is sent.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { machineId } from '@trustmonitor/bus';
import type { Outgoing } from '@trustmonitor/channels';
import {
  formatTimestamp,
  lastResortFileParser,
  type LastResortFile,
  type LastResortOrder,
  type LastResortOrders,
  type LastResortReport,
  type StandingJob,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AgentConfig } from '../config.ts';
import { writeDataFile } from '../data-directory.ts';
import { describeLoss, type Loss } from './message.ts';
import { Outside } from './outside.ts';

/** Times are in units of the delay. The standby covers for a sender that died with the server. */
const WAITS = { sender: 1, standby: 6, reserve: Infinity } as const;
/** After its network returns, an agent needs some seconds to reach the broker again. */
const SETTLE = 0.1;
const TICK = 1 / 30;
/** Receivers are tested in advance, so that `doctor` can name one that is out of reach. */
const RETEST = { reachable: 12, unreachable: 0.2 } as const;

interface Deps {
  readonly config: AgentConfig;
  readonly ca: string | undefined;
  readonly now: () => number;
  readonly log: Logger;
}

export class LastResort {
  /** The monitors that this agent sees failing while it is cut off. */
  listFailing: () => readonly Pick<StandingJob, 'monitor' | 'name'>[] = () => [];
  readonly #deps: Deps;
  readonly #outside: Outside;
  readonly #machine = machineId();
  readonly #delayMs: number;
  readonly #onlineSinceMs = new Map<string, number>();
  readonly #retryAtMs = new Map<string, number>();
  /** The channels whose turn is still running: a slow receiver delays only itself. */
  readonly #busy = new Set<string>();
  readonly #stop = new AbortController();
  #state: LastResortFile;
  #unreachable: LastResortReport['unreachable'] = [];
  #retestAtMs = 0;
  #answeredAtMs = performance.now();
  #since: string;
  /** Whether a coordinator has answered since the start, and since the last alert. */
  #isBack = false;
  #saving: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | null = null;

  private constructor(deps: Deps, state: LastResortFile) {
    this.#deps = deps;
    this.#state = state;
    this.#outside = new Outside(deps.config, deps.ca);
    this.#delayMs = deps.config.lastResortSeconds * 1_000;
    this.#since = formatTimestamp(deps.now());
    this.#schedule();
  }

  static async start(deps: Deps): Promise<LastResort> {
    let state: LastResortFile = { digest: '', orders: [], open: [] };
    const file = fileIn(deps.config);
    try {
      if (existsSync(file)) state = lastResortFileParser.parseJson(await readFile(file, 'utf8'));
    } catch {
      // The error could quote a secret.
      deps.log.warn({ file }, 'the last-resort orders are unreadable; waiting for new ones');
    }
    return new LastResort(deps, state);
  }

  get #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  get report(): LastResortReport {
    return { digest: this.#state.digest, machine: this.#machine, unreachable: this.#unreachable };
  }

  /** A coordinator has answered at `receivedAt`, perhaps with new orders. */
  noteAnswer(receivedAt: string, orders: LastResortOrders | undefined): void {
    this.#answeredAtMs = performance.now();
    this.#since = receivedAt;
    this.#isBack = true;
    this.#onlineSinceMs.clear();
    if (orders === undefined) return;
    this.#retestAtMs = 0;
    this.#save(orders);
    this.#schedule();
  }

  stop(): Promise<void> {
    this.#stop.abort();
    if (this.#timer !== null) clearTimeout(this.#timer);
    return this.#saving;
  }

  #schedule(): void {
    const { orders, open } = this.#state;
    if (this.#timer !== null || this.#isStopped || orders.length + open.length === 0) return;
    this.#timer = setTimeout(() => void this.#tick(), this.#delayMs * TICK).unref();
  }

  async #tick(): Promise<void> {
    try {
      const { orders, open } = this.#state;
      const all = [...orders, ...open.map(({ order }) => order)];
      for (const id of new Set(all.map(({ channel }) => channel.id))) void this.#serve(id);
      if (performance.now() >= this.#retestAtMs) await this.#testReceivers();
    } catch (error) {
      this.#deps.log.error({ err: error }, 'the last-resort alert failed');
    }
    this.#timer = null;
    this.#schedule();
  }

  /** Never rejects. */
  async #serve(channel: string): Promise<void> {
    if (this.#busy.has(channel)) return;
    this.#busy.add(channel);
    try {
      const alert = this.#state.open.find(({ order }) => order.channel.id === channel);
      if (alert !== undefined && this.#isBack) await this.#resolve(alert);
      const order = this.#state.orders.find((one) => one.channel.id === channel);
      if (order !== undefined) await this.#alertIfDue(order);
    } catch (error) {
      this.#deps.log.error({ err: error, channel }, 'the last-resort alert failed');
    }
    this.#busy.delete(channel);
    this.#schedule();
  }

  async #alertIfDue(order: LastResortOrder): Promise<void> {
    const { log } = this.#deps;
    const channel = order.channel.id;
    const settleMs = this.#delayMs * SETTLE;
    const leftMs = () => this.#answeredAtMs + this.#delayMs * WAITS[order.role] - performance.now();
    const isOpen = this.#state.open.some((one) => one.order.channel.id === channel);
    if (isOpen || leftMs() > settleMs) return;
    const since = this.#since;
    const failing = this.listFailing().flatMap(({ monitor, name }) =>
      order.monitors?.includes(monitor) === false ? [] : name,
    );
    const message = this.#message(order.role === 'sender' ? 'lost' : 'reminder', since, failing);
    const reason = await this.#outside.whyOffline(order, message);
    if (reason !== null) {
      this.#onlineSinceMs.delete(channel);
      log.warn({ channel, reason }, 'no last-resort alert: this agent’s own network fails');
      return;
    }
    const onlineSinceMs = this.#onlineSinceMs.getOrInsertComputed(channel, () => performance.now());
    const notBeforeMs = Math.max(onlineSinceMs + settleMs, this.#retryAtMs.get(channel) ?? 0);
    if (performance.now() < notBeforeMs) return;
    if (await this.#outside.isServerWatching(order)) {
      this.#onlineSinceMs.delete(channel);
      log.warn(
        { channel },
        'no last-resort alert: the server is ready, only this agent is cut off',
      );
      return;
    }
    if (leftMs() > 0 || this.#isStopped) return;
    this.#isBack = false;
    if (await this.#send(order, message))
      this.#save({ open: [...this.#state.open, { order, since }] });
  }

  async #resolve(alert: LastResortFile['open'][number]): Promise<void> {
    if (performance.now() < (this.#retryAtMs.get(alert.order.channel.id) ?? 0)) return;
    // The channel may have got a new secret, or have been removed.
    const order = this.#state.orders.find(({ channel }) => channel.id === alert.order.channel.id);
    const isSent = await this.#send(order ?? alert.order, this.#message('back', alert.since));
    if (isSent || order === undefined)
      this.#save({ open: this.#state.open.filter((one) => one !== alert) });
  }

  /** A partial or unconfirmed delivery counts, so that nobody gets a duplicate. */
  async #send(order: LastResortOrder, message: Outgoing): Promise<boolean> {
    const names = { channel: order.channel.id, type: message.payload.type };
    const delivery = await this.#outside.send(order, message, this.#stop.signal);
    if (
      delivery.ok ||
      delivery.retry === 'unconfirmed' ||
      (delivery.refusedFor ?? delivery.receipts) !== undefined
    ) {
      this.#deps.log.warn(names, 'last-resort message sent');
      return true;
    }
    const pauseMs = this.#delayMs * (delivery.retry === 'soon' ? SETTLE : 1);
    this.#retryAtMs.set(names.channel, performance.now() + pauseMs);
    this.#deps.log.error({ ...names, error: delivery.error }, 'last-resort message not delivered');
    return false;
  }

  async #testReceivers(): Promise<void> {
    const { orders, digest } = this.#state;
    const message = this.#message('lost', this.#since);
    const found = await Promise.all(
      orders.map(async (order) => {
        const reason = await this.#outside.whyUnreachable(order, message);
        return reason === null ? [] : [{ channel: order.channel.id, reason: reason.slice(0, 400) }];
      }),
    );
    this.#unreachable = found.flat();
    const wait = this.#unreachable.length === 0 ? RETEST.reachable : RETEST.unreachable;
    if (digest === this.#state.digest) this.#retestAtMs = performance.now() + this.#delayMs * wait;
  }

  #message(phase: Loss['phase'], since: string, failing: readonly string[] = []): Outgoing {
    const { network, agent } = this.#deps.config;
    return describeLoss({ network, agent, since, phase, failing, nowMs: this.#deps.now() });
  }

  /** With a full disk, the orders still hold until the agent restarts. */
  #save(change: Partial<LastResortFile>): void {
    const state = (this.#state = { ...this.#state, ...change });
    if (this.#isStopped) return;
    const text = state.orders.length + state.open.length === 0 ? null : JSON.stringify(state);
    this.#saving = this.#saving
      .then(() => writeDataFile(fileIn(this.#deps.config), text))
      .catch((err: unknown) => this.#deps.log.warn({ err }, 'cannot store the last-resort orders'));
  }
}

const fileIn = ({ dataDirectory }: AgentConfig): string => join(dataDirectory, 'last-resort.json');
