/** Telegram's Bot API, with the rules and the words of `Client.cpp` in tdlib/telegram-bot-api. */
import type { IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { startApi, type ChatMock, type Fields, type Posted } from './chat.ts';
import type { Answer } from './service.ts';

const [CHAT, BOT, TOKEN] = [-1001234, 'example_bot', '123456:notARealTokenNotARealToken'];
const MAX = { text: 4_096, callbackBytes: 64, callbackText: 200 };
const WEBHOOK = "Conflict: can't use getUpdates method while webhook is active";

const accept = (result: unknown): Answer => ({ status: 200, body: { ok: true, result } });
const refuse = (status: number, description: string, parameters?: object): Answer => ({
  status,
  body: { ok: false, error_code: status, description, parameters },
});

function readContent({ text, reply_markup: markup }: Fields): Pick<Posted, 'text' | 'buttons'> {
  type Markup = { inline_keyboard: { text: string; callback_data: string }[][] } | undefined;
  const buttons = (markup as Markup)?.inline_keyboard.flat() ?? [];
  return {
    text: String(text),
    buttons: Object.fromEntries(buttons.map((one) => [one.text, one.callback_data])),
  };
}

class TelegramMock implements ChatMock {
  channel = {};
  isTerse = false;
  readonly posts: Posted[] = [];
  readonly calls: string[] = [];
  readonly whispers: ChatMock['whispers'] = [];
  readonly faults: string[] = [];
  readonly limited = new Set<string>();
  readonly methods = { send: 'sendMessage', edit: 'editMessageText' };
  /** The kinds of updates that the last poll has asked for. Empty for the default. */
  allowedUpdates: unknown = [];
  /** They stay until a poll's offset is above their id. */
  #updates: { update_id: number }[] = [];
  #lastId = 500;
  #poll: ((answer: Answer) => void) | null = null;
  /** The users of the clicks that have had no answer. */
  readonly #queries = new Map<string, string>();
  /** A bot can write only to those who have written to it. */
  readonly #started = new Set<string>();
  #isBlocked = false;

  async start(): Promise<this> {
    const { url } = await startApi((...asked) => this.#answer(...asked));
    const bot = { chatId: String(CHAT), botToken: TOKEN, apiUrl: url };
    this.channel = { type: 'telegram', ...bot, buttons: true };
    return this;
  }

  countConnections(): number {
    return this.#poll === null ? 0 : 1;
  }

  click(post: Posted, data: string, user: string): () => void {
    const id = `9${this.#lastId}`;
    const message = { message_id: Number(post.id), chat: { id: CHAT, type: 'supergroup' } };
    const report = (): void =>
      this.#add({ callback_query: { id, from: writeUser(user), message, data } });
    this.#queries.set(id, user);
    report();
    return report;
  }

  /** As another program's webhook does. */
  block(isBlocked: boolean): void {
    this.#isBlocked = isBlocked;
    if (isBlocked) this.#poll?.(refuse(409, 'Conflict: terminated by setWebhook request'));
  }

  /** As another program's poll does. */
  interrupt(): void {
    this.#poll?.(refuse(409, 'Conflict: terminated by other getUpdates request'));
  }

  write(user: string, text: string): void {
    this.#started.add(user);
    this.#add({ message: { from: writeUser(user), chat: { id: +user, type: 'private' }, text } });
  }

  writeInTopic(topic: number, text: string): void {
    const place = { is_topic_message: true, message_thread_id: topic };
    const chat = { id: CHAT, type: 'supergroup' };
    this.#add({ message: { from: writeUser('1'), chat, ...place, text } });
  }

  #add(update: object): void {
    this.#updates.push({ update_id: ++this.#lastId, ...update });
    this.#poll?.(accept(this.#updates));
  }

  #answer(method: string, fields: Fields, request: IncomingMessage): Answer | Promise<Answer> {
    this.calls.push(method);
    if (request.url !== `/bot${TOKEN}/${method}`) return refuse(401, 'Unauthorized');
    if (this.limited.delete(method))
      return refuse(429, 'Too Many Requests: retry after 1', { retry_after: 1 });
    if (method === 'getMe') return accept({ id: 123456, is_bot: true, username: BOT });
    if (method === 'getUpdates') return this.#getUpdates(fields, request);
    if (method === 'answerCallbackQuery') return this.#answerClick(fields);
    const { text, buttons } = readContent(fields);
    if (text.replace(/<[^>]*>/g, '').length > MAX.text) return this.#fault('message is too long');
    if (Object.values(buttons).some((one) => Buffer.byteLength(one) > MAX.callbackBytes))
      return this.#fault('BUTTON_DATA_INVALID');
    if (method === this.methods.send) return this.#send(fields);
    return method === this.methods.edit ? this.#edit(fields) : refuse(404, 'Not Found');
  }

  #fault(words: string): Answer {
    this.faults.push(words);
    return refuse(400, `Bad Request: ${words}`);
  }

  #getUpdates(fields: Fields, { socket }: IncomingMessage): Answer | Promise<Answer> {
    const { offset, timeout, allowed_updates: allowed = this.allowedUpdates } = fields;
    this.allowedUpdates = allowed;
    if (this.#isBlocked) return refuse(409, WEBHOOK);
    if (this.#poll !== null) this.faults.push('two polls at once');
    this.interrupt();
    this.#updates = this.#updates.filter((one) => one.update_id >= Number(offset));
    if (this.#updates.length > 0 || timeout === 0) return accept(this.#updates);
    return new Promise((resolve) => {
      const end = (): void => this.#poll?.(accept([]));
      socket.once('close', end);
      this.#poll = (answer) => {
        socket.off('close', end);
        this.#poll = null;
        resolve(answer);
      };
    });
  }

  #answerClick({ callback_query_id: id, text = '', url }: Fields): Answer {
    const user = this.#queries.get(String(id));
    if (user === undefined) return this.#fault('query is too old or query ID is invalid');
    this.#queries.delete(String(id));
    if (String(text).length > MAX.callbackText) return this.#fault('MESSAGE_TOO_LONG');
    if (url === undefined) this.whispers.push({ user, text: String(text) });
    else {
      // No other address is allowed. The user's app opens the bot, and sends the parameter.
      const start = new RegExp(`^https://t\\.me/${BOT}\\?start=([\\w-]{1,64})$`).exec(
        url as string,
      );
      if (start === null) return this.#fault('URL_INVALID');
      this.write(user, `/start ${start[1]}`);
    }
    return accept(true);
  }

  #find(id: unknown): Posted | undefined {
    return this.posts.find((one) => Number(one.id) === id && !one.isDeleted);
  }

  #send(fields: Fields): Answer {
    const chat = String(fields['chat_id']);
    if (chat !== String(CHAT)) {
      if (!this.#started.has(chat))
        return refuse(403, "Forbidden: bot can't initiate conversation with a user");
      this.whispers.push({ user: chat, text: String(fields['text']) });
      return accept({ message_id: 1, chat: { id: Number(chat) } });
    }
    const reply = fields['reply_parameters'] as Fields | undefined;
    const parent = this.#find(reply?.['message_id']);
    if (reply && !parent && reply['allow_sending_without_reply'] !== true)
      return refuse(400, 'Bad Request: message to be replied not found');
    const id = this.posts.length + 1;
    const place = { id: String(id), parent: parent?.id ?? null, isInChannel: true };
    this.posts.push({ ...place, isDeleted: false, ...readContent(fields) });
    if (this.isTerse) return accept({ message_id: id, chat: { id: CHAT } });
    const quoted = parent && { reply_to_message: { message_id: Number(parent.id) } };
    return accept({ message_id: id, chat: { id: CHAT }, text: fields['text'], ...quoted });
  }

  #edit(fields: Fields): Answer {
    const post = this.#find(fields['message_id']);
    if (post === undefined) return refuse(400, 'Bad Request: message to edit not found');
    const content = readContent(fields);
    if (isDeepStrictEqual(content, { text: post.text, buttons: post.buttons }))
      return refuse(400, 'Bad Request: message is not modified');
    Object.assign(post, content);
    return accept({ message_id: Number(post.id), chat: { id: CHAT } });
  }
}

const writeUser = (user: string) => ({
  id: Number(user),
  first_name: 'A',
  username: `user${user}`,
});

export const startTelegram = (): Promise<TelegramMock> => new TelegramMock().start();
