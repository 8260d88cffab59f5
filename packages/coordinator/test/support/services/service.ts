/** A local mock of an external service, following its documentation or source. */
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { listen } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';

export interface Asked {
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** The parsed body, if it is JSON. */
  readonly json: unknown;
}

export interface Answer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** A string is sent unchanged, anything else as JSON. */
  readonly body?: unknown;
}

/** The server stops when the test ends. */
export async function startService(answer: (asked: Asked) => Answer): Promise<string> {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { method = '', url: path = '', headers } = request;
      const bytes = Buffer.concat(chunks);
      const { status, body, ...more } = answer({
        method,
        path,
        headers,
        bytes,
        json: jsonIn(bytes),
      });
      response.writeHead(status, more.headers);
      response.end(typeof body === 'string' || body === undefined ? body : JSON.stringify(body));
    });
  });
  const listener = await listen(server);
  onTestFinished(() => listener.close());
  return `http://127.0.0.1:${listener.port}`;
}

function jsonIn(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}
