/** The addresses that this machine's requests may come from, and those that it reaches without the internet. */
import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { PRIVATE_RANGES, overlaps, rangeOf, rangesOf } from '../address-ranges.ts';

const MAX_ADDRESSES = 16;

/** Every successful check asks where its address is, and the interfaces rarely change. */
const PLACES_KEPT_MS = 60_000;

let places = { readAt: -Infinity, byAddress: new Map<string, Place>(), read: readPlace([]) };

type Place = 'own' | 'local' | 'public';

function listInterfaces(): NetworkInterfaceInfo[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all);
  } catch {
    // Some sandboxes hide the interfaces.
    return [];
  }
}

export const interfaceAddresses = (): string[] => listInterfaces().map(({ address }) => address);

/** An address of this machine. */
export const isOwnAddress = (address: string): boolean => findPlace(address) === 'own';

/** A private address, or one in a network to which this machine is attached. False for a name. */
export const isLocalAddress = (address: string): boolean => findPlace(address) !== 'public';

function findPlace(address: string): Place {
  const now = performance.now();
  if (now - places.readAt > PLACES_KEPT_MS)
    places = { readAt: now, byAddress: new Map(), read: readPlace(listInterfaces()) };
  return places.byAddress.getOrInsertComputed(address, places.read);
}

function readPlace(interfaces: readonly NetworkInterfaceInfo[]): (address: string) => Place {
  const attached = rangesOf(interfaces.flatMap(({ cidr }) => cidr ?? []));
  return (address) => {
    const range = rangeOf(address);
    if (range === null) return 'public';
    if (address.startsWith('127.') || interfaces.some((one) => one.address === address))
      return 'own';
    return overlaps(range, PRIVATE_RANGES) || overlaps(range, attached) ? 'local' : 'public';
  };
}

/** `seenAs`: the address that the broker sees, which is the outer one behind NAT. */
export function publicAddresses(seenAs: string | null): string[] {
  const all = new Set([...(seenAs === null ? [] : [seenAs]), ...interfaceAddresses()]);
  return [...all].filter(isPublic).slice(0, MAX_ADDRESSES);
}

function isPublic(address: string): boolean {
  const range = rangeOf(address);
  return range !== null && !overlaps(range, PRIVATE_RANGES);
}
