/** How many witnesses the log can still lose, and which ones block it. */
import {
  keyIdOf,
  lacksTiebreaker,
  type PolicyWitness,
  type TrustedKeyRing,
  type WitnessPolicy,
} from '@trustmonitor/evidence';
import { isTiebreaker, type WitnessesResource } from '@trustmonitor/protocol';
import type { AgentRoster } from '../../core/agents/roster.ts';
import { findRootKey, type RootCopyDeps } from './root-key.ts';

type State = 'alive' | 'lost' | 'revoked';

interface Circumstances {
  /** The server then cosigns in place of a revoked witness. */
  readonly hasRootKey?: boolean;
  /** An agent to count as revoked. */
  readonly without?: string;
}

export type WitnessDeps = RootCopyDeps & { readonly roster: Pick<AgentRoster, 'isAlive'> };

/** What revoking the agent does to evidence; null if it is no witness. */
export function describeLogWithout(agent: string, deps: WitnessDeps): string | null {
  const { ring } = deps.keyRings;
  if (!ring.isWitnessed || ring.policy === null) return null;
  const circumstances = { hasRootKey: findRootKey(deps) !== null, without: agent };
  const isAlive = (one: string): boolean => deps.roster.isAlive(one);
  const { revoked, blockedBy } = measureWitnesses([ring.policy], ring, isAlive, circumstances);
  if (!revoked.includes(agent)) return null;
  if (blockedBy === null) return 'It stops cosigning the log. Evidence continues without it.';
  if (blockedBy.recoverable)
    return `Evidence waits until these witnesses are back: ${blockedBy.lost.join(', ')}.`;
  const until = 'until you run "trustmonitor log unblock" with the root key';
  if (blockedBy.keepsRootFile === true)
    return `Evidence waits ${until}. Do that within three days.`;
  const loss = `No evidence is issued ${until}. Your readers then need a new root file.`;
  const { hasRootKey } = circumstances;
  const today = measureWitnesses([ring.policy], ring, isAlive, { hasRootKey });
  return isSparedByVouching(today, hasRootKey)
    ? `${loss} To avoid that, run "trustmonitor keys vouch" first: the majority still counts the revoked ${today.revoked.join(', ')}.`
    : loss;
}

/** Vouching drops the revoked witnesses. Three that are left can lose one, and two can with the tiebreaker. */
export const isSparedByVouching = (
  { alive, revoked, blockedBy }: WitnessesResource,
  hasRootKey: boolean,
): boolean => blockedBy === null && revoked.length > 0 && alive.length >= (hasRootKey ? 2 : 3);

/** `policies`: all that the next checkpoint must meet, the newest first. */
export function measureWitnesses(
  policies: readonly WitnessPolicy[],
  ring: TrustedKeyRing,
  isAlive: (agent: string) => boolean,
  { hasRootKey = false, without }: Circumstances = {},
): WitnessesResource {
  /** Null for an external witness. */
  function identify({
    key: { publicKey },
  }: PolicyWitness): { agent: string; state: State | 'tiebreaker' } | null {
    const key = ring.find(keyIdOf(publicKey));
    if (key === undefined || key.agent === null) return null;
    const { agent } = key;
    if (isTiebreaker(key)) return { agent, state: 'tiebreaker' };
    if (!ring.isTrusted(key) || !ring.hasAgent(agent) || agent === without)
      return { agent, state: 'revoked' };
    return { agent, state: isAlive(agent) ? 'alive' : 'lost' };
  }

  function list(policy: WitnessPolicy | undefined): Record<State, string[]> {
    const lists: Record<State, string[]> = { alive: [], lost: [], revoked: [] };
    for (const one of policy?.witnesses.map(identify) ?? [])
      if (one && one.state !== 'tiebreaker') lists[one.state].push(one.agent);
    return lists;
  }

  /** The fewest agents whose loss breaks the quorum, if those in these states cosign. */
  function countToBreak(
    node: WitnessPolicy['quorum'],
    signing: readonly (State | 'tiebreaker')[],
  ): number {
    if (node === null) return Infinity;
    if (node.kind === 'witness') {
      const witness = identify(node);
      return witness === null ? Infinity : Number(signing.includes(witness.state));
    }
    return node.members
      .map((member) => countToBreak(member, signing))
      .toSorted((a, b) => a - b)
      .slice(0, node.members.length - node.threshold + 1)
      .reduce((sum, count) => sum + count, 0);
  }

  function countSpare(policy: WitnessPolicy, signing: readonly State[]): number {
    const standsIn = hasRootKey && list(policy).revoked.length > 0;
    return countToBreak(policy.quorum, standsIn ? [...signing, 'tiebreaker'] : signing) - 1;
  }

  const [newest] = policies;
  const hopeless = policies.find((policy) => countSpare(policy, ['alive', 'lost']) < 0);
  const blocking = hopeless ?? policies.find((policy) => countSpare(policy, ['alive']) < 0);
  if (blocking !== undefined) {
    const keepsRootFile = policies.every(
      ({ quorum }) => countToBreak(quorum, ['alive', 'tiebreaker']) > 0,
    );
    const why = {
      earlier: blocking !== newest,
      recoverable: hopeless === undefined,
      ...(keepsRootFile && { keepsRootFile }),
    };
    return { ...list(newest), spare: 0, blockedBy: { ...list(blocking), ...why } };
  }
  const spare = newest === undefined ? Infinity : countSpare(newest, ['alive']);
  return {
    ...list(newest),
    spare: Number.isFinite(spare) ? spare : null,
    blockedBy: null,
    ...(lacksTiebreaker(ring.document) && { lacksTiebreaker: true }),
  };
}
