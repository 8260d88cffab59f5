/** Slack's Socket Mode: https://docs.slack.dev/apis/events-api/using-socket-mode */
import { LogLevel, SocketModeClient, type Logger } from '@slack/socket-mode';
import type { OpenedChannel } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import { parseObject, post } from '../post.ts';
import { pick, pickText } from '../pick.ts';
import { SLACK_API } from '../senders/slack-app.ts';
import { errorText, escapeTags, plainUrl } from '../text.ts';
import { nameIssuer, type Click, type Disconnection, type Listening } from './connection.ts';

type Channel = OpenedChannel<'slackapp'>;

const HELLO_MS = 30_000;
/** Three times the library's default, which a busy coordinator would miss. */
const PONG_MS = 15_000;
/** Sooner than a lost connection becomes a notice. */
const COUNT_AGAIN_MS = 20_000;

interface Envelope {
  readonly ack: () => Promise<void>;
  readonly body: unknown;
}

/** Slack replaces each socket after some hours. The next one opens first, so that no click is lost. */
export async function openSlackSocket(
  channel: Channel,
  listening: Listening,
): Promise<Disconnection> {
  const pool = await listening.client.openSocketPool();
  const sockets = new Set<Socket>();
  let taking = Promise.resolve();
  const onClick = (body: unknown): void => {
    taking = taking
      .then(() => takeClick(channel, body, listening))
      .catch((error: unknown) => listening.onWarning(errorText(error)));
  };
  try {
    for (;;) {
      const socket = new Socket(channel, listening, pool.dispatcher, onClick);
      const former = [...sockets];
      sockets.add(socket);
      const others = (await socket.open()) - 1 - former.filter(({ isOpen }) => isOpen).length;
      for (const one of former) if (sockets.delete(one)) one.close();
      listening.onOpen({ isShared: others > 0 });
      // Slack counts connections only in its greeting, and may count one that a crash has left behind.
      const error = await socket.last(others > 0 ? COUNT_AGAIN_MS : null);
      if (error !== null) return { error, retryAfterSeconds: null };
    }
  } catch (error) {
    const retryAfter = pick(error, 'retryAfter');
    return {
      error: errorText(error),
      retryAfterSeconds: typeof retryAfter === 'number' ? retryAfter : null,
    };
  } finally {
    for (const socket of sockets) socket.close();
    await pool.close();
    await taking;
  }
}

class Socket {
  isOpen = false;
  readonly #client: SocketModeClient;
  readonly #signal: AbortSignal;
  readonly #last = { error: 'Slack closed the connection' };
  readonly #ended: Promise<void>;
  #connections = 1;
  #retire = (): void => undefined;
  readonly #retiring = new Promise<void>((resolve) => (this.#retire = resolve));

  constructor(
    channel: Channel,
    listening: Listening,
    dispatcher: Dispatcher,
    onClick: (body: unknown) => void,
  ) {
    const warn = (error: unknown): void => listening.onWarning(errorText(error));
    const client = createClient(
      channel,
      listening,
      dispatcher,
      (error) => (this.#last.error = error),
    );
    this.#client = client;
    this.#signal = listening.signal;
    this.#signal.addEventListener('abort', this.close);
    this.#ended = new Promise<void>((resolve) => void client.once('disconnected', resolve)).then(
      () => void (this.isOpen = false),
    );
    client.on('interactive', ({ ack, body }: Envelope) => {
      // Slack shows an error unless it has this within three seconds.
      ack().catch(warn);
      onClick(body);
    });
    // The library's own listener rejects for a frame such as `null`, which would end the process.
    const [read] = client.listeners('ws_message') as ((...frame: unknown[]) => Promise<void>)[];
    client.removeAllListeners('ws_message').on('ws_message', (...frame: unknown[]) => {
      if (!this.#takeFrame(parseObject(String(frame[0])))) read?.(...frame).catch(warn);
    });
  }

  /** Returns how many connections the app has, this one included. */
  async open(): Promise<number> {
    this.#signal.throwIfAborted();
    const failed = fail(this.#last);
    const starting = this.#client.start().catch((error: unknown) => {
      if (error === undefined) failed();
      throw error;
    });
    await within(HELLO_MS, Promise.race([starting, this.#ended.then(failed)]), () => {
      throw new Error('Slack did not greet within 30 seconds');
    });
    this.isOpen = true;
    return this.#connections;
  }

  /** Resolves with the reason when it has ended, or with null when it is to be replaced. */
  async last(atMostMs: number | null): Promise<string | null> {
    const timer = atMostMs === null ? undefined : setTimeout(this.#retire, atMostMs);
    await Promise.race([this.#ended, this.#retiring]);
    clearTimeout(timer);
    return this.isOpen ? null : this.#last.error;
  }

  readonly close = (): void => {
    this.#signal.removeEventListener('abort', this.close);
    void this.#client.disconnect();
  };

  /** True if the library must not get it, because it would close the socket at once. */
  #takeFrame({ type, reason, num_connections: count }: Readonly<Record<string, unknown>>): boolean {
    if (type === 'hello' && typeof count === 'number') this.#connections = count;
    if (reason === 'link_disabled')
      this.#last.error = 'Socket Mode was turned off in the app’s settings';
    const isRoutine =
      type === 'disconnect' && (reason === 'warning' || reason === 'refresh_requested');
    if (isRoutine) this.#retire();
    return isRoutine;
  }
}

const fail = (last: { readonly error: string }) => (): never => {
  throw new Error(last.error);
};

function createClient(
  { appToken, apiUrl = SLACK_API }: Channel,
  { client, signal }: Listening,
  dispatcher: Dispatcher,
  onError: (error: string) => void,
): SocketModeClient {
  return new SocketModeClient({
    appToken,
    dispatcher,
    logger: createLogger(onError),
    // The library gives up after a network error, with a rejection that nobody can catch.
    autoReconnectEnabled: false,
    clientPingTimeout: PONG_MS,
    clientOptions: {
      slackApiUrl: apiUrl,
      fetch: (url, init) => client.fetch(String(url), { ...init, signal }),
      retryConfig: { retries: 0 },
      rejectRateLimitedCalls: true,
    },
  });
}

type SocketOptions = NonNullable<ConstructorParameters<typeof SocketModeClient>[0]>;
type Dispatcher = NonNullable<SocketOptions['dispatcher']>;

/** The library says only in its log why it has closed a socket. */
function createLogger(onError: (error: string) => void): Logger {
  const ignore = (): void => undefined;
  const note = (text: unknown): void =>
    onError(String(text).replace(/^WebSocket error! SMWebsocketError$/, 'the WebSocket broke off'));
  return {
    debug: ignore,
    info: ignore,
    warn: note,
    error: note,
    setLevel: ignore,
    setName: ignore,
    getLevel: () => LogLevel.WARN,
  };
}

async function takeClick(channel: Channel, body: unknown, listening: Listening): Promise<void> {
  const click = readClick(channel, body);
  const reply = click && (await listening.onClick(click));
  if (reply === null) return;
  const thread = pickText(body, 'container', 'thread_ts');
  // A reply that is also shown in the channel was most likely clicked there.
  const isInThread =
    ![pickText(body, 'container', 'message_ts'), ''].includes(thread) &&
    pickText(body, 'message', 'subtype') !== 'thread_broadcast';
  const link = reply.url === undefined ? '' : ` <${plainUrl(reply.url)}|Link your account>`;
  const fields = {
    response_type: 'ephemeral',
    replace_original: false,
    text: escapeTags(reply.text) + link,
    ...(isInThread && { thread_ts: thread }),
  };
  const attempt = { ...listening, nowMs: Date.now() };
  // Unlike `chat.postEphemeral`, this reaches a user who has not joined the channel.
  const delivery = await post({ url: pickText(body, 'response_url'), body: fields }, attempt);
  if (!delivery.ok) listening.onWarning(delivery.error);
}

/** https://docs.slack.dev/reference/interaction-payloads/block_actions-payload */
function readClick({ apiUrl = SLACK_API }: Channel, body: unknown): Click | null {
  const [id, value] = [pickText(body, 'user', 'id'), pickText(body, 'actions', 0, 'value')];
  if (pick(body, 'type') !== 'block_actions' || id === '' || value === '') return null;
  // In a shared channel, the user's workspace is not the app's.
  const workspace = pickText(body, 'user', 'team_id') || pickText(body, 'team', 'id');
  const name = pickText(body, 'user', 'username') || id;
  return {
    id: `${id} ${pickText(body, 'actions', 0, 'action_ts')}`,
    user: { service: 'slack', issuer: `${nameIssuer(apiUrl)} ${workspace}`, id, name },
    value,
  };
}
