/** Maintains the stack's key ring: the root-signed list of keys and their roles. */
import {
  agentPolicyOf,
  continuityAfter,
  jwkOf,
  meetsQuorum,
  signKeyRing,
  verifyKeyRings,
  vouchedRing,
  withoutPin,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  DAY_MS,
  formatTimestamp,
  KEYRING_TYPE,
  parseTimestamp,
  PUSH,
  TIEBREAKER,
  PRIVATE_OPERATOR,
  type Delegation,
  type Envelope,
  type KeyRing,
  type RingKey,
  type SignedRing,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { readEnvelopes, writeEnvelopes } from './key-ring-file.ts';
import { writeRootFile, type StackKeys } from './keys.ts';
import type { Member } from './members.ts';
import { OWN_AGENT } from './own-agent.ts';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

const LIFETIME_MS = 365 * DAY_MS;
/** The root key of an installed server is offline or locked, so nothing there can renew its key ring. */
export const INSTALLED_LIFETIME_MS = 25 * LIFETIME_MS;
/** Renewed this early, so that it does not expire while in use. */
const RENEW_BEFORE_MS = 60 * DAY_MS;

export const MAX_AGENTS_PER_REGION = 100;
/** One operator runs all agents of a local stack. */
const LOCAL_OPERATOR = 'local';

/**
 * Signs a new version if a key or member has changed or the ring expires soon, keeping the agents
 * that have joined. Throws `keyring.invalid` if the versions on disk do not verify.
 */
export async function ensureKeyRing(
  paths: StackPaths,
  keys: StackKeys,
  members: readonly Member[],
  nowMs: number,
  settledMs = nowMs,
): Promise<{ version: number; isNew: boolean; isPinned?: true }> {
  const envelopes = await readEnvelopes(paths);
  const newest =
    envelopes.length === 0 ? null : verifyKeyRings(envelopes, keys.rootFile, nodeVerifier);
  const wanted = wantedOf(newest, keys, members);
  if (newest !== null && isCurrent(newest.ring, wanted, keys, settledMs)) {
    return { version: newest.version, isNew: false };
  }
  const signed = nextRing(newest, keys, wanted, nowMs);
  const next = vouchedIfStrict(newest, signed);
  const all = [...envelopes, signKeyRing(next, [keys.root()])];
  const { version, digest } = verifyKeyRings(all, keys.rootFile, nodeVerifier);
  await writeEnvelopes(paths, all);
  if (newest === null || !hasLostWitnesses(newest, next)) return { version, isNew: true };
  await writeRootFile(paths, { ...withoutPin(keys.rootFile), keyring: { version, digest } });
  return { version, isNew: true, isPinned: true };
}

/** The version that adds an agent to these; null if they have it. */
export function signWithMember(
  envelopes: readonly SignedRing[],
  keys: StackKeys,
  member: Member,
  nowMs: number,
): Envelope | null {
  const newest = verifyKeyRings(envelopes, keys.rootFile, nodeVerifier);
  if (newest.hasAgent(member.agent)) return null;
  const next = nextRing(newest, keys, wantedOf(newest, keys, [member]), nowMs);
  return signKeyRing(vouchedIfStrict(newest, next), [keys.root()]);
}

/**
 * A new network is strict from its first version, in which the root names the stack's agents. One
 * agent is a minority of any three, so there the regions that the root adds vote in full.
 */
export function vouchedFromStart(first: KeyRing): KeyRing {
  const { delegation } = first;
  const isAlone = delegation !== undefined && namesOwnAgent(first);
  return {
    ...vouchedRing(first),
    strict: true,
    ...(isAlone && { delegation: { ...delegation, voters: 'any' } }),
  };
}

const namesOwnAgent = ({ keys }: KeyRing): boolean =>
  keys.some(({ agent }) => agent === OWN_AGENT.agent);

function vouchedIfStrict(newest: TrustedKeyRing | null, next: KeyRing): KeyRing {
  if (newest === null) return vouchedFromStart(next);
  return newest.isWitnessed ? vouchedAfter(newest.ring, next) : next;
}

/** Whether too few of a version's witnesses are left to cosign the next, as when the agents' folders were deleted. */
function hasLostWitnesses({ isWitnessed, policy, ring }: TrustedKeyRing, next: KeyRing): boolean {
  if (!isWitnessed || policy === null) return false;
  const gone = ring.keys.filter(
    ({ role, kid }) => role === 'agent-witness' && !next.keys.some((key) => key.kid === kid),
  );
  const absent = [TIEBREAKER, ...gone];
  const left = policy.witnesses.filter(({ name }) => !absent.some(({ agent }) => agent === name));
  return !meetsQuorum(policy, new Set(left.map(({ name }) => name)));
}

export async function enrolledAmong(
  paths: StackPaths,
  keys: StackKeys,
  members: readonly Member[],
): Promise<Member[]> {
  const ring = verifyKeyRings(await readEnvelopes(paths), keys.rootFile, nodeVerifier);
  return members.filter(({ agent }) => ring.hasAgent(agent));
}

/** Carries over pending revocations and the enrolment delegation once the root vouches for the agents. */
function vouchedAfter(before: KeyRing, next: KeyRing): KeyRing {
  const kids = new Set(next.keys.map(({ kid }) => kid));
  const setAside = (before.setAside ?? []).filter(({ kid }) => kids.has(kid));
  // The end of the demo leaves one agent, as in `vouchedFromStart`.
  const isAlone = namesOwnAgent(next) && !namesOwnAgent(before);
  const voters = isAlone ? 'any' : before.delegation?.voters;
  const delegation = next.delegation && { ...next.delegation, ...(voters && { voters }) };
  return vouchedRing({ ...next, setAside, ...(delegation && { delegation }) }, { before });
}

/** A key and its role. It is valid from the first version that lists it. */
type WantedKey = Omit<RingKey, 'validFor' | 'revokedAtLogSize'> & Partial<RingKey>;

interface Wanted {
  readonly keys: readonly WantedKey[];
  readonly regions: Delegation['regions'];
}

/** A revoked key stays revoked, even if a process starts with it again. */
function revokedIn(newest: TrustedKeyRing | null, { kid }: WantedKey): RingKey | undefined {
  const known = newest?.document.keys.find((key) => key.kid === kid);
  return (known?.revokedAtLogSize ?? null) === null ? undefined : known;
}

/** The stack replaces its own keys, and leaves those of other agents alone. */
function wantedOf(
  newest: TrustedKeyRing | null,
  keys: StackKeys,
  members: readonly Member[],
): Wanted {
  const own = keysOf(keys, members, newest).map((key) => revokedIn(newest, key) ?? key);
  const names = new Set(own.map(({ agent }) => agent));
  const kids = new Set(own.map(({ kid }) => kid));
  const others = (newest?.document.keys ?? []).filter(
    ({ kid, agent, validFor, revokedAtLogSize }) => {
      if (kids.has(kid)) return false;
      // A dropped entry would still be found, unrevoked, in an older version.
      const isRetired = revokedAtLogSize !== null || validFor.end !== null;
      return isRetired || (agent !== null && !names.has(agent));
    },
  );
  const local = members.map(({ region, group }) => ({
    region,
    group,
    operator: chooseOperator(newest, region),
  }));
  const given = (newest?.ring.delegation?.regions ?? []).filter(
    ({ region }) => !local.some((member) => member.region === region),
  );
  return { keys: [...own, ...others], regions: [...local, ...given] };
}

const chooseOperator = (newest: TrustedKeyRing | null, region: string): string =>
  newest?.isPrivate(region) === true ? PRIVATE_OPERATOR : LOCAL_OPERATOR;

function keysOf(
  { report, log, push }: StackKeys,
  members: readonly Member[],
  newest: TrustedKeyRing | null,
): WantedKey[] {
  const operator = LOCAL_OPERATOR;
  const nowhere = { agent: null, region: null, group: null, operator };
  return [
    { ...jwkOf(report.publicKey), ...nowhere, role: 'coordinator-report' },
    { ...jwkOf(log.publicKey), ...nowhere, role: 'log' },
    { ...jwkOf(push.publicKey), ...PUSH, operator, role: 'agent-vote' },
    ...members.flatMap(({ agent, region, group, identity }): WantedKey[] => {
      const place = { agent, region, group, operator: chooseOperator(newest, region) };
      const vote: WantedKey = { ...identity.voteKey, ...place, role: 'agent-vote' };
      if (place.operator === PRIVATE_OPERATOR) return [vote];
      return [vote, { ...identity.witnessKey, ...place, role: 'agent-witness' }];
    }),
  ];
}

function isCurrent(ring: KeyRing, wanted: Wanted, keys: StackKeys, nowMs: number): boolean {
  const isFresh = parseTimestamp(ring.expires) - nowMs > RENEW_BEFORE_MS;
  const isSameSet =
    ring.keys.length === wanted.keys.length &&
    wanted.keys.every((key) => find(ring, key) !== undefined);
  return (
    isFresh &&
    isSameSet &&
    ring.delegation?.key.kid === keys.enrolment.kid &&
    isDeepStrictEqual(ring.delegation.regions, wanted.regions) &&
    // Agents that joined a vouched network wait for `keys vouch`: a restart is no decision of the root.
    (ring.succession !== undefined ||
      isDeepStrictEqual(ring.policy, agentPolicyOf(ring, keys.logKey)))
  );
}

function find(ring: KeyRing, wanted: WantedKey): RingKey | undefined {
  return ring.keys.find(
    (key) =>
      key.kid === wanted.kid &&
      key.role === wanted.role &&
      key.agent === wanted.agent &&
      key.region === wanted.region &&
      key.group === wanted.group &&
      key.operator === wanted.operator &&
      key.revokedAtLogSize === (wanted.revokedAtLogSize ?? null),
  );
}

/** Version 1. The agents of `regions` join later. */
export function firstRing(
  keys: StackKeys,
  regions: Delegation['regions'],
  nowMs: number,
  members: readonly Member[] = [],
  lifetimeMs?: number,
): KeyRing {
  const own = wantedOf(null, keys, members);
  return nextRing(null, keys, { ...own, regions: [...own.regions, ...regions] }, nowMs, lifetimeMs);
}

function nextRing(
  previous: TrustedKeyRing | null,
  { rootFile, logKey, enrolment }: Pick<StackKeys, 'rootFile' | 'logKey' | 'enrolment'>,
  wanted: Wanted,
  nowMs: number,
  lifetimeMs?: number,
): KeyRing {
  const { issuedAt, expires } = validityAfter(previous, nowMs, lifetimeMs);
  const keys = wanted.keys.map((key): RingKey => ({
    ...key,
    validFor: (previous === null ? undefined : find(previous.ring, key)?.validFor) ?? {
      start: issuedAt,
      end: null,
    },
    revokedAtLogSize: key.revokedAtLogSize ?? null,
  }));
  return {
    _type: KEYRING_TYPE,
    network: rootFile.network,
    version: (previous?.version ?? 0) + 1,
    prev: previous?.digest ?? null,
    issuedAt,
    expires,
    root: previous?.ring.root ?? { threshold: rootFile.threshold, keys: rootFile.keys },
    keys,
    policy: agentPolicyOf({ network: rootFile.network, keys }, logKey),
    delegation: {
      key: jwkOf(enrolment.publicKey),
      regions: [...wanted.regions],
      maxAgentsPerRegion: MAX_AGENTS_PER_REGION,
      expires,
    },
    ...continuityAfter(previous, issuedAt),
  };
}

/** The times of the next version. A clock that was set back must not make it older than `previous`, and it expires no sooner. */
export function validityAfter(
  previous: TrustedKeyRing | null,
  nowMs: number,
  lifetimeMs = LIFETIME_MS,
) {
  const issuedMs = Math.max(
    nowMs,
    previous === null ? 0 : parseTimestamp(previous.document.issuedAt),
  );
  const expiresMs = Math.max(
    issuedMs + lifetimeMs,
    previous === null ? 0 : parseTimestamp(previous.document.expires),
  );
  return { issuedAt: formatTimestamp(issuedMs), expires: formatTimestamp(expiresMs) };
}
