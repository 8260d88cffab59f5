/**
 * Slack's Web API and Socket Mode, after the pages of `chat.postMessage`, `chat.update`, `response_url`,
 * `apps.connections.open` and the `block_actions` payload at docs.slack.dev.
 */
import { randomUUID } from 'node:crypto';
import { Errors } from 'typebox/value';
import { onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';
import { slackBlocks } from '../provider-bodies.ts';
import { startApi, type ChatMock, type Fields, type Posted } from './chat.ts';
import type { Answer } from './service.ts';

const [CHANNEL, TEAM] = ['C0123ABCD', 'T0123ABCD'];
const TOKENS = { botToken: 'xoxb-1-2-notARealToken', appToken: 'xapp-1-A1-2-notARealToken' };

const accept = (fields: object): Answer => ({ status: 200, body: { ok: true, ...fields } });
const refuse = (error: string): Answer => ({ status: 200, body: { ok: false, error } });

function readContent({ blocks }: Fields): Pick<Posted, 'text' | 'buttons'> {
  const all = blocks as { elements?: { text: { text: string }; value: string }[] }[];
  const buttons = all.flatMap(({ elements = [] }) => elements);
  return {
    text: JSON.stringify(all.filter(({ elements }) => elements === undefined)),
    buttons: Object.fromEntries(buttons.map(({ text, value }) => [text.text, value])),
  };
}

class SlackMock implements ChatMock {
  channel = {};
  isTerse = false;
  /** Those of other programs that use the app. */
  foreignConnections = 0;
  /** How many connections were open when the app last asked for another. */
  openAtLastRequest = 0;
  readonly posts: Posted[] = [];
  readonly calls: string[] = [];
  readonly whispers: ChatMock['whispers'] = [];
  readonly faults: string[] = [];
  readonly limited = new Set<string>();
  readonly methods = { send: 'chat.postMessage', edit: 'chat.update' };
  /** The ids of the envelopes that the app has not acknowledged. */
  readonly unacknowledged = new Set<string>();
  readonly #sockets = new WebSocketServer({ noServer: true });
  /** Each address of a socket works once. */
  readonly #tickets = new Set<string>();
  #url = '';
  #isBlocked = false;
  #clicks = 0;
  #pongedAtMs = 0;

  async start(): Promise<this> {
    const { url, server } = await startApi((method, fields, { headers }) =>
      this.#answer(method, fields, headers.authorization),
    );
    server.on('upgrade', (request, socket, head) => {
      if (!this.#tickets.delete(request.url ?? '')) return void socket.destroy();
      this.#sockets.handleUpgrade(request, socket, head, (client) => {
        client.on('error', () => undefined);
        client.on('message', (data: Buffer) =>
          this.unacknowledged.delete((JSON.parse(String(data)) as Fields)['envelope_id'] as string),
        );
        client.send(
          JSON.stringify({
            type: 'hello',
            num_connections: this.countConnections() + this.foreignConnections,
          }),
        );
      });
    });
    const keepingAlive = setInterval(() => this.#keepAlive(), 5);
    onTestFinished(() => {
      clearInterval(keepingAlive);
      this.block(true);
    });
    this.#url = url;
    this.channel = { type: 'slackapp', channelId: CHANNEL, apiUrl: `${url}/api`, ...TOKENS };
    return this;
  }

  countConnections(): number {
    return this.#sockets.clients.size;
  }

  /** Slack chooses any one of an app's connections. */
  send(frame: unknown): void {
    [...this.#sockets.clients].at(-1)?.send(JSON.stringify(frame));
  }

  click({ id, parent }: Posted, value: string, user: string): () => void {
    const payload = {
      type: 'block_actions',
      user: { id: `U000${user}`, username: `user${user}`, team_id: TEAM },
      team: { id: TEAM },
      channel: { id: CHANNEL },
      container: { type: 'message', message_ts: id, ...(parent && { thread_ts: parent }) },
      response_url: `${this.#url}/actions/respond-${user}`,
      actions: [{ type: 'button', value, action_ts: `1700000000.${++this.#clicks}` }],
    };
    const report = (): void => {
      const envelope = randomUUID();
      this.unacknowledged.add(envelope);
      this.send({ type: 'interactive', envelope_id: envelope, payload });
    };
    report();
    return report;
  }

  block(isBlocked: boolean): void {
    this.#isBlocked = isBlocked;
    if (isBlocked) for (const client of this.#sockets.clients) client.terminate();
  }

  /**
   * Slack's library pings in real time, but reads the age of the last pong from a clock that tests move. Without a pong
   * in each moved second, it would drop a healthy socket whenever a test is slow enough to meet two pings.
   */
  #keepAlive(): void {
    if (Date.now() - this.#pongedAtMs < 1_000) return;
    this.#pongedAtMs = Date.now();
    for (const client of this.#sockets.clients) client.pong();
  }

  #answer(method: string, fields: Fields, authorization: string | undefined): Answer {
    this.calls.push(method);
    if (this.limited.delete(method))
      return { ...refuse('ratelimited'), status: 429, headers: { 'retry-after': '1' } };
    if (method.startsWith('respond-')) {
      if (fields['response_type'] !== 'ephemeral' || fields['replace_original'] !== false)
        this.faults.push('a reply to a click is public, or replaces its message');
      this.whispers.push({ user: method.replace('respond-', ''), text: String(fields['text']) });
      return accept({});
    }
    if (method === 'apps.connections.open') {
      this.openAtLastRequest = this.countConnections();
      if (this.#isBlocked || authorization !== `Bearer ${TOKENS.appToken}`)
        return refuse('invalid_auth');
      const ticket = `/link/?ticket=${randomUUID()}`;
      this.#tickets.add(ticket);
      return accept({ url: this.#url.replace('http', 'ws') + ticket });
    }
    if (authorization !== `Bearer ${TOKENS.botToken}`) return refuse('invalid_auth');
    if (fields['channel'] !== CHANNEL) return refuse('channel_not_found');
    const [fault] = Errors(slackBlocks, fields['blocks']);
    if (fault !== undefined) {
      this.faults.push(JSON.stringify(fields['blocks']));
      return refuse('invalid_blocks');
    }
    if (method === this.methods.send) return this.#post(fields);
    return method === this.methods.edit ? this.#edit(fields) : refuse('unknown_method');
  }

  #find(ts: unknown): Posted | undefined {
    return this.posts.find(({ id, isDeleted }) => id === ts && !isDeleted);
  }

  /** A reply to a deleted message goes to the channel, and only lacks `thread_ts` (slack-go, issue 1571). */
  #post(fields: Fields): Answer {
    const parent = this.#find(fields['thread_ts']);
    if (parent?.parent) this.faults.push('thread_ts names a reply');
    const id = `1700000000.${String(this.posts.length + 100).padStart(6, '0')}`;
    const isInChannel = parent === undefined || fields['reply_broadcast'] === true;
    const place = { id, parent: parent?.id ?? null, isInChannel, isDeleted: false };
    this.posts.push({ ...place, ...readContent(fields) });
    const message = { blocks: fields['blocks'], ts: id, thread_ts: parent?.id };
    return accept({ channel: CHANNEL, ts: id, ...(!this.isTerse && { message }) });
  }

  #edit(fields: Fields): Answer {
    const post = this.#find(fields['ts']);
    if (post === undefined) return refuse('message_not_found');
    Object.assign(post, readContent(fields));
    return accept({ channel: CHANNEL, ts: post.id });
  }
}

export const startSlackApp = (): Promise<SlackMock> => new SlackMock().start();
