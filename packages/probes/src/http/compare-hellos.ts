/** Tests whether the hello of browsers gets through to a server, for the agent's controls. */
import { routeDirectly } from '../net/connect.ts';
import { tryHello } from '../net/handshake.ts';
import { resolveTarget } from '../net/resolve.ts';
import { tlsProfile } from '../net/tls-profile.ts';
import type { ProbeContext, TlsServer } from '../probe.ts';
import { Run } from '../run.ts';
import { routeByProxy } from './proxy.ts';

const ALPN = ['h2', 'http/1.1'];

/** `differs`: only the plain hello passes. Never rejects. */
export async function compareHellos(
  server: TlsServer,
  withinMs: number,
  context: Pick<ProbeContext, 'guard'>,
): Promise<'passes' | 'differs' | 'unknown'> {
  const { host, name: serverName, via } = server;
  const { signal } = new AbortController();
  const deadlineAt = performance.now() + 2 * withinMs;
  const run = new Run({ ...context, signal, deadlineAt, secrets: via?.secrets ?? {} }, withinMs);
  try {
    const profile = tlsProfile({ verify: false, serverName, ca: null, client: null }, null);
    const route = via
      ? routeByProxy(via, server, profile, ALPN)
      : routeDirectly(server, await resolveTarget(run, host, 'any'), profile, ALPN);
    const plain = tryHello(run, route, 'plain', run.remainingMs());
    const large = await tryHello(run, route, 'browser', run.remainingMs());
    if (large !== 'fails') return large;
    return (await plain) === 'passes' ? 'differs' : 'unknown';
  } catch {
    return 'unknown';
  } finally {
    run.close();
  }
}
