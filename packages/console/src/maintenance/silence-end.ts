import type { SilenceResource } from '@trustmonitor/protocol';

export type SilenceTimes = Pick<SilenceResource, 'from' | 'until' | 'endedAt'>;

/** When and how a silence ends, or really ended. */
export function findEnd({ from, until, endedAt }: SilenceTimes) {
  if (endedAt === null) return { at: until, how: 'planned' } as const;
  const how = Date.parse(endedAt) < Date.parse(from) ? 'cancelled' : 'early';
  return { at: endedAt, how } as const;
}
