/**
 * Regions whose agents are all silent, or have never connected. Agents join over HTTPS, so one can
 * join without ever reaching the broker.
 */
import { isPush } from '@trustmonitor/protocol';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { hasUnheard, selectHeardRegions, selectSenders } from '../../platform/store/agents.ts';
import type { Queryable } from '../../platform/store/database.ts';

/** The grace period for a new agent to connect. */
const JOINED_FOR_MS = 60_000;

/** Sorted. `silentForMs`: how long a region must be silent to count as lost. */
export async function findLostRegions(
  db: Queryable,
  { voters }: Pick<KeyRings, 'voters'>,
  silentForMs: number,
  nowMs: number,
): Promise<string[]> {
  const lastSeen = await selectHeardRegions(db);
  const silent = [...lastSeen].filter(([, at]) => at.getTime() < nowMs - silentForMs);
  const neverSeen = voters.filter(
    (voter) =>
      !lastSeen.has(voter.region) && !isPush(voter) && voter.sinceMs <= nowMs - JOINED_FOR_MS,
  );
  const senders =
    neverSeen.length === 0 ? new Set() : await selectSenders(db, neverSeen.map(agentOf));
  const sending = new Set(neverSeen.filter(({ agent }) => senders.has(agent)).map(regionOf));
  const never = neverSeen.map(regionOf).filter((region) => !sending.has(region));
  return [...new Set([...silent.map(([region]) => region), ...never])].toSorted();
}

/** False proves that `findLostRegions` would find none, and costs less. */
export function mayHaveLostRegions(
  db: Queryable,
  { voters }: Pick<KeyRings, 'voters'>,
  silentForMs: number,
  nowMs: number,
): Promise<boolean> {
  const regions = voters.filter((voter) => !isPush(voter)).map(regionOf);
  return hasUnheard(db, regions, new Date(nowMs - silentForMs));
}

const agentOf = ({ agent }: { readonly agent: string }): string => agent;
const regionOf = ({ region }: { readonly region: string }): string => region;
