/** A young monitor has too few rollups to show, so its page shows each check. */
import { route } from '@trustmonitor/client';
import {
  HOUR_MS,
  MINUTE_MS,
  isProbed,
  type MonitorResource,
  type RoundDetail,
  type RoundResource,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { get } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import { useNow } from '../model/now.ts';

export const FIRST_CHECKS = 40;
/** Rollups lag by up to two minutes. */
const LEAST_MS = 3 * MINUTE_MS;
const NONE: readonly RoundDetail[] = [];

/** Oldest first, or null once it is no longer young. `recent` is newest first. */
export function useFirstChecks(
  { id, check, createdAt, intervalMs }: MonitorResource,
  recent: readonly RoundResource[],
): readonly RoundDetail[] | null {
  const ageMs = useNow(10_000) - Date.parse(createdAt);
  const youthMs = Math.min(HOUR_MS, Math.max(LEAST_MS, FIRST_CHECKS * intervalMs));
  const isYoung = isProbed(check) && ageMs < youthMs;
  // A closed round does not change, so each is read once.
  const [known] = useState(() => new Map<string, RoundDetail>());
  const readAll = (signal: AbortSignal) =>
    Promise.all(
      recent.toReversed().map(async (round) => {
        const read =
          known.get(round.id) ?? (await get(route('/v1/rounds/{id}', { id: round.id }), signal));
        known.set(round.id, read);
        return read;
      }),
    );
  const key = isYoung && recent[0] !== undefined ? `checks ${id} ${recent[0].id}` : null;
  const checks = useLastSeen(useRead(key, readAll, { isCached: false }));
  return isYoung ? (checks ?? NONE) : null;
}
