/** The connections of the last-resort alert. Receivers are guarded like the targets of checks. */
import type { Delivery, Outgoing } from '@trustmonitor/channels';
import { OutboundClient } from '@trustmonitor/outbound';
import { createGuard } from '@trustmonitor/probes';
import type { LastResortOrder, OpenedChannel } from '@trustmonitor/protocol';
import type { AgentConfig } from '../config.ts';
import { messageOf } from '../errors.ts';
import { awaitAnyAnswer, describeMisses } from '../vitals/controls/control.ts';
import { askEndpoint } from '../vitals/controls/endpoints.ts';

/** For tests of the way. A delivery waits as long as its transport does. */
const TIMEOUT_MS = 15_000;
const MAX_ANSWER_BYTES = 16_384;

export class Outside {
  readonly #config: AgentConfig;
  readonly #receivers: OutboundClient;
  readonly #server: OutboundClient;

  /** `ca`: the authorities trusted for the server. */
  constructor(config: AgentConfig, ca: string | undefined) {
    this.#config = config;
    this.#receivers = new OutboundClient({ guard: createGuard({ allow: config.allowTargets }) });
    this.#server = new OutboundClient({ ca });
  }

  /** Loads the channel types at first use: most agents never need them. */
  async send(order: LastResortOrder, message: Outgoing, signal: AbortSignal): Promise<Delivery> {
    const { deliver } = await import('@trustmonitor/channels');
    return deliver(order.channel as OpenedChannel, message, this.#attempt(order, message, signal));
  }

  /** Null if the receiver takes connections. */
  async whyUnreachable(order: LastResortOrder, message: Outgoing): Promise<string | null> {
    const { whyUnreachable } = await import('@trustmonitor/channels');
    const channel = order.channel as OpenedChannel;
    const attempt = this.#attempt(order, message, AbortSignal.timeout(TIMEOUT_MS));
    return whyUnreachable(channel, message, attempt).catch(messageOf);
  }

  /** Null if the agent's own network works, as the receiver and one of `TM_CANARIES` show. */
  async whyOffline(order: LastResortOrder, message: Outgoing): Promise<string | null> {
    const asked = (this.#config.canaries ?? []).map((one) => askEndpoint(one, () => true));
    const misses = (await awaitAnyAnswer(asked)) ?? [];
    if (misses.length > 0) return `connectivity checks fail: ${describeMisses(misses)}`;
    return this.whyUnreachable(order, message);
  }

  /** If so, only this agent is cut off from the broker, and the coordinator notifies of that. */
  async isServerWatching({ apiUrl }: LastResortOrder): Promise<boolean> {
    try {
      const url = `${(this.#config.apiUrl ?? apiUrl).replace(/\/+$/, '')}/readyz?scope=all`;
      const reply = await this.#server.request(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
      const health = JSON.parse(String(await reply.start(MAX_ANSWER_BYTES))) as {
        status?: unknown;
      };
      return reply.ok && health.status === 'ok';
    } catch {
      return false;
    }
  }

  #attempt({ vapid }: LastResortOrder, { createdAt }: Outgoing, signal: AbortSignal) {
    return { signal, vapid, client: this.#receivers, nowMs: createdAt.getTime() };
  }
}
