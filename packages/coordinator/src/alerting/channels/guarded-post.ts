/** A POST to an untrusted URL, guarded against access to the coordinator's network (SSRF). */
import { OutboundClient } from '@trustmonitor/outbound';
import type { Guard } from '@trustmonitor/probes';

/** Follows no redirect and reads no response body. Returns the status. */
export async function guardedPost(
  url: URL,
  body: object,
  guard: Guard,
  signal: AbortSignal,
): Promise<number> {
  const client = new OutboundClient({ guard });
  try {
    const response = await client.request(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal,
    });
    return response.status;
  } finally {
    await client.close();
  }
}
