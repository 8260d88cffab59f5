import { TrustMonitorError } from '@trustmonitor/protocol';

/** Reads a response body. Throws `message.malformed` if it exceeds the limit. */
export async function boundedBody(
  response: Response,
  maxBytes: number,
  name = 'the answer',
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    size += chunk.length;
    if (size > maxBytes) {
      throw new TrustMonitorError('message.malformed', `${name} is over ${maxBytes} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
