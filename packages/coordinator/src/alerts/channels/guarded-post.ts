/** A POST to an untrusted URL, guarded against access to the coordinator's network (SSRF). */
import { lookup } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import type { Guard } from '@trustmonitor/probes';
import { Client } from 'undici';

/** Follows no redirect and reads no response body. Throws unless the status is 2xx. */
export async function guardedPost(
  url: URL,
  body: object,
  guard: Guard,
  signal: AbortSignal,
): Promise<void> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  // Sockets skip the lookup for IP addresses.
  const refusal = isIP(host) === 0 ? null : guard.refusal(host, host);
  if (refusal !== null) throw new Error(refusal);
  const client = new Client(url.origin, {
    autoSelectFamily: true,
    connect: { lookup: guardedLookup(guard) },
  });
  try {
    const response = await client.request({
      method: 'POST',
      path: url.pathname + url.search,
      headers: { 'content-type': 'application/json', 'user-agent': 'TrustMonitor' },
      body: JSON.stringify(body),
      signal,
    });
    response.body.on('error', () => undefined).destroy();
    if (response.statusCode >= 300) throw new Error(`HTTP ${response.statusCode}`);
  } finally {
    await client.destroy();
  }
}

/** Connects to exactly the addresses that were checked, which prevents DNS rebinding. */
function guardedLookup(guard: Guard): LookupFunction {
  return (host, options, done) => {
    lookup(host, { ...options, all: true }, (error, found) => {
      if (error !== null) {
        done(error, []);
        return;
      }
      const allowed = found.filter(({ address }) => guard.refusal(address, host) === null);
      done(allowed.length === 0 ? new Error(`${host} has no public address`) : null, allowed);
    });
  };
}
