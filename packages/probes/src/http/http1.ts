/** HTTP/1.1 directly over a socket: the path that most probes take. */
import { BoundedCache } from '../cache.ts';
import { closedFailure, socketFailure } from '../failure.ts';
import { type Exchange, type Response, Intake, lengthOf, type WireRequest } from './exchange.ts';
import { malformed } from './response-head.ts';
import { ResponseReader } from './response-reader.ts';

export const exchangeHttp1: Exchange = (run, socket, request, contentOf) => {
  const intake = new Intake(run, contentOf);
  const reader = new ResponseReader(request.method, {
    warn: run.warn,
    onHead(head) {
      if (head.status !== 101 || request.headers.has('upgrade')) return intake.takeHead(head);
      throw malformed('unrequested protocol switch');
    },
    onContent: (chunk) => intake.takeContent(chunk),
  });
  const isSecure = request.url.protocol === 'https:';
  const isCompleteAtEnd = (): boolean =>
    reader.end(isSecure) ||
    (reader.missingBytes > 0 && intake.content?.mayEndBefore(reader.missingBytes) === true);

  const exchange = run.step<Response>('exchange', (done, fail) => {
    let [hasBegun, isOver] = [false, false];
    /** Null at the end of the connection. */
    const take = (chunk: Buffer | null): void => {
      if (isOver) return;
      try {
        const isComplete = chunk === null ? isCompleteAtEnd() : reader.feed(chunk);
        const response = isComplete ? intake.end() : null;
        if (response === null) return;
        done(response);
      } catch (error) {
        fail(error);
      }
      isOver = true;
      socket.pause();
    };
    socket.on('data', (chunk: Buffer) => {
      if (!hasBegun) intake.begin();
      hasBegun = true;
      take(chunk);
    });
    socket.on('end', () => take(null));
    socket.on('error', (error) => fail(socketFailure(error, 'exchange')));
    // Creating an unused error would cost a stack trace.
    socket.on('close', () => isOver || fail(closedFailure('exchange')));
    socket.write(serialise(request));
  });
  return intake.excuseStall(exchange, () => reader.missingBytes > 0);
};

function serialise(request: WireRequest): string {
  const { method, url, target, headers, body } = request;
  const length = lengthOf(request);
  let text = `${method} ${target ?? url.pathname + url.search} HTTP/1.1\r\n`;
  for (const [name, value] of headers) text += `${names.get(name, capitalized)}: ${value}\r\n`;
  if (!headers.has('connection')) text += 'Connection: close\r\n';
  if (length !== null) text += `Content-Length: ${length}\r\n`;
  return `${text}\r\n${body ?? ''}`;
}

const MAX_NAMES = 1_000;
const names = new BoundedCache<string>(MAX_NAMES);

/** Capitalised as browsers send it (`Content-Type`): some old servers require that. */
function capitalized(name: string): string {
  return name.replace(/(?:^|-)[a-z]/g, (start) => start.toUpperCase());
}
