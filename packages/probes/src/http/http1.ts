/** HTTP/1.1 directly over a socket: the path that most probes take. */
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BoundedCache } from '../cache.ts';
import { closedFailure, type ProbeFailure, socketFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import {
  type Connection,
  type ContentOf,
  type Response,
  Intake,
  lengthOf,
  type WireRequest,
} from './exchange.ts';
import { malformed, type ResponseHead } from './response-head.ts';
import { ResponseReader } from './response-reader.ts';

const STATUS_LINE = 'HTTP/1.1 ';

/** A proxy that takes the requests itself, without a tunnel. */
export interface Forwarding {
  rewrite(request: WireRequest): WireRequest;
  /** Null unless the response is the proxy's own. */
  findFailure(head: ResponseHead): ProbeFailure | null;
  /** Throws what a failed request says about the target. */
  explain(error: unknown, request: WireRequest): Promise<never>;
}

export class Http1Connection implements Connection {
  readonly #run: Run;
  readonly #socket: Socket;
  readonly #proxy: Forwarding | undefined;
  /** The last response. The socket is paused after it, and buffers what else arrives. */
  #last: { readonly reader: ResponseReader; readonly head: ResponseHead } | null = null;
  #pending: { take(chunk: Buffer | null): void; fail(error: unknown): void } | null = null;

  constructor(run: Run, socket: Socket, proxy?: Forwarding) {
    this.#run = run;
    this.#socket = socket;
    this.#proxy = proxy;
    socket.on('end', () => this.#pending?.take(null));
    socket.on('error', (error) => this.#pending?.fail(socketFailure(error, 'exchange')));
    socket.on('close', () => this.#pending?.fail(closedFailure('exchange')));
  }

  exchange(request: WireRequest, contentOf: ContentOf, staysOpen: boolean): Promise<Response> {
    const [run, socket] = [this.#run, this.#socket];
    const intake = new Intake(run, contentOf);
    const reader = new ResponseReader(request.method, {
      warn: run.warn,
      onHead: (head) => {
        const failure = this.#proxy?.findFailure(head) ?? null;
        if (failure !== null) throw failure;
        if (head.status !== 101 || request.headers.has('upgrade')) return intake.takeHead(head);
        throw malformed('unrequested protocol switch');
      },
      onContent: (chunk) => intake.takeContent(chunk),
    });
    const isCompleteAtEnd = (): boolean =>
      reader.end(request.url.protocol === 'https:') ||
      (reader.missingBytes > 0 && intake.content?.mayEndBefore(reader.missingBytes) === true);

    const exchange = run.step<Response>('exchange', (done, fail) => {
      let hasBegun = false;
      /** Null at the end of the connection. */
      const take = (chunk: Buffer | null): void => {
        try {
          if (!hasBegun && chunk !== null) this.#requireStatusLine(chunk);
          hasBegun = true;
          const isComplete = chunk === null ? isCompleteAtEnd() : reader.feed(chunk);
          const response = isComplete ? intake.end() : null;
          if (response === null) return;
          this.#last = { reader, head: response.head };
          done(response);
        } catch (error) {
          fail(error);
        }
        this.#pending = null;
        socket.pause().off('data', take);
      };
      this.#pending = { take, fail };
      socket.on('data', take).resume();
      socket.write(serialise(this.#proxy?.rewrite(request) ?? request, staysOpen));
    });
    const proxy = this.#proxy;
    const explained = proxy
      ? exchange.catch((error: unknown) => proxy.explain(error, request))
      : exchange;
    return intake.excuseStall(explained, () => reader.missingBytes > 0);
  }

  async isIdle(): Promise<boolean> {
    if (this.#last === null) return false;
    const { reader, head } = this.#last;
    if (head.version !== '1.1' || /\bclose\b/i.test(head.headers.get('connection') ?? '')) {
      return false;
    }
    // The body may have arrived in further TLS records.
    if (!reader.drain(null)) await nextTurn();
    const socket = this.#socket;
    const later = socket.read(socket.readableLength) as Buffer | null;
    return reader.drain(later) && socket.readable && socket.writable;
  }

  close(): void {
    this.#socket.destroy();
  }

  #requireStatusLine(chunk: Buffer): void {
    // The reader is lenient enough to take the late rest of a redirect for a status line.
    if (this.#last !== null && chunk.toString('latin1', 0, STATUS_LINE.length) !== STATUS_LINE) {
      throw malformed('stray bytes after a redirect');
    }
  }
}

function serialise(request: WireRequest, staysOpen: boolean): string {
  const { method, url, target, headers, body } = request;
  const length = lengthOf(request);
  let text = `${method} ${target ?? url.pathname + url.search} HTTP/1.1\r\n`;
  for (const [name, value] of headers) text += `${names.get(name, capitalized)}: ${value}\r\n`;
  if (!staysOpen && !headers.has('connection')) text += 'Connection: close\r\n';
  if (length !== null) text += `Content-Length: ${length}\r\n`;
  return `${text}\r\n${body ?? ''}`;
}

const MAX_NAMES = 1_000;
const names = new BoundedCache<string>(MAX_NAMES);

/** Capitalised as browsers send it (`Content-Type`): some old servers require that. */
function capitalized(name: string): string {
  return name.replace(/(?:^|-)[a-z]/g, (start) => start.toUpperCase());
}
