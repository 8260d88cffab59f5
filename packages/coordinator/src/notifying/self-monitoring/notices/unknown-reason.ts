/**
 * Why a round could not be decided, in the words of its agents. Pure.
 *
 * The reason is stored, so that a list of monitors need not read their rounds.
 */
import { cleanText, isTurnedAway, isUnfit, type Result } from '@trustmonitor/protocol';
import type { StoredRound } from '../../../platform/store/rounds/index.ts';
import { reasonIn } from '../../../messages/reason.ts';

/** The cause if an agent was silent or unfit, which says nothing about the monitor. */
export const OUR_FAULT = 'agents';

const MAX_REASONS = 3;

export interface UnknownReason {
  /** `OUR_FAULT`, or the class of the failure for which its agents abstain. */
  readonly cause: string;
  /** `eu, us: the plugin could not tell (...); ap: no answer` */
  readonly reason: string;
}

/** `results`: those of the round that voted. */
export function explainUnknown(
  { members, votes }: Pick<StoredRound, 'members' | 'votes'>,
  results: readonly Result[],
): UnknownReason {
  const refusal = results.map(({ failure }) => failure?.class).find(isTurnedAway);
  const missing = members
    .filter(({ region }) => !votes.some((one) => one.region === region && one.vote !== 'abstain'))
    .map(({ region }) => {
      const result = results.find((one) => one.region === region && one.outcome === 'abstain');
      const why = (result && reasonIn(result)) ?? 'no answer in time';
      return { region, why, failure: result?.failure?.class };
    })
    // After a refusal, the other regions may not have been asked.
    .filter(({ failure }) => refusal === undefined || failure !== undefined)
    // What an agent says matters more than another's silence.
    .toSorted((a, b) => Number(a.failure === undefined) - Number(b.failure === undefined));
  const parts = [...new Set(missing.map(({ why }) => why))].slice(0, MAX_REASONS).map((why) => {
    const regions = missing.flatMap((one) => (one.why === why ? one.region : []));
    return members.length === 1 ? why : `${regions.toSorted().join(', ')}: ${why}`;
  });
  const isOurs = missing.some(({ failure }) => failure === undefined || isUnfit(failure));
  return {
    cause: refusal ?? (isOurs ? OUR_FAULT : (missing[0]?.failure ?? OUR_FAULT)),
    reason: cleanText(parts.join('; ')) || 'too few independent regions can vote',
  };
}
