/** A POST to an untrusted URL, guarded against access to the coordinator's network (SSRF). */
import { OutboundClient } from '@trustmonitor/outbound';
import type { Guard } from '@trustmonitor/probes';

/** Follows no redirect and reads no response body. Throws unless the status is 2xx. */
export async function guardedPost(
  url: URL,
  body: object,
  guard: Guard,
  signal: AbortSignal,
): Promise<void> {
  const client = new OutboundClient({ guard });
  try {
    const response = await client.request(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal,
    });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
  } finally {
    await client.close();
  }
}
