import type { Reply } from '@trustmonitor/outbound';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** Reads a response body. Throws `message.malformed` if it exceeds the limit. */
export async function boundedBody(
  response: Reply,
  maxBytes: number,
  name = 'the answer',
): Promise<Buffer> {
  const body = await response.bytes(maxBytes);
  if (body !== null) return body;
  throw new TrustMonitorError('message.malformed', `${name} is over ${maxBytes} bytes`);
}
