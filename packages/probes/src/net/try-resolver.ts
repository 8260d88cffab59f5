/** Tests the resolver the way that checks use it. The system's own lookup has other caches and timeouts. */
import { messageOf } from '../failure.ts';
import type { LookupOutcome } from '../probe.ts';
import { NoAddress, askForRecords, classifyLookup } from './ask-resolvers.ts';
import { isMulticastName } from './multicast-names.ts';
import {
  addressesFromHosts,
  candidateNames,
  hostsPath,
  systemNameServers,
} from './system-names.ts';

export interface ResolverQuestion {
  readonly name: string;
  readonly type: 'A' | 'AAAA' | 'NS';
}

/** Null if no name server is responsible for the name. Never rejects. */
export async function tryResolver(
  { name: host, type }: ResolverQuestion,
  signal: AbortSignal,
  servers?: readonly string[],
): Promise<{ readonly outcome: LookupOutcome; readonly detail: string } | null> {
  const ask = async (name: string): Promise<void> => {
    const asked = servers ?? (await systemNameServers(name));
    const records = await askForRecords(
      asked,
      { name: name.replace(/(?<=.)\.$/, ''), type },
      signal,
    );
    if (records.length === 0) throw new NoAddress('dns_failure', `${name} has no ${type} records`);
  };
  try {
    const isListed = (await addressesFromHosts(host.toLowerCase(), hostsPath())).length > 0;
    if (isListed || isMulticastName(host)) return null;
    await Promise.any((servers === undefined ? await candidateNames(host) : [host]).map(ask));
    return { outcome: 'found', detail: '' };
  } catch (all) {
    const error: unknown = all instanceof AggregateError ? all.errors[0] : all;
    return { outcome: classifyLookup(error), detail: messageOf(error) };
  }
}
