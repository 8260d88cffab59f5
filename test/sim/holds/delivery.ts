/**
 * Carries the router's output of a night to the inboxes, by the coordinator's builder, outbox and sender. Services refuse messages
 * for a while, and the database leaves and returns. A second outbox in memory plays the database.
 */
import type { RoutingConfig } from '@trustmonitor/alerting';
import * as router from '@trustmonitor/alerting/routing';
import { formatTimestamp } from '@trustmonitor/protocol';
import { pino } from 'pino';
import {
  buildStories,
  type AlertMessage,
  type Message,
} from '../../../packages/coordinator/src/messages/story.ts';
import { writeMessages } from '../../../packages/coordinator/src/notifying/routing/router.ts';
import { SecretBox } from '../../../packages/coordinator/src/platform/runtime/secret-box.ts';
import { incidentMessage } from '../../../packages/coordinator/test/support/messages.ts';
import { Rng } from '../kernel/rng.ts';
import * as product from './delivery-parts.ts';
import type { Arrival } from './judge-delivery.ts';
import { CHANNELS, MINUTE, WEBHOOK } from './people.ts';
import type { Router } from './world.ts';

export type Parts = typeof product;

export interface Turn {
  readonly given: Parameters<Router['route']>;
  readonly routed: router.Routed;
}

/** A router that adds each of its turns to the list. */
export const recording = (turns: Turn[]): Router => ({
  ...router,
  route(...given) {
    const routed = router.route(...given);
    turns.push({ given, routed });
    return routed;
  },
});

/** Both in ms from the start of the night. */
export interface Troubles {
  readonly refuses: (inbox: string, ms: number) => boolean;
  readonly isDatabaseAway: (ms: number) => boolean;
}

/** Each can change every `everyMs`. All is well after three hours. */
export function drawTroubles(seed: number): Troubles {
  const everyMs = new Rng(seed, 'troubles').pick([10_000, MINUTE, 5 * MINUTE]);
  const isDrawn = (name: string, ms: number, chance: number): boolean =>
    ms < 180 * MINUTE && new Rng(seed, `${name} ${Math.floor(ms / everyMs)}`).chance(chance);
  return {
    refuses: (inbox, ms) => isDrawn(inbox, ms, 0.3),
    isDatabaseAway: (ms) => isDrawn('database', ms, 0.4),
  };
}

const TYPES: Readonly<Record<string, string>> = {
  pager: 'pagerduty',
  chat: 'slack',
  webhook: 'webhook',
};
const STORED = [...CHANNELS.keys(), WEBHOOK[0]].map((id) => ({
  definition: { id, type: TYPES[id] ?? 'twilio', to: ['+15005550100'] },
}));
const SNAPSHOT = {
  routing: { channels: STORED, people: [], teams: [] },
  memberships: new Map(),
  ended: new Map(),
};
const DEPS = {
  apiUrl: 'https://tm.example',
  log: pino({ level: 'silent' }),
  secretBox: new SecretBox(Buffer.alloc(32, 7)),
};
const REFUSAL = { ok: false, retry: 'soon', retryAfterSeconds: 20, error: 'HTTP 429' } as const;

class Coordinator {
  /** What the router has queued, and what has arrived. */
  readonly queued: Arrival[] = [];
  readonly arrived: Arrival[] = [];
  readonly #parts: Parts;
  readonly #troubles: Troubles;
  readonly #startMs: number;
  readonly #events = new Map<number, AlertMessage>();
  /** Also those that have ended. */
  readonly #alerts = new Map<string, router.AlertState>();
  #turn: Turn;
  #atMs: number;
  readonly #stored: ReturnType<Coordinator['openOutbox']>;
  /** While the database is away: the outbox in memory, and the router's state that the database has kept. */
  #away: (ReturnType<Coordinator['openOutbox']> & { readonly kept: router.RoutingState }) | null =
    null;

  constructor(parts: Parts, troubles: Troubles, first: Turn) {
    [this.#parts, this.#troubles, this.#turn] = [parts, troubles, first];
    this.#atMs = this.#startMs = first.given[1].atMs;
    this.#stored = this.openOutbox();
  }

  openOutbox() {
    const clock = () => this.#atMs;
    const store = new this.#parts.MemoryOutbox(clock);
    const directory = this.#parts.memoryDirectory({
      ...{ clock, snapshot: () => SNAPSHOT },
      alerts: { find: (by: string, names: string[]) => Promise.resolve(this.#find(by, names)) },
      store: { findAlert: (key: string) => this.#alerts.get(key), configAt: () => this.#config },
    } as never);
    const send = (to: (typeof STORED)[0], { payload }: { payload: Message }) => {
      const inbox = to.definition.id;
      if (this.#troubles.refuses(inbox, this.#atMs - this.#startMs))
        return Promise.resolve(REFUSAL);
      this.arrived.push(...this.#read(inbox, payload));
      return Promise.resolve({ ok: true });
    };
    const deps = { ...DEPS, store, directory, send, clock, random: () => 0.5 };
    return { store, sender: new this.#parts.OutboxSender(deps as never) };
  }

  get #config(): RoutingConfig {
    return this.#turn.given[2];
  }

  #find(by: string, names: readonly string[]) {
    return [...this.#alerts.values()].flatMap((state) => {
      const { facts, over, member, acknowledged } = state;
      const monitor = facts.kind === 'incident' && over === null ? facts.monitor?.id : undefined;
      const own = {
        key: [facts.key, `flapping/${monitor}`],
        monitor: [monitor],
        group: [over ?? member?.group],
      }[by];
      if (facts.kind === 'flapping' || !names.some((name) => own?.includes(name))) return [];
      const isAckInherited = acknowledged?.isInherited === true;
      return {
        id: facts.key,
        facts,
        state,
        ack: acknowledged,
        isAckInherited,
        resolvedAtMs: over?.atMs ?? null,
      };
    });
  }

  #read(inbox: string, payload: Message): Arrival[] {
    const parts = payload.type === 'alerts.grouped' ? payload.alerts : [payload];
    return buildStories(payload).map(({ alert: action, keys: [key = ''], isQuiet, subject }, i) => {
      const { type, at, others, group } = parts[i] as {
        group?: { id: string };
        type: string;
        at: string;
        others?: { monitors: { id: string }[] };
      };
      const names = [subject, ...(others?.monitors.map(({ id }) => id) ?? [])];
      const isPage = action === 'open' && isQuiet !== true;
      const news = `${type} ${at}`;
      return { atMs: this.#atMs, inbox, key, action, isPage, names, group: group?.id, news };
    });
  }

  /** Sends what is due before that time. */
  async waitUntil(untilMs: number): Promise<void> {
    for (;;) {
      const { store, sender } = this.#away ?? this.#stored;
      const dueInMs = Math.min(...(await store.listDue()).map((one) => one.dueInMs));
      if (this.#atMs + dueInMs >= untilMs && dueInMs > 0) break;
      this.#atMs += dueInMs;
      await sender.sendDue();
    }
    this.#atMs = untilMs;
  }

  async take(turn: Turn): Promise<void> {
    const {
      given: [before, { atMs, news }],
      routed,
    } = turn;
    await this.waitUntil(atMs);
    await this.#followDatabase(before);
    this.#turn = turn;
    for (const one of [...routed.ended, ...routed.state.alerts.values()])
      this.#alerts.set(one.facts.key, one);
    for (const { id, step, facts } of news) {
      const monitor = { id: facts.monitor!.id, name: facts.monitor!.id, target: '' };
      const ack = facts.ack && { acknowledged: { by: 'ada', note: null } };
      const verdict = step === 'resolved' ? 'up' : 'down';
      const fields = {
        incident: facts.key,
        at: formatTimestamp(atMs),
        monitor,
        verdict,
        ...ack,
      } as const;
      this.#events.set(id, incidentMessage({ type: `incident.${step}`, ...fields }));
    }
    this.queued.push(...(await this.#queue(routed.sends)));
  }

  async #queue(sends: router.Routed['sends']): Promise<Arrival[]> {
    const [atMs, config, { given, routed }] = [this.#atMs, this.#config, this.#turn];
    const input = {
      ...{ before: given[0], config, atMs },
      readMessages: () => Promise.resolve(this.#events),
      loadCompletions: () => Promise.resolve((message: AlertMessage) => message),
    };
    const drafts = await writeMessages({ ...routed, sends }, input as never, DEPS as never);
    const messages = drafts.map((draft) => this.#parts.prepareDraft(draft, config, atMs));
    await (this.#away ?? this.#stored).store.add(messages);
    return messages.flatMap(({ channels, payload }) =>
      this.#read(channels[0]!, payload as Message),
    );
  }

  /** What waits goes to the other outbox. The router over the database then sends what it still has in its batches. */
  async #followDatabase(state: router.RoutingState): Promise<void> {
    const away = this.#away;
    if (this.#troubles.isDatabaseAway(this.#atMs - this.#startMs) === (away !== null)) return;
    this.#away = away ? null : { ...this.openOutbox(), kept: state };
    const [from, to] = [(away ?? this.#stored).store, (this.#away ?? this.#stored).store];
    for (const message of from.listWaiting()) to.adopt({ ...message, id: `${message.id}+` });
    from.dropWaiting();
    for (const { inbox, key } of this.arrived) to.noteTold(inbox, [key]);
    if (away === null) return;
    const { groups } = this.#parts.mergeHandover(away.kept, {
      groups: away.kept.groups,
      monitors: state.monitors,
    });
    await this.#queue(
      [...groups.values()].map(({ channel, pending }) => ({ channel, items: pending })),
    );
  }
}

export async function deliverNight(turns: readonly Turn[], troubles: Troubles, parts = product) {
  const coordinator = new Coordinator(parts, troubles, turns[0]!);
  for (const turn of turns) await coordinator.take(turn);
  await coordinator.waitUntil(turns.at(-1)!.given[1].atMs + 1);
  return { queued: coordinator.queued, arrived: coordinator.arrived };
}
