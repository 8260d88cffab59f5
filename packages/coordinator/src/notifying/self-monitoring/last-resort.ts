/**
 * Gives the agents that a channel names in `lastResort` what they need to notify it when the server
 * is lost. Every coordinator hears every keepalive, so all of them assign the same turns.
 */
import { createHmac } from 'node:crypto';
import { machineId } from '@trustmonitor/bus';
import { canonicalText } from '@trustmonitor/evidence';
import {
  channelKindOf,
  type LastResortOrder,
  type LastResortOrders,
  type LastResortReport,
  type LastResortStatus,
  type OpenedChannel,
} from '@trustmonitor/protocol';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { selectSealedChannels } from '../../platform/store/channels.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';

/** Orders travel in the answer to a keepalive. */
const MAX_VISIBLE = 2_000;
const TURNS = ['sender', 'standby'] as const;

interface Deps extends TaskDeps {
  readonly secretBox: SecretBox;
  readonly apiUrl: string;
  readonly roster: Pick<AgentRoster, 'isAlive'>;
}

export class LastResortAssigner extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'assign-last-resort-alerts', everyMs: 10_000 };
  readonly #machine = machineId();
  readonly #reports = new Map<string, LastResortReport>();
  /** Null until they are read: agents then keep their orders. */
  #channels: readonly OpenedChannel[] | null = null;

  /** By team's channel: the monitors that it may know of. */
  #visible = new Map<string, string[]>();

  async run(): Promise<void> {
    const { database, secretBox } = this.deps;
    const channels = (await selectSealedChannels(polled(database)))
      .filter(({ definition }) => definition.lastResort !== undefined)
      .map((stored) => unsealChannel(stored, secretBox));
    const visible = new Map<string, string[]>();
    for (const { id } of channels) {
      const among = await (await reachOfChannel(polled(database), id)).ids(database);
      if (among !== null) visible.set(id, among.toSorted().slice(0, MAX_VISIBLE));
    }
    [this.#channels, this.#visible] = [channels, visible];
  }

  /** For an authenticated keepalive: the agent's orders, if it holds others. */
  answer(agent: string, report: LastResortReport): LastResortOrders | undefined {
    this.#reports.set(agent, report);
    if (this.#channels === null) return undefined;
    const due = this.#ordersFor(agent);
    return due.digest === report.digest ? undefined : due;
  }

  /** The machine of each agent that has named one. */
  get machines(): ReadonlyMap<string, string> {
    return new Map([...this.#reports].map(([agent, { machine }]) => [agent, machine]));
  }

  get agents(): LastResortStatus['agents'] {
    return (this.#channels ?? []).flatMap((channel) =>
      this.#inTurn(channel).map((agent) => {
        const isCurrent = this.#reports.get(agent)?.digest === this.#ordersFor(agent).digest;
        const problem =
          this.#whyUnable(agent, channel) ?? (isCurrent ? null : 'it has not got the channel yet');
        const isOnServer = this.#isOnServer(agent);
        return { channel: channel.id, agent, isOnServer, ...(problem !== null && { problem }) };
      }),
    );
  }

  #ordersFor(agent: string): LastResortOrders {
    const { secretBox, apiUrl } = this.deps;
    const orders = (this.#channels ?? [])
      .filter(({ lastResort = [] }) => lastResort.includes(agent))
      .map((channel): LastResortOrder => {
        // A standby cannot know whether the sender died with the server, so its message must be no second alert.
        const turns = channelKindOf(channel.type).traits.mergesByKey ? TURNS : TURNS.slice(0, 1);
        const role = turns[this.#inTurn(channel).indexOf(agent)] ?? 'reserve';
        const vapid = channel.type === 'webpush' && { vapid: vapidKeysOf(secretBox) };
        const monitors = this.#visible.get(channel.id);
        return { channel, role, apiUrl, ...vapid, ...(monitors && { monitors }) };
      });
    if (orders.length === 0) return { digest: '', orders };
    const hmac = createHmac('sha256', secretBox.deriveKey('last resort'));
    return { digest: hmac.update(canonicalText(orders)).digest('base64url'), orders };
  }

  /** The operator's order, but last those that cannot send, and before them those that would die with us. */
  #inTurn(channel: OpenedChannel): string[] {
    const rank = (agent: string): number =>
      this.#whyUnable(agent, channel) === null ? Number(this.#isOnServer(agent)) : 2;
    return (channel.lastResort ?? []).toSorted((a, b) => rank(a) - rank(b));
  }

  #isOnServer(agent: string): boolean {
    return this.#reports.get(agent)?.machine === this.#machine;
  }

  #whyUnable(agent: string, { id }: OpenedChannel): string | null {
    if (!this.deps.roster.isAlive(agent)) return 'no agent of that name is connected';
    const report = this.#reports.get(agent);
    if (report === undefined) return 'it needs release 0.3.0 or later';
    return report.unreachable.find(({ channel }) => channel === id)?.reason ?? null;
  }
}
