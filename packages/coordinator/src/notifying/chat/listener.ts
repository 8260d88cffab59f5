/**
 * Holds a connection for each Slack app and Telegram bot whose messages have buttons. It is a leader task: Slack gives
 * a click to any one of an app's connections, and Telegram allows one poll at a time. Connections outlast the database.
 */
import {
  identifyConnection,
  takesClicks,
  type ChatChannel,
  type Click,
  type ClickReply,
} from '@trustmonitor/channels';
import type { Logger } from 'pino';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { errorText } from '../../platform/runtime/errors.ts';
import {
  channelIdOf,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { polled } from '../../platform/store/has-rows.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import { chooseClient } from '../../recipients/channels/registry.ts';
import { hasPersonalButtons } from '../../recipients/on-call/chat-users-table.ts';
import {
  describeChannel,
  loadPeople,
  storedChannelsOf,
  withChannelNames,
} from '../../recipients/on-call/people.ts';
import type { Notice } from '../self-monitoring/notices/notices.ts';
import { ChatConnection } from './connection.ts';
import { takeClick, type ClickDeps } from './take-click.ts';

const TOPIC = 'chat.disconnected';
const MAX_REMEMBERED_CLICKS = 10_000;

interface Deps extends Omit<ClickDeps, 'memory'> {
  readonly memory: () => ClickDeps['memory'];
  /** For all but clicks. */
  readonly background: Queryable;
  readonly onAnswered: () => void;
  readonly log: Logger;
}

export class ChatListener extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'connect-chats', everyMs: 5_000 };
  readonly #connections = new Map<string, ChatConnection>();
  /** By channel: its connection, or why it can have none. Null until the channels are read. */
  #channels: Map<string, ChatConnection | string> | null = null;
  readonly #clicks = new Set<string>();
  #isRunning = false;

  get isInUse(): boolean {
    return this.#connections.size > 0;
  }

  /** True until each connection has reported the clicks that waited for it, or has failed. */
  get isStarting(): boolean {
    const connections = [...this.#connections.values()];
    return (
      this.#isRunning && (this.#channels === null || connections.some((one) => one.isStarting))
    );
  }

  override start(): void {
    this.#isRunning = true;
    super.start();
  }

  async run(): Promise<void> {
    const channels = new Map<string, ChatConnection | string>();
    for (const stored of await this.#readChannels()) {
      try {
        channels.set(channelIdOf(stored), this.#connect(stored));
      } catch (error) {
        channels.set(channelIdOf(stored), errorText(error));
      }
    }
    this.#channels = channels;
    await this.#closeExcept([...channels.values()]);
  }

  override async stop(): Promise<void> {
    this.#isRunning = false;
    await super.stop();
    this.#channels = null;
    await this.#closeExcept([]);
  }

  /** `open`: the notices so far. They last until a coordinator that has taken over knows better. */
  async findNotices(open: readonly Notice[]): Promise<Notice[]> {
    const own = open.filter(({ topic }) => topic === TOPIC);
    if (this.#channels === null) return own;
    const lost = [...this.#channels].flatMap(([channel, one]) => {
      const error = typeof one === 'string' ? one : one.problem;
      return error === null ? [] : { channel, error };
    });
    const named = await withChannelNames(this.deps.background, lost);
    return [
      ...own.filter(({ subject }) => {
        const one = this.#channels?.get(subject);
        return typeof one === 'object' && one.isStarting;
      }),
      ...named.map(({ error, ...one }): Notice => {
        const detail = `The buttons of ${describeChannel(one)} do not work: ${error}`;
        return { topic: TOPIC, subject: one.channel, detail, blinds: false };
      }),
    ];
  }

  async #readChannels(): Promise<StoredChannel[]> {
    const { background: database } = this.deps;
    const poll = polled(database);
    const [shared, hasPersonal] = await Promise.all([
      selectSealedChannels(poll),
      hasPersonalButtons(poll),
    ]);
    const personal = hasPersonal ? storedChannelsOf(await loadPeople(database, shared)) : [];
    return [...shared, ...personal].filter(({ definition }) => takesClicks(definition));
  }

  #connect(stored: StoredChannel): ChatConnection {
    const { secretBox, clock, log } = this.deps;
    const channel = { ...unsealChannel(stored, secretBox), id: channelIdOf(stored) } as ChatChannel;
    // A private address that its owner may no longer reach needs a new connection, which the guard then refuses.
    const isGuarded = stored.isPublicOnly === true && channel.apiUrl !== undefined;
    const key = `${isGuarded} ${identifyConnection(channel)}`;
    const onClick = (click: Click) => this.#take(click);
    const connection =
      this.#connections.get(key) ??
      new ChatConnection(channel, { client: chooseClient(stored), onClick, clock, log });
    this.#connections.set(key, connection);
    return connection;
  }

  async #closeExcept(wanted: readonly unknown[]): Promise<void> {
    const unwanted = [...this.#connections].filter(([, one]) => !wanted.includes(one));
    for (const [key] of unwanted) this.#connections.delete(key);
    await Promise.all(unwanted.map(([, one]) => one.close()));
  }

  /** A repeat that comes late must not undo what happened in between, such as an escalation. */
  async #take(click: Click): Promise<ClickReply | null> {
    const { memory, onAnswered, log } = this.deps;
    const name = `${click.user.issuer} ${click.id}`;
    if (this.#clicks.has(name)) return null;
    const [oldest = ''] = this.#clicks.add(name);
    if (this.#clicks.size > MAX_REMEMBERED_CLICKS) this.#clicks.delete(oldest);
    try {
      return await takeClick({ ...this.deps, memory: memory() }, click);
    } catch (error) {
      log.error({ err: error }, 'cannot take a click');
      return { text: 'The server could not take your answer. Try again, or open the alert.' };
    } finally {
      onAnswered();
    }
  }
}
