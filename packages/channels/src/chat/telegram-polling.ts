/** Telegram's long polling: https://core.telegram.org/bots/api#getupdates */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { pick, pickText } from '../pick.ts';
import { callTelegram, TELEGRAM_API } from '../senders/telegram.ts';
import { cut } from '../text.ts';
import {
  nameIssuer,
  type ChatUser,
  type ClickReply,
  type Disconnection,
  type Listening,
} from './connection.ts';

type Channel = OpenedChannel<'telegram'>;

/** Shorter than the idle time after which proxies usually close a connection. */
const POLL_SECONDS = 25;
/** A server that does not hold a poll open must not be asked in a busy loop. */
const IDLE_POLL_MS = 1_000;
const MAX_UPDATES = 20;
/** Of `answerCallbackQuery`. */
const MAX_REPLY = 200;
const MAX_WAITING_LINKS = 1_000;

export const pollTelegram = (channel: Channel, listening: Listening): Promise<Disconnection> =>
  new Poller(channel, listening).run();

/**
 * The reply to a click cannot hold a link, and a bot cannot begin a private chat. So the reply opens that chat,
 * where the user's app sends `/start`, and the bot answers with the link.
 */
class Poller {
  readonly #channel: Channel;
  readonly #listening: Listening;
  /** By user, until their `/start`. Whoever has pressed no button learns nothing of the server. */
  readonly #links = new Map<string, ClickReply>();
  #bot = '';

  constructor(channel: Channel, listening: Listening) {
    this.#channel = channel;
    this.#listening = listening;
  }

  async run(): Promise<Disconnection> {
    const me = await this.#call('getMe', {});
    if (!me.delivery.ok) return me.delivery;
    this.#bot = pickText(me.result, 'username');
    // The first polls return at once. They fetch what has waited, and show that no webhook is in the way.
    for (let [offset, timeout] = [0, 0]; ;) {
      const [before, nextAt] = [offset, performance.now() + IDLE_POLL_MS];
      const { delivery, result } = await this.#call('getUpdates', {
        offset,
        timeout,
        limit: MAX_UPDATES,
        // Telegram's default. It keeps any other list for the bot, also for the next program that polls it.
        allowed_updates: [],
      });
      if (!delivery.ok) return delivery;
      if (!Array.isArray(result)) throw new Error('the response to getUpdates lists no updates');
      for (const update of result) {
        await this.#takeClick(pick(update, 'callback_query'));
        await this.#takeStart(pick(update, 'message'));
        // The next poll confirms it, so a crash before that loses no click.
        offset = Number(pick(update, 'update_id')) + 1;
      }
      const restMs = timeout === 0 || offset > before ? 0 : nextAt - performance.now();
      if (timeout === 0 && !(result.length >= MAX_UPDATES && offset > before)) {
        timeout = POLL_SECONDS;
        this.#listening.onOpen({ isShared: false });
      }
      if (restMs > 0) await sleep(restMs, undefined, { signal: this.#listening.signal });
    }
  }

  async #takeClick(query: unknown): Promise<void> {
    const [id, user] = [pickText(query, 'id'), this.#readUser(query)];
    if (id === '' || user.id === '') return;
    const reply = await this.#listening.onClick({ id, user, value: pickText(query, 'data') });
    if (reply === null) return;
    if (reply.url !== undefined) {
      if (this.#links.size >= MAX_WAITING_LINKS) this.#links.clear();
      this.#links.set(user.id, reply);
    }
    await this.#tell('answerCallbackQuery', {
      callback_query_id: id,
      ...(reply.url === undefined
        ? { text: cut(reply.text, MAX_REPLY), show_alert: true }
        : { url: `https://t.me/${this.#bot}?start=link` }),
    });
  }

  async #takeStart(message: unknown): Promise<void> {
    const text = pickText(message, 'text').toLowerCase();
    if (text === '/start' || text === `/start@${this.#bot.toLowerCase()}`)
      await this.#nameChat(message);
    else if (text === '/start link' && pick(message, 'chat', 'type') === 'private')
      await this.#sendLink(this.#readUser(message));
  }

  /** Polling consumes the update in which a person would look the id up. */
  async #nameChat(message: unknown): Promise<void> {
    const chat = pickText(message, 'chat', 'id');
    const topic =
      pick(message, 'is_topic_message') === true ? pickText(message, 'message_thread_id') : '';
    await this.#tell('sendMessage', {
      chat_id: chat,
      text: `chatId: ${chat}${topic && `\nthreadId: ${topic}`}`,
      ...(topic && { message_thread_id: Number(topic) }),
    });
  }

  async #sendLink({ id }: ChatUser): Promise<void> {
    const reply = this.#links.get(id);
    this.#links.delete(id);
    await this.#tell('sendMessage', {
      chat_id: id,
      text: reply ? `${reply.text}\n${reply.url}` : 'To get your link, press the button again.',
      link_preview_options: { is_disabled: true },
    });
  }

  #readUser(update: unknown): ChatUser {
    const read = (field: string): string => pickText(update, 'from', field);
    return {
      service: 'telegram',
      issuer: nameIssuer(this.#channel.apiUrl ?? TELEGRAM_API),
      id: read('id'),
      name: read('username') || `${read('first_name')} ${read('last_name')}`.trim(),
    };
  }

  async #tell(method: string, body: object): Promise<void> {
    const { delivery } = await this.#call(method, body);
    if (!delivery.ok) this.#listening.onWarning(delivery.error);
  }

  #call(method: string, body: object) {
    return callTelegram(this.#channel, method, body, { ...this.#listening, nowMs: Date.now() });
  }
}
