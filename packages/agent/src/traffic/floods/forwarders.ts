/** Remembers which addresses forwarded requests for others in the last hour. Memory is bounded. */
import { networkName, type ClientLoad } from '@trustmonitor/alerting';

const RETENTION_MS = 3_600_000;
/** A flood that sends one forged header is no proxy. */
const SEVERAL = 3;
const MAX_ADDRESSES = 20_000;
const MAX_CLIENTS = 8;

/** A substring would keep the whole chunk of the log in memory. */
export const detached = (text: string): string => Buffer.from(text).toString();

export class Forwarders {
  /** When each address last forwarded a request. */
  readonly #addresses = new Map<string, number>();
  /** The clients of each network, because a CDN spreads them over neighbouring edges. */
  readonly #networks = new Map<string, Map<string, number>>();

  note(
    { name, network }: Pick<ClientLoad, 'name' | 'network'>,
    client: string,
    atMs: number,
  ): void {
    const clients = this.#networks.get(network) ?? new Map<string, number>();
    remember(clients, client, atMs, MAX_CLIENTS);
    remember(this.#networks, network, clients, MAX_ADDRESSES);
    remember(this.#addresses, name, atMs, MAX_ADDRESSES);
  }

  /** Of an address or a network. */
  isProxy(name: string, nowMs: number): boolean {
    const isRecent = (atMs = -Infinity): boolean => nowMs - atMs <= RETENTION_MS;
    const network = isRecent(this.#addresses.get(name)) ? networkName(name) : name;
    const seenAtMs = [...(this.#networks.get(network)?.values() ?? [])];
    return seenAtMs.filter((atMs) => isRecent(atMs)).length >= SEVERAL;
  }
}

/** A new key replaces the oldest once the map is full. */
function remember<T>(map: Map<string, T>, key: string, value: T, most: number): void {
  map.set(map.has(key) ? key : detached(key), value);
  if (map.size <= most) return;
  const [oldest = ''] = map.keys();
  map.delete(oldest);
}
