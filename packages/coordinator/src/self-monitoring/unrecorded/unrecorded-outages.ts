/**
 * Notifies outages while the database cannot be written, on every coordinator for its own monitors.
 *
 *     ready    -- no write for `afterMs` --> checking   spare rounds; outages go to every channel
 *     checking -- writes work again -------> ready      its alerts are closed; incidents take over
 *
 * Channels, silences and maintenance are those last read.
 */
import { randomUUID } from 'node:crypto';
import type { RoutingConfig } from '@trustmonitor/alerting';
import { isSelected, type Monitor } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import { listSome } from '../../alerts/channels/text.ts';
import { readRoutingConfig } from '../../alerts/config.ts';
import type { AgentRoster } from '../../fleet/agents.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';
import { Repeater } from '../../runtime/repeater.ts';
import { selectSealedChannels, type StoredChannel } from '../../store/channels.ts';
import { sendDirectly, type DirectParts } from '../notices/direct.ts';
import { failingMessages, recoveredMessages, type NoticeMessage } from '../notices/message.ts';
import type { Failing } from '../notices/notices.ts';
import { SpareRounds, type SpareOutage, type SpareRoundParts } from './spare-rounds.ts';

const READY_TICK_MS = 5_000;
const CHECKING_TICK_MS = 500;
/** Outages that begin together share a message. */
const GROUP_MS = 5_000;
const RETRY_MS = 10_000;
const MAX_ATTEMPTS = 360;
const MAX_DESCRIBED = 5;

export interface UnrecordedParts extends SpareRoundParts, DirectParts, TaskParts {
  readonly roster: SpareRoundParts['roster'] & Pick<AgentRoster, 'onUnrecordedVotes'>;
  readonly isUnwritable: () => boolean;
}

export class UnrecordedOutages {
  readonly #parts: UnrecordedParts;
  readonly #afterMs: number;
  readonly #repeater = new Repeater(async () => {
    try {
      await this.#tick();
    } catch (error) {
      this.#parts.log.warn({ err: error }, 'cannot watch for outages without the database');
    }
    return this.#awaySince === null ? READY_TICK_MS : CHECKING_TICK_MS;
  });
  #channels: readonly StoredChannel[] = [];
  #routing: RoutingConfig | null = null;
  #awaySince: number | null = null;
  #rounds: SpareRounds | null = null;
  #groupedAt = -Infinity;
  readonly #notified = new Map<string, Failing>();
  /** Each channel's messages go out in order. */
  readonly #sending = new Map<string, Promise<void>>();
  #isStopped = false;

  constructor(parts: UnrecordedParts, afterMs: number) {
    this.#parts = parts;
    this.#afterMs = afterMs;
    parts.roster.onUnrecordedVotes = (agent, votes) =>
      this.#rounds?.take(agent, votes, parts.clock());
  }

  start(): void {
    this.#repeater.start();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#repeater.stop();
  }

  async #tick(): Promise<void> {
    const { isUnwritable, clock } = this.#parts;
    if (!isUnwritable()) {
      this.#awaySince = null;
      this.#rounds = null;
      const after = 'Checks are recorded again. An outage that continues opens an incident';
      this.#close([...this.#notified.values()], after);
      await within(READY_TICK_MS, this.#refresh(), () => undefined);
      return;
    }
    const now = performance.now();
    this.#awaySince ??= now;
    if (now - this.#awaySince < this.#afterMs) return;
    this.#rounds ??= new SpareRounds(this.#parts);
    this.#rounds.tick(clock());
    if (now - this.#groupedAt < GROUP_MS) return;
    this.#groupedAt = now;
    this.#notify(this.#rounds.outages);
  }

  async #refresh(): Promise<void> {
    const { database, clock } = this.#parts;
    this.#channels = await selectSealedChannels(database);
    this.#routing = await readRoutingConfig(database, clock());
  }

  #notify(outages: readonly SpareOutage[]): void {
    const { clock, apiUrl } = this.#parts;
    const down = new Set(outages.map(({ monitor }) => monitor.id));
    const over = [...this.#notified.values()].filter(({ subject }) => !down.has(subject));
    this.#close(over, 'No longer down, not yet recorded');
    const begun = outages.filter(
      ({ monitor }) => !this.#notified.has(monitor.id) && !this.#isMuted(monitor),
    );
    const notices = begun.map(({ monitor, reason }): Failing => {
      const detail = `${monitor.name} is down${reason === '' ? '' : ` (${reason})`}`;
      const key = { topic: 'outage.unrecorded', subject: monitor.id } as const;
      return { ...key, detail, blinds: false, sinceMs: clock(), isNotified: true };
    });
    for (const notice of notices) this.#notified.set(notice.subject, notice);
    for (const message of failingMessages(notices, clock(), apiUrl)) {
      const what =
        notices.length > MAX_DESCRIBED
          ? `${notices.length} monitors are down: ${listSome(message.subjects)}`
          : message.summary;
      const summary = `${what}. Not yet recorded, because the database cannot be written`;
      this.#send({ ...message, summary });
    }
  }

  #close(notices: readonly Failing[], words: string): void {
    for (const { subject } of notices) this.#notified.delete(subject);
    for (const message of recoveredMessages(notices, this.#parts.clock(), this.#parts.apiUrl)) {
      this.#send({ ...message, summary: `${words}: ${listSome(message.subjects)}` });
    }
  }

  #isMuted(monitor: Monitor): boolean {
    if (this.#routing === null) return false;
    const atMs = this.#parts.clock();
    const isSilenced = this.#routing.silences.some(
      ({ match, fromMs, untilMs }) =>
        fromMs <= atMs && atMs < untilMs && isSelected(monitor, match),
    );
    return isSilenced || this.#routing.mutesOf(monitor, atMs).length > 0;
  }

  #send(payload: NoticeMessage): void {
    this.#parts.log.warn({ monitors: payload.subjects.length }, payload.summary);
    const message = { id: randomUUID(), payload, createdAt: new Date(payload.at) };
    for (const channel of this.#channels) {
      const send = async (): Promise<void> => {
        for (let attempt = 0; attempt < MAX_ATTEMPTS && !this.#isStopped; attempt++) {
          if (await sendDirectly(channel, message, this.#parts)) return;
          await new Promise((resolve) => setTimeout(resolve, RETRY_MS).unref());
        }
      };
      const { id } = channel.definition;
      this.#sending.set(id, (this.#sending.get(id) ?? Promise.resolve()).then(send));
    }
  }
}
