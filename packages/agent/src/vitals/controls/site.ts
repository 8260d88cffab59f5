/**
 * Which targets are in the agent's own network, where they can be judged without a line to the internet.
 *
 * The address that failed decides. Where there is none, as after a failed lookup, the check's hosts do: a name is
 * local if only a private network can have it, or if it was last up at a local address.
 */
import { isIP } from 'node:net';
import {
  checkKindOf,
  hostsOf,
  serviceEndpointsOf,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import { isLocalAddress } from '../addresses.ts';
import { findProxy } from './proxies.ts';

type Seen = Pick<Result, 'failure' | 'response'>;

/** One label, or a suffix of RFC 6762 (with its appendix G) or RFC 8375. */
const INTERNAL_NAME = /^[^.:]+$|\.(local|intranet|internal|private|corp|home|lan|home\.arpa)\.?$/i;
const MAX_NAMES = 20_000;

export class Site {
  /** Whether each name was local when it was last up. */
  readonly #names = new Map<string, boolean>();
  readonly #learnt = new WeakMap<CheckDefinition, string>();

  /** Call with every attempt that is up. */
  learn(attempt: Seen, check: CheckDefinition): void {
    const address = findAddress(attempt, check);
    if (address === null || this.#learnt.get(check) === address) return;
    this.#learnt.set(check, address);
    const host = listHosts(attempt, check).at(-1);
    if (host !== undefined && (this.#names.size < MAX_NAMES || this.#names.has(host)))
      this.#names.set(host, isLocalAddress(address));
  }

  /** True also for a check without a host, such as a plugin or a container's socket. */
  contains(attempt: Seen, check: CheckDefinition): boolean {
    const address = findAddress(attempt, check);
    const hosts = listHosts(attempt, check);
    // Without a line, some routers resolve every name to their own error page.
    if (address !== null)
      return isLocalAddress(address) && this.#names.get(hosts.at(-1) ?? '') !== false;
    return hosts.every(
      (host) => this.#names.get(host) ?? (isLocalAddress(host) || INTERNAL_NAME.test(host)),
    );
  }
}

/** The site's own resolver or proxy has a private address, whatever host it is asked for. */
function findAddress({ failure, response }: Seen, check: CheckDefinition): string | null {
  const kind = checkKindOf(check);
  if (findProxy(check) !== undefined) return null;
  if (kind.reachesBy !== 'lookUp')
    return failure?.class.startsWith('dns_') === true ? null : (response?.address ?? null);
  if (typeof kind.nameQueryOf?.(check).server === 'string') return response?.address ?? null;
  return response?.dns?.answers.find((answer) => isIP(answer) !== 0) ?? null;
}

/** In the order in which the check visits them. */
export function listHosts({ response }: Seen, check: CheckDefinition): string[] {
  if ('host' in check) return [check.host];
  const urls = 'url' in check ? [check.url] : (checkKindOf(check).urlsOf?.(check) ?? []);
  return [
    ...serviceEndpointsOf(check).map(({ host }) => host),
    ...[...urls, ...(response?.redirects ?? [])].flatMap((url) => hostsOf(url).slice(0, 1)),
  ];
}
