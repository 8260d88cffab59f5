/** Checks the local name servers when a probe blames them. */
import { Resolver } from 'node:dns/promises';
import { errnoOf } from '../errors.ts';
import type { Canary } from './canaries.ts';

const TIMEOUT_MS = 600;

/** No response at all, unlike REFUSED or SERVFAIL. */
const SILENT: ReadonlySet<string> = new Set(['ETIMEOUT', 'ECONNREFUSED', 'ECANCELLED']);

/** Queries the root zone, which every resolver responds to. `servers` defaults to the system's. */
export function nameServerCanary(servers?: readonly string[]): Canary {
  return async (signal) => {
    const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 2 });
    if (servers !== undefined) resolver.setServers(servers);
    const cancel = (): void => resolver.cancel();
    signal.addEventListener('abort', cancel);
    try {
      await resolver.resolveNs('.');
      return null;
    } catch (error) {
      const code = errnoOf(error) ?? '';
      return SILENT.has(code) ? `name servers ${resolver.getServers().join(', ')}: ${code}` : null;
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  };
}
