import { parseTimestamp, type RingKey } from '@trustmonitor/protocol';

/** Whether the key was valid at `at` (RFC 3339); false for an impossible date. */
export function wasValid({ validFor }: RingKey, at: string): boolean {
  const time = parseTimestamp(at);
  if (!(time >= parseTimestamp(validFor.start))) return false;
  return validFor.end === null || time < parseTimestamp(validFor.end);
}
