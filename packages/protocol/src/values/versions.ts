/** Compares the versions of outside programs. */

/**
 * The NATS project maintains its two newest minor series (RELEASES.md of nats-server): 2.14 and 2.15.
 * 2.14.3 is the first with the fixes of all advisories up to secnote-2026-28 (advisories.nats.io),
 * among them a crash before authentication in operator mode (2026-23).
 */
export const OLDEST_SUPPORTED_NATS = '2.14.3';

export const isSupportedNats = (version: string): boolean =>
  isVersionAtLeast(version, OLDEST_SUPPORTED_NATS);

export function isVersionAtLeast(version: string, oldest: string): boolean {
  const found = numbers(version);
  const needed = numbers(oldest);
  const decisive = needed.findIndex((part, index) => part !== found[index]);
  return decisive === -1 || (found[decisive] ?? 0) > (needed[decisive] ?? 0);
}

function numbers(version: string): number[] {
  return version.split(/[.-]/, 3).map(Number);
}
