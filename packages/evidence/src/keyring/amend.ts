/** Builds the next key ring version: enrolment, revocation, and the root's vouching. */
import {
  formatTimestamp,
  isTiebreaker,
  parseTimestamp,
  type KeyRing,
  type RingKey,
  type RootKey,
} from '@trustmonitor/protocol';
import { invalidKeyRing } from '../errors.ts';
import { parsePolicy, type PolicyWitness } from '../log/policy.ts';
import {
  agentPolicyOf,
  isMajorityPolicy,
  listAgentWitnesses,
  otherWitnessesOf,
} from './agent-policy.ts';
import { enrolledFrom, policyAfter } from './delegation.ts';
import type { TrustedKeyRing } from './ring.ts';

export interface NewAgent {
  readonly agent: string;
  readonly region: string;
  /** Null adds only the witness key, to an agent that votes already. */
  readonly voteKey: RootKey | null;
  /** Null leaves it to a later version. */
  readonly witnessKey: RootKey | null;
}

/**
 * The version that enrols an agent, with its region's group and operator. Earlier keys under this name stop counting
 * at `logSize`, so a reinstalled machine replaces the old one.
 *
 * Throws `keyring.invalid` if the region is not delegated to the enrolment key.
 */
export function enrolAgent(
  previous: TrustedKeyRing,
  { agent, region, voteKey, witnessKey }: NewAgent,
  { logSize, nowMs }: Moment,
): KeyRing {
  const issuedAt = issueTime(previous, nowMs);
  const common = { agent, ...placeKey(previous, region, issuedAt) };
  const before =
    voteKey === null ? { keys: previous.document.keys } : withoutAgents(previous, [agent], logSize);
  const keys: RingKey[] = [...before.keys];
  if (voteKey !== null)
    keys.push({ ...voteKey, ...common, role: 'agent-vote', revokedAtLogSize: null });
  if (witnessKey !== null)
    keys.push({ ...witnessKey, ...common, role: 'agent-witness', revokedAtLogSize: null });
  return nextVersion(previous, { ...before, keys }, issuedAt);
}

/** One version that enrols several new agents of a region, none of them as a witness. Throws as `enrolAgent` does. */
export function enrolVoters(
  previous: TrustedKeyRing,
  region: string,
  voteKeys: ReadonlyMap<string, RootKey>,
  nowMs: number,
): KeyRing {
  const issuedAt = issueTime(previous, nowMs);
  const place = placeKey(previous, region, issuedAt);
  const added = [...voteKeys].map(([agent, key]): RingKey => ({
    ...key,
    ...place,
    agent,
    role: 'agent-vote',
    revokedAtLogSize: null,
  }));
  return nextVersion(previous, { keys: [...previous.document.keys, ...added] }, issuedAt);
}

function placeKey(
  { document }: TrustedKeyRing,
  region: string,
  issuedAt: string,
): Pick<RingKey, 'region' | 'group' | 'operator' | 'validFor'> {
  const place = document.delegation?.regions.find((given) => given.region === region);
  if (place === undefined) {
    throw invalidKeyRing(`region ${region} is not one that the enrolment key may enrol agents in`);
  }
  return { ...place, validFor: { start: enrolledFrom(issuedAt), end: null } };
}

/** The version in which the signatures of an agent, or of several, stop counting at log index `logSize`. */
export function revokeAgent(
  previous: TrustedKeyRing,
  agent: string | readonly string[],
  { logSize, nowMs }: Moment,
): KeyRing {
  return nextVersion(
    previous,
    withoutAgents(previous, [agent].flat(), logSize),
    issueTime(previous, nowMs),
  );
}

export interface Witnesses {
  /** The ring to inherit the policy from; needed if `ring` has dropped keys that the policy names. */
  readonly before?: KeyRing;
  /** External witnesses. Default: those of `before`. */
  readonly others?: readonly PolicyWitness[];
}

/**
 * The ring with which the root vouches for the current agents. Set-aside keys are revoked at their log size. Active
 * agents and `others` become the witnesses, and must cosign the next version. A custom policy is kept.
 *
 * Throws `keyring.invalid` if the ring has no log or no agent.
 */
export function vouchedRing(
  ring: KeyRing,
  { before = ring, others = otherWitnessesOf(before) }: Witnesses = {},
): KeyRing {
  const { setAside = [], ...rest } = ring;
  const from = new Map(setAside.map(({ kid, logSize }) => [kid, logSize]));
  const keys = ring.keys.map((key) => ({
    ...key,
    revokedAtLogSize: key.revokedAtLogSize ?? from.get(key.kid) ?? null,
  }));
  const [logKey] = before.policy.witness === null ? [] : parsePolicy(before.policy.witness).logs;
  if (logKey === undefined) throw invalidKeyRing('the key ring names no log to witness it');
  if (listAgentWitnesses({ keys }).length === 0) {
    throw invalidKeyRing('no agent has connected yet that could be a witness');
  }
  const policy = isMajorityPolicy(before)
    ? agentPolicyOf({ ...ring, keys }, logKey, others, keys.find(isTiebreaker))
    : before.policy;
  return { ...rest, keys, policy, succession: 'witnessed' };
}

export interface Moment {
  /** Size of the log when the version is appended to it. */
  readonly logSize: number;
  readonly nowMs: number;
}

type Agents = Pick<KeyRing, 'keys' | 'setAside'>;

/** The ring without these agents: revoked, or set aside where only the root revokes. */
function withoutAgents(
  previous: TrustedKeyRing,
  agents: readonly string[],
  logSize: number,
): Agents {
  const { keys, setAside = [] } = previous.ring;
  const isGone = (key: RingKey): boolean =>
    agents.includes(key.agent ?? '') && previous.isTrusted(key);
  if (previous.isWitnessed) {
    const gone = keys.filter(isGone).map(({ kid }) => ({ kid, logSize }));
    const all = [...setAside, ...gone];
    return { keys, ...(all.length === 0 ? {} : { setAside: all }) };
  }
  return { keys: keys.map((key) => (isGone(key) ? { ...key, revokedAtLogSize: logSize } : key)) };
}

/** A clock that was set back must not make a version older than the one before it. */
function issueTime({ ring }: TrustedKeyRing, nowMs: number): string {
  return formatTimestamp(Math.max(nowMs, parseTimestamp(ring.issuedAt)));
}

function nextVersion(previous: TrustedKeyRing, agents: Agents, issuedAt: string): KeyRing {
  return {
    ...previous.ring,
    ...agents,
    version: previous.version + 1,
    prev: previous.digest,
    issuedAt,
    policy: policyAfter(previous.ring, agents.keys),
  };
}
