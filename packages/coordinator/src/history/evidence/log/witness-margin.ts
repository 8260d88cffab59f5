/** How many witnesses the log can still lose, and which ones block it. Pure. */
import {
  keyIdOf,
  type PolicyWitness,
  type TrustedKeyRing,
  type WitnessPolicy,
} from '@trustmonitor/evidence';
import type { WitnessesResource } from '@trustmonitor/protocol';

type State = 'alive' | 'lost' | 'revoked';

/** `policies`: all that the next checkpoint must meet, the newest first. */
export function measureWitnesses(
  policies: readonly WitnessPolicy[],
  ring: TrustedKeyRing,
  isAlive: (agent: string) => boolean,
): WitnessesResource {
  /** Null for an external witness. */
  function identify({ key: { publicKey } }: PolicyWitness): { agent: string; state: State } | null {
    const key = ring.find(keyIdOf(publicKey));
    if (key === undefined || key.agent === null) return null;
    const { agent } = key;
    if (!ring.isTrusted(key) || !ring.hasAgent(agent)) return { agent, state: 'revoked' };
    return { agent, state: isAlive(agent) ? 'alive' : 'lost' };
  }

  function list(policy: WitnessPolicy | undefined): Record<State, string[]> {
    const lists: Record<State, string[]> = { alive: [], lost: [], revoked: [] };
    for (const one of policy?.witnesses.map(identify) ?? [])
      if (one) lists[one.state].push(one.agent);
    return lists;
  }

  /** The fewest agents whose loss breaks the quorum, if those in these states cosign. */
  function countToBreak(node: WitnessPolicy['quorum'], signing: readonly State[]): number {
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

  const [newest] = policies;
  const hopeless = policies.find(({ quorum }) => countToBreak(quorum, ['alive', 'lost']) === 0);
  const blocking = hopeless ?? policies.find(({ quorum }) => countToBreak(quorum, ['alive']) === 0);
  if (blocking !== undefined) {
    const why = { earlier: blocking !== newest, recoverable: hopeless === undefined };
    return { ...list(newest), spare: 0, blockedBy: { ...list(blocking), ...why } };
  }
  const spare = countToBreak(newest?.quorum ?? null, ['alive']) - 1;
  return { ...list(newest), spare: Number.isFinite(spare) ? spare : null, blockedBy: null };
}
