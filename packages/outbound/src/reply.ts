import type { Dispatcher } from 'undici';

/** A response whose body has not been read. Read or discard it, to free the connection. */
export class Reply {
  readonly status: number;
  /** Whether the status is 2xx. */
  readonly ok: boolean;
  readonly headers: Dispatcher.ResponseData['headers'];
  readonly body: Dispatcher.ResponseData['body'];

  constructor({ statusCode, headers, body }: Dispatcher.ResponseData) {
    this.status = statusCode;
    this.ok = statusCode >= 200 && statusCode < 300;
    this.headers = headers;
    this.body = body.on('error', () => undefined);
  }

  /** `name` is in lower case. */
  header(name: string): string | null {
    const value = this.headers[name];
    return Array.isArray(value) ? value.join(', ') : (value ?? null);
  }

  /** The first `maxBytes` of the body; the rest is dropped. */
  async start(maxBytes: number): Promise<Buffer> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of this.body as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes >= maxBytes) break;
    }
    return Buffer.concat(chunks).subarray(0, maxBytes);
  }

  /** The whole body; null if it is longer than `maxBytes`. */
  async bytes(maxBytes: number): Promise<Buffer | null> {
    const start = await this.start(maxBytes + 1);
    return start.length > maxBytes ? null : start;
  }

  discard(): void {
    this.body.destroy();
  }
}
