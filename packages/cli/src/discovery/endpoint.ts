/** JSON over HTTP to a daemon, which may be behind a local socket or ask for a client certificate. */
import { OUTBOUND_HANDSHAKE, trustMachineAuthorities } from '@trustmonitor/outbound';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

const SILENCE_LIMIT_MS = 30_000;

interface Call {
  readonly method?: 'POST' | 'PATCH';
  readonly body?: unknown;
  /** How long the connection may be silent; 0 for no limit. */
  readonly silenceMs?: number;
}

/** The daemon answered with an error status. */
export class StatusError extends TrustMonitorError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(status === 401 || status === 403 ? 'auth.forbidden' : 'api.unreachable', message);
    this.status = status;
  }
}

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof StatusError && error.status === status;

/** Methods throw `StatusError`, or `api.unreachable` without a complete answer. */
export class Endpoint {
  readonly #name: string;
  readonly #connection: () => Promise<RequestOptions>;
  readonly #signal: AbortSignal | undefined;

  /** `connection` is called for each request, since credentials rotate. */
  constructor(name: string, connection: () => Promise<RequestOptions>, signal?: AbortSignal) {
    this.#name = name;
    this.#connection = connection;
    this.#signal = signal;
  }

  async json(path: string, call: Call = {}): Promise<unknown> {
    const response = await this.open(path, call);
    try {
      return JSON.parse(await text(response));
    } catch (error) {
      throw this.failure(error);
    }
  }

  /** The documents of a stream that has one a line. */
  async *documents(response: IncomingMessage): AsyncGenerator {
    let rest = '';
    try {
      for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
        const lines = (rest + chunk).split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) if (line.trim() !== '') yield JSON.parse(line);
      }
    } catch (error) {
      throw this.failure(error);
    }
  }

  /** A successful response, whose body must be read or destroyed. */
  async open(path: string, call: Call = {}): Promise<IncomingMessage> {
    const response = await this.#send(await this.#connection(), path, call).catch(
      (error: unknown) => {
        throw this.failure(error);
      },
    );
    const { statusCode = 0 } = response;
    if (statusCode < 300) return response;
    const reason = messageIn(await text(response).catch(() => ''));
    const [resource = ''] = path.split('?');
    throw new StatusError(
      statusCode,
      `${this.#name} answered ${statusCode} to ${resource}${reason}`,
    );
  }

  failure(cause: unknown): TrustMonitorError {
    const { message, code } = cause as NodeJS.ErrnoException;
    const reason = cause instanceof SyntaxError ? 'the answer is not JSON' : message || code;
    return new TrustMonitorError('api.unreachable', `${this.#name} cannot be read: ${reason}`, {
      hint: 'check that it runs, and that this user may reach it (docs/discovery.md)',
      cause,
    });
  }

  #send(connection: RequestOptions, path: string, call: Call): Promise<IncomingMessage> {
    const { method = 'GET', body, silenceMs = SILENCE_LIMIT_MS } = call;
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const options: RequestOptions = {
      ...OUTBOUND_HANDSHAKE,
      ...connection,
      method,
      path: (connection.path ?? '') + path,
      headers: Object.assign({}, connection.headers, {
        accept: 'application/json',
        'user-agent': 'trustmonitor-discover',
        ...(body === undefined ? {} : { 'content-type': type }),
      }),
      // A kept connection may have died with the daemon.
      agent: false,
      timeout: silenceMs,
      signal: this.#signal,
    };
    const isSecure = connection.protocol === 'https:';
    if (isSecure) trustMachineAuthorities();
    return new Promise((resolve, reject) => {
      const send = isSecure ? httpsRequest : httpRequest;
      const request = send(options, resolve).on('error', reject);
      request.on('timeout', () => request.destroy(new Error(`silent for ${silenceMs / 1_000}s`)));
      request.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }
}

/** Both Docker and Kubernetes explain an error in `message`. */
function messageIn(body: string): string {
  try {
    const { message } = JSON.parse(body) as { message?: unknown };
    return typeof message === 'string' ? `: ${message.slice(0, 500)}` : '';
  } catch {
    return '';
  }
}
