/** Symptoms of an unreliable region, from its results and from the database. */
import type { Member } from '@trustmonitor/protocol';
import type { ResultRow } from '../../platform/store/rounds/index.ts';
import type { StoredTrust } from '../trust/trust-table.ts';
import type { Candidate } from './plan.ts';

/** Consecutive `agent_offline` results, summed over a region's agents. */
const OFFLINE_ANSWERS = 2;
/** Older results are ignored. */
const FRESH_MS = 120_000;
const MIN_FORGED = 2.5;

interface CanaryState {
  readonly region: string;
  /** Consecutive rounds with failing canaries. */
  readonly offline: number;
  readonly round: string;
  readonly atMs: number;
}

/** Counts each agent's consecutive canary failures. */
export class CanaryWatch {
  readonly #agents = new Map<string, CanaryState>();

  note(results: readonly Pick<ResultRow, 'result'>[], nowMs: number): void {
    for (const { result } of results) {
      if (!result.final) continue;
      const { agent, region, round, failure } = result;
      const before = this.#agents.get(agent);
      const isOffline = result.outcome === 'abstain' && failure?.class === 'agent_offline';
      if (before?.round === round) continue;
      const offline = isOffline ? (before?.offline ?? 0) + 1 : 0;
      this.#agents.set(agent, { region, offline, round, atMs: nowMs });
    }
  }

  /** Regions in which all recently seen agents report failing canaries. */
  offline(nowMs: number): string[] {
    const counts = new Map<string, number>();
    for (const [agent, { region, offline, atMs }] of this.#agents) {
      if (nowMs - atMs > FRESH_MS) this.#agents.delete(agent);
      else if (offline === 0) counts.set(region, -Infinity);
      else counts.set(region, (counts.get(region) ?? 0) + offline);
    }
    return [...counts].filter(([, n]) => n >= OFFLINE_ANSWERS).map(([region]) => region);
  }
}

export interface Signs {
  /** Regions whose canaries fail. */
  readonly offline: readonly string[];
  /** Regions without a connected agent. */
  readonly lost: readonly string[];
  /** Connected agents. */
  readonly alive: readonly { readonly agent: string; readonly region: string }[];
  readonly flagged: ReadonlyMap<string, StoredTrust>;
}

/** At most one candidate per region. Disagreement is no symptom: a region that is outvoted may be right. */
export function candidatesOf(signs: Signs, members: readonly Member[]): Candidate[] {
  const { offline, lost, alive, flagged } = signs;
  return members.flatMap(({ region }): Candidate[] => {
    if (lost.includes(region)) return [{ region, reason: 'lost' }];
    if (offline.includes(region)) return [{ region, reason: 'canaries' }];
    const here = alive.filter((agent) => agent.region === region);
    const isForging = ({ agent }: { agent: string }): boolean =>
      (flagged.get(agent)?.score.forged ?? 0) >= MIN_FORGED;
    return here.length > 0 && here.every(isForging) ? [{ region, reason: 'flagged' }] : [];
  });
}
