/** The addresses that this machine's requests may come from. */
import { networkInterfaces } from 'node:os';
import { PRIVATE_RANGES, overlaps, rangeOf } from '../address-ranges.ts';

const MAX_ADDRESSES = 16;

export function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) =>
      all.map(({ address }) => address),
    );
  } catch {
    // Some sandboxes hide the interfaces.
    return [];
  }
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
