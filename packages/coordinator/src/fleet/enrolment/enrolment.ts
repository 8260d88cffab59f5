/** Adds agents to the key ring and revokes them, without the root key. */
import {
  enrolAgent,
  enrolVoters,
  formatVkey,
  mayWitness,
  revokeAgent,
  signKeyRing,
  extendKeyRing,
  requireRingRoom,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  PUSH,
  TrustMonitorError,
  isTrustMonitorError,
  nameSlot,
  parseSlotName,
  type JoinedResource,
  type RootKey,
  type Envelope,
  type JoinRequest,
  type JoinStatement,
} from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import { toStoredRing, type KeyRings } from '../../core/keys/keyrings.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { deleteDrain } from '../drains/drains-table.ts';
import { deleteRevokedKey, upsertRevokedKeys } from '../broker/revoked-keys-table.ts';
import { EXPOSED_MS } from '../../core/agents/revocations.ts';
import {
  selectEnrolledNkey,
  selectWaitingWitnessKey,
  upsertEnrolledAgent,
} from '../../core/agents/enrolment-table.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { awaitIssue } from './await-issue.ts';
import { AwaitedJoins } from './awaited-joins.ts';
import {
  deleteJoinToken,
  lockReusableToken,
  selectJoinToken,
  useJoinToken,
  type JoinGrant,
} from './join-tokens-table.ts';
import { clearSlot, listSlots, requireRoom } from './slots.ts';
import { selectNewestBatch } from '../../platform/store/batches.ts';
import {
  openRequest,
  refused,
  refuseRevocation,
  requireName,
  requireSlotKeys,
  requireUsable,
} from './join-request.ts';
import { appendToLog, loggableRing } from '../../core/signing/log.ts';
import { insertKeyRings } from '../../platform/store/keyrings.ts';
import { lockLogTree } from '../../platform/store/log.ts';
import { requireRecordRoom } from '../../core/signing/record-limits.ts';

export interface EnrolmentDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  /** The enrolment key; null where this coordinator has none. */
  readonly signer: Signer | null;
  readonly reportKey: Pick<ReportKey, 'requireNamedBy'>;
  readonly clock: Clock;
}

export interface Enrolled extends Pick<JoinedResource, 'lastBatch'> {
  readonly agent: string;
  readonly region: string;
  readonly group: string;
  readonly nkey: string;
  readonly isVouched: boolean;
  /** Verifier key of the log; null where there is none. */
  readonly logVkey: string | null;
}

export class Enrolment {
  readonly awaited: AwaitedJoins;
  readonly #deps: EnrolmentDeps;

  constructor(deps: EnrolmentDeps) {
    this.#deps = deps;
    this.awaited = new AwaitedJoins(deps);
  }

  get regions(): readonly string[] {
    return (this.#deps.keyRings.ring.document.delegation?.regions ?? []).map(
      ({ region }) => region,
    );
  }

  /** Throws `enrolment.unavailable` or `monitor.unknown_region`. */
  requireRegion(region: string): void {
    this.#requireSigner(this.#deps.keyRings.ring);
    if (this.regions.includes(region)) return;
    throw new TrustMonitorError('monitor.unknown_region', `agents cannot join "${region}"`, {
      where: '/region',
      hint:
        `Regions that can be joined: ${this.regions.join(', ') || 'none'}. The holder of the root ` +
        `adds one with "trustmonitor regions add".`,
    });
  }

  /**
   * Enrols the agent and consumes its token atomically. Throws `join.refused`, `agent.exists`,
   * `signature.invalid` and others.
   */
  async join(request: JoinRequest, actor: Actor): Promise<Enrolled> {
    const statement = openRequest(request);
    const { database, keyRings } = this.#deps;
    if (request.slotKeys === undefined) await this.awaited.offerVoter(statement);
    const enrolled = await database.transaction(async (tx) => {
      if (request.slotKeys !== undefined)
        return this.#giveSlot(tx, statement, request.slotKeys, actor);
      const grant = await useJoinToken(tx, statement.token, statement.agent);
      if (grant === null) throw refused('the join token is unknown, was used or has expired');
      return this.#enrol(tx, statement, grant, actor);
    });
    await keyRings.refresh(database);
    return enrolled;
  }

  /** Adds the witness key that an agent joined with, unless the key ring has it. */
  async addWitness(agent: string): Promise<void> {
    const { database, keyRings, clock } = this.#deps;
    await this.awaited.offerWitness(agent);
    await database.transaction(async (tx) => {
      const { ring, logSize } = await lockKeyRings(tx, keyRings);
      const witnessKey = await selectWaitingWitnessKey(tx, agent);
      const region = ring.regionOf(agent);
      if (witnessKey === null || region === null || !mayWitness(ring, { agent, region })) return;
      // The root may have left the key out while the agent was offline, or its region was private.
      const isRevoked = (ring.find(witnessKey.kid)?.revokedAtLogSize ?? null) !== null;
      if (isRevoked || ring.key(witnessKey.kid) !== undefined) return;
      const next = enrolAgent(
        ring,
        { agent, region, voteKey: null, witnessKey },
        { logSize, nowMs: clock() },
      );
      await storeNextRing(tx, signKeyRing(next, [this.#requireSigner(ring)]), ring, keyRings);
    });
    await keyRings.refresh(database);
  }

  /** The agent's signatures are rejected from now on. An ephemeral one goes with its token. Throws `not_found`. */
  async revoke(agent: string, actor: Actor): Promise<number> {
    const { database, keyRings } = this.#deps;
    const slot = parseSlotName(agent);
    if (slot !== null) {
      if (keyRings.ring.hasAgent(agent)) await this.revokeToken(slot.tokenId, actor);
      return keyRings.ring.version;
    }
    const version = await database.transaction(async (tx) => {
      const locked = await lockKeyRings(tx, keyRings);
      if (agent === PUSH.agent || !locked.ring.hasAgent(agent)) {
        throw new TrustMonitorError('not_found', `no agent ${agent} is enrolled`);
      }
      const stored = await this.#remove(tx, [agent], locked);
      await insertAudit(tx, { actor, action: 'agent.revoked', subject: agent });
      return stored.version;
    });
    await keyRings.refresh(database);
    return version;
  }

  /** Also revokes a reusable token's agents, because it holds their keys. Throws `not_found` or `conflict`. */
  async revokeToken(id: string, actor: Actor): Promise<void> {
    const { database, keyRings } = this.#deps;
    await database.transaction(async (tx) => {
      const isDeleted = await deleteJoinToken(tx, id);
      const locked = await lockKeyRings(tx, keyRings);
      const slots = listSlots(locked.ring, id);
      if (slots.length > 0) await this.#remove(tx, slots, locked);
      else if (!isDeleted) throw refuseRevocation(id, await selectJoinToken(tx, id));
      await insertAudit(tx, { actor, action: 'join_token.revoked', subject: id });
    });
    await keyRings.refresh(database);
  }

  /**
   * Publishes externally signed versions atomically. Throws for an invalid version, or one that
   * lacks this coordinator's report key.
   */
  async publish(envelopes: readonly Envelope[], actor: Actor): Promise<number> {
    const { database, keyRings, reportKey, clock } = this.#deps;
    const newest = envelopes.at(-1);
    if (newest !== undefined) await awaitIssue(newest, clock);
    const version = await database.transaction(async (tx) => {
      let { ring } = await lockKeyRings(tx, keyRings);
      const known = listJoinable(ring);
      for (const envelope of envelopes) ring = await storeNextRing(tx, envelope, ring, keyRings);
      reportKey.requireNamedBy(ring);
      const subject = String(ring.version);
      await insertAudit(tx, { actor, action: 'keyring.published', subject });
      for (const region of listJoinable(ring).difference(known))
        await insertAudit(tx, { actor, action: 'region.added', subject: region });
      return ring.version;
    });
    await keyRings.refresh(database);
    return version;
  }

  async #enrol(
    tx: Queryable,
    statement: JoinStatement,
    grant: JoinGrant,
    actor: Actor,
  ): Promise<Enrolled> {
    const { agent, nkey, voteKey } = statement;
    const { region } = grant;
    const locked = await lockKeyRings(tx, this.#deps.keyRings);
    const isEnrolledByRoot =
      grant.agent === null &&
      locked.ring
        .trustedKeysOf('agent-vote')
        .some((key) => key.kid === voteKey.kid && key.agent === agent && key.region === region) &&
      (await selectEnrolledNkey(tx, agent)) === null;
    const stored = isEnrolledByRoot
      ? locked.ring
      : await this.#addVoter(tx, statement, grant, locked);
    await deleteRevokedKey(tx, nkey);
    await upsertEnrolledAgent(tx, agent, nkey, statement.witnessKey);
    const detail = { region, keyring: stored.version };
    await insertAudit(tx, { actor, action: 'agent.enrolled', subject: agent, detail });
    return describeEnrolled(stored, statement, region);
  }

  async #addVoter(
    tx: Queryable,
    statement: JoinStatement,
    grant: JoinGrant,
    { ring, logSize }: Locked,
  ): Promise<TrustedKeyRing> {
    const { keyRings, clock } = this.#deps;
    const { agent } = statement;
    requireName(agent, grant, ring);
    const signer = this.#requireSigner(ring);
    const { region } = grant;
    const moment = { logSize, nowMs: clock() };
    // Signing it also refuses a witness key that could not be added later.
    const whole = signKeyRing(enrolAgent(ring, { ...statement, region }, moment), [signer]);
    const voter = enrolAgent(ring, { ...statement, region, witnessKey: null }, moment);
    const next =
      ring.policy === null && mayWitness(ring, { agent, region })
        ? whole
        : signKeyRing(voter, [signer]);
    const stored = await storeNextRing(tx, next, ring, keyRings);
    if (ring.hasAgent(agent)) await this.#revokeBrokerKey(tx, agent);
    return stored;
  }

  async #giveSlot(
    tx: Queryable,
    statement: JoinStatement,
    slotKeys: readonly RootKey[],
    actor: Actor,
  ): Promise<Enrolled> {
    const { keyRings, clock } = this.#deps;
    const { nkey, voteKey } = statement;
    const { id, region } = requireUsable(await lockReusableToken(tx, statement.token), slotKeys);
    let { ring } = await lockKeyRings(tx, keyRings);
    if (listSlots(ring, id).length === 0 && ring.find(voteKey.kid) === undefined) {
      requireRoom(ring, region, slotKeys.length);
      const keys = new Map(slotKeys.map((key, at) => [nameSlot(id, at + 1), key]));
      const next = enrolVoters(ring, region, keys, clock());
      ring = await storeNextRing(
        tx,
        signKeyRing(next, [this.#requireSigner(ring)]),
        ring,
        keyRings,
      );
    }
    requireSlotKeys(ring, id, voteKey, slotKeys);
    const agent = await clearSlot(tx, listSlots(ring, id), nkey);
    await this.#revokeBrokerKey(tx, agent);
    await deleteRevokedKey(tx, nkey);
    await upsertEnrolledAgent(tx, agent, nkey);
    const detail = { region, keyring: ring.version, machine: statement.agent };
    await insertAudit(tx, { actor, action: 'agent.enrolled', subject: agent, detail });
    const lastBatch = await selectNewestBatch(tx, agent);
    return {
      ...describeEnrolled(ring, { ...statement, agent }, region),
      ...(lastBatch && { lastBatch }),
    };
  }

  async #remove(
    tx: Queryable,
    agents: readonly string[],
    { ring, logSize }: Locked,
  ): Promise<TrustedKeyRing> {
    const { keyRings, clock } = this.#deps;
    const signer = this.#requireSigner(ring);
    const next = revokeAgent(ring, agents, { logSize, nowMs: clock() });
    for (const agent of agents) {
      await this.#revokeBrokerKey(tx, agent);
      // A new machine under the same name must not inherit the drain.
      await deleteDrain(tx, 'agent', agent);
    }
    return storeNextRing(tx, signKeyRing(next, [signer]), ring, keyRings);
  }

  async #revokeBrokerKey(tx: Queryable, agent: string): Promise<void> {
    const nkey = await selectEnrolledNkey(tx, agent);
    if (nkey !== null) await upsertRevokedKeys(tx, [nkey], this.#deps.clock() + EXPOSED_MS);
  }

  #requireSigner({ ring: { delegation } }: TrustedKeyRing): Signer {
    const { signer } = this.#deps;
    if (signer !== null && delegation?.key.kid === signer.kid) return signer;
    const why =
      signer === null ? 'it has no enrolment key' : 'the key ring does not name its enrolment key';
    throw new TrustMonitorError('enrolment.unavailable', `agents cannot be enrolled here: ${why}`, {
      where: 'TM_ENROLMENT_KEY_FILE',
      hint: 'Name the file of the key that the newest key ring delegates enrolment to.',
    });
  }
}

function describeEnrolled(
  ring: TrustedKeyRing,
  { agent, nkey, voteKey }: JoinStatement,
  region: string,
): Enrolled {
  const group = ring.key(voteKey.kid)?.group ?? '';
  const [log] = ring.policy?.logs ?? [];
  const logVkey = log === undefined ? null : formatVkey(log);
  return { agent, region, group, nkey, logVkey, isVouched: ring.vouchesFor(voteKey.kid) };
}

/** Whether the error is the client's fault, such as a bad signature. */
export function isBadRequest(error: unknown): boolean {
  const codes = [
    'signature.invalid',
    'key.invalid',
    'key.unknown',
    'keyring.invalid',
    'message.malformed',
  ] as const;
  return codes.some((code) => isTrustMonitorError(error, code));
}

interface Locked {
  readonly ring: TrustedKeyRing;
  readonly logSize: number;
}

/** The newest version and the log's size. The log's lock keeps both unchanged until `tx` ends. */
export async function lockKeyRings(tx: Queryable, keyRings: KeyRings): Promise<Locked> {
  const { size } = await lockLogTree(tx);
  await keyRings.refresh(tx);
  return { ring: keyRings.ring, logSize: size };
}

/**
 * Stores and logs the successor of `previous`. Call after `lockKeyRings` in the same transaction.
 * Throws verification errors such as `keyring.invalid`, and `input.invalid` if readers could not take it.
 */
async function storeNextRing(
  tx: Queryable,
  envelope: Envelope,
  previous: TrustedKeyRing,
  { root }: Pick<KeyRings, 'root'>,
): Promise<TrustedKeyRing> {
  const next = extendKeyRing([envelope], root, previous, nodeVerifier);
  requireRingRoom(next);
  await requireRecordRoom(tx, previous, next);
  await insertRing(tx, next);
  return next;
}

/** The same for a verified version that was in force before a restore. */
export async function insertRing(tx: Queryable, ring: TrustedKeyRing): Promise<void> {
  await insertKeyRings(tx, [toStoredRing(ring)]);
  if (ring.document.policy.witness !== null) await appendToLog(tx, [loggableRing(ring)]);
}

const listJoinable = ({ document }: TrustedKeyRing): Set<string> =>
  new Set(document.delegation?.regions.map(({ region }) => region));
