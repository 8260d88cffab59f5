/** Details of an incident: its reason, dissenting regions, what changed, and the effect on users. */
import { changesSince, type Seen } from '@trustmonitor/alerting';
import {
  failureSeen,
  isAboutUsers,
  longestDurationMsOf,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Insight, Explanation } from '../platform/store/incidents.ts';
import type { ResultRow } from '../platform/store/rounds/index.ts';
import { reasonIn } from './reason.ts';

export const NO_INSIGHT: Insight = { failureClass: null, dissent: [], changes: [] };

interface Deciding {
  readonly id: Uuid7;
  readonly regionsDown: readonly string[];
  readonly members: readonly { readonly region: string }[];
}

/** `good`: the latest up results from before the incident. */
export function insightOf(
  round: Deciding,
  results: readonly ResultRow[],
  good: readonly Result[],
): Insight {
  const own = votesIn(results, round.id);
  const down = new Set(round.regionsDown);
  const sawOf = (region: string): string => {
    const result = own.find((one) => one.region === region);
    if (result === undefined) return 'no vote';
    return reasonIn(result) ?? `it is up (${longestDurationMsOf(result)} ms)`;
  };
  const failing: Seen[] = own.filter(({ region }) => down.has(region));
  const classes = own.flatMap((result) => failureSeen(result)?.class ?? []);
  return {
    failureClass: mostFrequent(classes),
    dissent: round.members
      .filter(({ region }) => !down.has(region))
      .map(({ region }) => ({ region, saw: sawOf(region) })),
    changes: changesSince(good, failing),
  };
}

/** The failure that most regions report in that round. */
export function reasonOf(results: readonly ResultRow[], round: Uuid7 | undefined): string {
  const reasons = votesIn(results, round).flatMap((result) => reasonIn(result) ?? []);
  return mostFrequent(reasons) ?? 'no reason reported';
}

export const votesIn = (results: readonly ResultRow[], round: Uuid7 | undefined): Result[] =>
  results.flatMap(({ result, counted }) => (counted && result.round === round ? result : []));

function mostFrequent(values: readonly string[]): string | null {
  const count = (one: string): number => values.filter((other) => other === one).length;
  return [...new Set(values)].toSorted((a, b) => count(b) - count(a))[0] ?? null;
}

/** Joins the findings about users' requests; null if there are none. */
export function usersSentence(findings: Explanation['findings']): string | null {
  const relevant = findings.filter(isAboutUsers);
  return relevant.length === 0 ? null : relevant.map(({ detail }) => detail).join('. ');
}
