/** Derives observations about agents from closed rounds. */
import type { TrustMonitorError } from '@trustmonitor/protocol';
import type { ClosedRound } from '@trustmonitor/quorum';
import type { Decisions } from '../rounds/decisions.ts';
import type { ReceivedBatch } from './verify-batch.ts';

/** `atMs` is by the coordinator's clock. */
export type Observation =
  | {
      readonly type: 'vote';
      readonly agent: string;
      readonly monitor: string;
      readonly atMs: number;
      readonly stance: 'agrees' | 'disagrees' | 'abstains';
      /** It disagrees by seeing a failure, which is what an honest agent of a failing region does. */
      readonly seesFailure?: boolean;
    }
  | {
      /** A permanently rejected batch. `forged`: the sender did not sign it. */
      readonly type: 'refused';
      readonly agent: string;
      readonly atMs: number;
      readonly forged: boolean;
    }
  | {
      /** A duplicate vote, or one for the wrong round or check. */
      readonly type: 'replayed';
      readonly agent: string;
      readonly atMs: number;
    };

export function listObservations({ rounds, repeats }: Decisions): Observation[] {
  return [
    ...rounds.flatMap(({ scheduled, effect }) => judge(scheduled.definition.id, effect.round)),
    ...repeats.map(({ agent, atMs }): Observation => ({ type: 'replayed', agent, atMs })),
  ];
}

/** Clock skew is not forgery: such a batch is rejected as `batch.time`. */
const FORGERIES = new Set<string>(['signature.invalid', 'batch.invalid']);

/** The broker authenticates the sender. */
export function observeRejection(
  { agent, arrivedAtMs: atMs }: ReceivedBatch,
  { code }: TrustMonitorError,
): Observation {
  return { type: 'refused', agent, atMs, forged: FORGERIES.has(code) };
}

/**
 * Compares each vote with the quorum. Rounds without a quorum are ignored, except that a lone `up`
 * from the primary region counts as agreement. Otherwise a rotating monitor would record only an
 * honest agent's failed probes. A failure that the target itself has answered is no disagreement.
 */
export function judge(monitor: string, round: ClosedRound): Observation[] {
  const decided = decidedBy(round);
  return round.votes
    .filter(({ vote, turnedAway }) =>
      vote === 'abstain' ? turnedAway === undefined : decided !== null,
    )
    .filter(({ vote, certified }) => vote === decided || certified !== true)
    .map(({ agent, vote }) => {
      const side = vote === decided ? 'agrees' : 'disagrees';
      const stance = vote === 'abstain' ? 'abstains' : side;
      const seesFailure = stance === 'disagrees' && vote === 'down';
      return { type: 'vote', agent, monitor, atMs: round.closedAt, stance, seesFailure };
    });
}

function decidedBy(round: ClosedRound): 'up' | 'down' | null {
  const { members, votes, required, phase, verdict } = round;
  if (phase === 'primary' && verdict === 'up') return 'up';
  const groupByRegion = new Map(members.map(({ region, group }) => [region, group]));
  const listGroups = (wanted: string): Set<string | undefined> =>
    new Set(
      votes.filter(({ vote }) => vote === wanted).map(({ region }) => groupByRegion.get(region)),
    );
  const [ups, downs] = [listGroups('up'), listGroups('down')];
  // A split group counts for neither side.
  const isUp = [...ups].filter((group) => !downs.has(group)).length >= required;
  const isDown = [...downs].filter((group) => !ups.has(group)).length >= required;
  if (isUp === isDown) return null;
  return isUp ? 'up' : 'down';
}
