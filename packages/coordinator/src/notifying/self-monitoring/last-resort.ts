/**
 * Gives agents what they need to notify a channel when the server is lost: those that the channel names in `lastResort`,
 * or else the operator's own on other machines. Every coordinator hears every keepalive, so all of them assign the same turns.
 */
import { createHmac } from 'node:crypto';
import { machineId } from '@trustmonitor/bus';
import { canonicalText } from '@trustmonitor/evidence';
import {
  channelKindOf,
  isEphemeral,
  isPush,
  type LastResortOrder,
  type LastResortOrders,
  type LastResortReport,
  type LastResortStatus,
  type OpenedChannel,
} from '@trustmonitor/protocol';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Endpoint } from '../../platform/runtime/environment.ts';
import { readStoredSwitch } from './recovery/stored-switch.ts';
import { Reach } from '../../platform/teams/index.ts';
import {
  isOnlyCarrier,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';
import type { AgentRoster } from '../../core/agents/roster.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';

/** Orders travel in the answer to a keepalive. */
const MAX_VISIBLE = 2_000;
/** Each gets the channels' secrets, so no more are chosen than can send. */
const DEFAULT_AGENTS = 2;
/** Of the channels without `lastResort`. Those outside teams come first. */
const DEFAULT_CHANNELS = 20;
const TURNS = ['sender', 'standby'] as const;

interface Deps extends TaskDeps {
  readonly secretBox: SecretBox;
  readonly apiUrl: string;
  readonly keyRings: Pick<KeyRings, 'ring'>;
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

  /** The agents that may stand in for a missing `lastResort`, by name. */
  #candidates: readonly string[] = [];
  /** The dead man's switch that was set through the API. It is kept in memory, to be known without the database. */
  storedSwitch: Endpoint | null = null;

  async run(): Promise<void> {
    const { database, secretBox } = this.deps;
    const poll = polled(database);
    const [stored, storedSwitch] = await Promise.all([
      selectSealedChannels(poll),
      readStoredSwitch(poll, secretBox),
    ]);
    this.storedSwitch = storedSwitch;
    const candidates = this.#findCandidates();
    const named = stored.filter(({ definition }) => definition.lastResort?.length);
    const visible = new Map<string, string[]>();
    for (const { definition } of named) {
      const among = await (await reachOfChannel(poll, definition.id)).ids(database);
      if (among !== null) visible.set(definition.id, among.toSorted().slice(0, MAX_VISIBLE));
    }
    const unnamed = stored.filter((one) => !one.definition.lastResort && !isOnlyCarrier(one));
    if (candidates.length === 0) unnamed.length = 0;
    for (const { definition } of unnamed) {
      if ((await reachOfChannel(poll, definition.id)) !== Reach.ALL) visible.set(definition.id, []);
    }
    const ofTeam = ({ definition }: StoredChannel) => Number(visible.has(definition.id));
    const others = unnamed.toSorted((a, b) => ofTeam(a) - ofTeam(b)).slice(0, DEFAULT_CHANNELS);
    this.#channels = [...named, ...others].map((one) => unsealChannel(one, secretBox));
    [this.#visible, this.#candidates] = [visible, candidates];
  }

  /**
   * Only agents that the root has vouched for, in regions that nobody else operates, get secrets unasked. So neither a
   * join token nor a client's private region is a way to them.
   */
  #findCandidates(): string[] {
    const { ring } = this.deps.keyRings;
    const own = [null, ...ring.trustedKeysOf('coordinator-report').map(({ operator }) => operator)];
    const agents = ring
      .trustedKeysOf('agent-vote')
      .filter((key) => !isPush(key) && ring.vouchesFor(key.kid) && own.includes(key.operator))
      .flatMap(({ agent }) => agent ?? [])
      .filter((agent) => !isEphemeral({ agent }) && !this.#isOnServer(agent));
    return [...new Set(agents)].toSorted();
  }

  /** Chosen at each use: orders that were withdrawn until the next run would miss a coordinator that keeps crashing. */
  get #defaultAgents(): string[] {
    return this.#candidates
      .values()
      .filter((agent) => this.deps.roster.isAlive(agent) && !this.#isOnServer(agent))
      .take(DEFAULT_AGENTS)
      .toArray();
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
    const digests = new Map<string, string>();
    return (this.#channels ?? []).flatMap((channel) =>
      this.#inTurn(channel).flatMap((agent) => {
        const due = digests.getOrInsertComputed(agent, () => this.#ordersFor(agent).digest);
        const isCurrent = this.#reports.get(agent)?.digest === due;
        const problem =
          this.#whyUnable(agent, channel) ?? (isCurrent ? null : 'it has not got the channel yet');
        // Nobody asked for a default agent, so one that cannot reach a private receiver is no problem to report.
        if (problem !== null && channel.lastResort === undefined) return [];
        const isOnServer = this.#isOnServer(agent);
        return { channel: channel.id, agent, isOnServer, ...(problem !== null && { problem }) };
      }),
    );
  }

  #ordersFor(agent: string): LastResortOrders {
    const { secretBox, apiUrl } = this.deps;
    const orders = (this.#channels ?? [])
      .filter(({ lastResort = this.#defaultAgents }) => lastResort.includes(agent))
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
    return (channel.lastResort ?? this.#defaultAgents).toSorted((a, b) => rank(a) - rank(b));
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
