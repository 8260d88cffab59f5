/** Adds agents to the key ring and revokes them, without the root key. */
import { verifyWithNkey } from '@trustmonitor/bus';
import {
  decodeBase64,
  enrolAgent,
  formatVkey,
  joinMessage,
  openJoin,
  revokeAgent,
  signKeyRing,
  verifyNextKeyRing,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  PUSH,
  TrustMonitorError,
  isTrustMonitorError,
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
  useJoinToken,
  type JoinGrant,
} from '../../core/agents/enrolment-table.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';
import { awaitIssue } from './await-issue.ts';
import { joinTokenHash } from './token.ts';
import { appendToLog, loggableRing } from '../../core/signing/log.ts';
import { insertKeyRings } from '../../platform/store/keyrings.ts';
import { lockLogTree } from '../../platform/store/log.ts';

export interface EnrolmentDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  /** The enrolment key; null where this coordinator has none. */
  readonly signer: Signer | null;
  readonly reportKey: Pick<ReportKey, 'requireNamedBy'>;
  readonly clock: Clock;
}

export interface Enrolled {
  readonly agent: string;
  readonly region: string;
  readonly group: string;
  readonly nkey: string;
  /** Verifier key of the log; null where there is none. */
  readonly logVkey: string | null;
}

export class Enrolment {
  readonly #deps: EnrolmentDeps;

  constructor(deps: EnrolmentDeps) {
    this.#deps = deps;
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
        `adds one with "trustmonitor keys region add".`,
    });
  }

  /**
   * Enrols the agent and consumes its token atomically. Throws `join.refused`, `agent.exists`,
   * `signature.invalid` and others.
   */
  async join({ token, envelope, nkeySignature }: JoinRequest, actor: Actor): Promise<Enrolled> {
    const statement = this.#open(envelope, nkeySignature, token);
    const { database, keyRings } = this.#deps;
    const enrolled = await database.transaction(async (tx) => {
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
    await database.transaction(async (tx) => {
      const { ring, logSize } = await lockKeyRings(tx, keyRings);
      const witnessKey = await selectWaitingWitnessKey(tx, agent);
      const region = ring.regionOf(agent);
      if (witnessKey === null || region === null || ring.find(witnessKey.kid) !== undefined) return;
      const next = enrolAgent(
        ring,
        { agent, region, voteKey: null, witnessKey },
        { logSize, nowMs: clock() },
      );
      await storeNextRing(tx, signKeyRing(next, [this.#requireSigner(ring)]), ring, keyRings);
    });
    await keyRings.refresh(database);
  }

  /** The agent's signatures are rejected from now on. Throws `not_found`. */
  async revoke(agent: string, actor: Actor): Promise<number> {
    const { database, keyRings, clock } = this.#deps;
    const version = await database.transaction(async (tx) => {
      const { ring, logSize } = await lockKeyRings(tx, keyRings);
      if (agent === PUSH.agent || !ring.hasAgent(agent)) {
        throw new TrustMonitorError('not_found', `no agent ${agent} is enrolled`);
      }
      const signer = this.#requireSigner(ring);
      const next = revokeAgent(ring, agent, { logSize, nowMs: clock() });
      const stored = await storeNextRing(tx, signKeyRing(next, [signer]), ring, keyRings);
      await this.#revokeBrokerKey(tx, agent);
      // A new machine under the same name must not inherit the drain.
      await deleteDrain(tx, 'agent', agent);
      await insertAudit(tx, { actor, action: 'agent.revoked', subject: agent });
      return stored.version;
    });
    await keyRings.refresh(database);
    return version;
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
      for (const envelope of envelopes) ring = await storeNextRing(tx, envelope, ring, keyRings);
      reportKey.requireNamedBy(ring);
      const subject = String(ring.version);
      await insertAudit(tx, { actor, action: 'keyring.published', subject });
      return ring.version;
    });
    await keyRings.refresh(database);
    return version;
  }

  #open(envelope: Envelope, nkeySignature: string, token: string): JoinStatement {
    const statement = openJoin(envelope, nodeVerifier);
    const signature = decodeBase64(nkeySignature);
    if (!verifyWithNkey(statement.nkey, joinMessage(envelope), signature)) {
      throw new TrustMonitorError('signature.invalid', 'the signature by the NKey does not verify');
    }
    if (statement.token !== joinTokenHash(token)) {
      throw refused('the request was signed for another join token');
    }
    return statement;
  }

  async #enrol(
    tx: Queryable,
    statement: JoinStatement,
    grant: JoinGrant,
    actor: Actor,
  ): Promise<Enrolled> {
    const { keyRings, clock } = this.#deps;
    const { agent, nkey } = statement;
    const { ring, logSize } = await lockKeyRings(tx, keyRings);
    requireName(agent, grant, ring);
    const signer = this.#requireSigner(ring);
    const { region } = grant;
    const moment = { logSize, nowMs: clock() };
    // Signing it also refuses a witness key that could not be added later.
    const whole = signKeyRing(enrolAgent(ring, { ...statement, region }, moment), [signer]);
    const voter = enrolAgent(ring, { ...statement, region, witnessKey: null }, moment);
    const next = ring.policy === null ? whole : signKeyRing(voter, [signer]);
    const stored = await storeNextRing(tx, next, ring, keyRings);
    if (ring.hasAgent(agent)) await this.#revokeBrokerKey(tx, agent);
    await deleteRevokedKey(tx, nkey);
    await upsertEnrolledAgent(tx, agent, nkey, statement.witnessKey);
    const detail = { region, keyring: stored.version };
    await insertAudit(tx, { actor, action: 'agent.enrolled', subject: agent, detail });
    const group = stored.key(statement.voteKey.kid)?.group ?? '';
    const [log] = stored.policy?.logs ?? [];
    return { agent, region, group, nkey, logVkey: log === undefined ? null : formatVkey(log) };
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

/** These names have a special meaning in the key ring, in the witness policy, or at the broker. */
const RESERVED_NAMES: readonly string[] = [PUSH.agent, 'agents', 'none', 'coordinator'];

function requireName(agent: string, grant: JoinGrant, ring: TrustedKeyRing): void {
  if (grant.agent !== null && grant.agent !== agent) {
    throw refused(`the join token is for the agent ${grant.agent}, not for ${agent}`);
  }
  const elsewhere = ring.document.keys.some(
    (key) => key.agent === agent && key.region !== grant.region,
  );
  const isTaken = ring.hasAgent(agent) && grant.agent === null;
  if (!isTaken && !elsewhere && !RESERVED_NAMES.includes(agent)) return;
  throw new TrustMonitorError('agent.exists', `the name ${agent} is taken`, {
    hint:
      'Choose another name. To replace a machine in the same region, ' +
      'request a token for that name.',
  });
}

function refused(why: string): TrustMonitorError {
  return new TrustMonitorError('join.refused', why, {
    hint: 'Create a new one with "trustmonitor agents invite --region REGION"; it is valid for an hour.',
  });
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

/** The newest version and the log's size. The log's lock keeps both unchanged until `tx` ends. */
export async function lockKeyRings(
  tx: Queryable,
  keyRings: KeyRings,
): Promise<{ ring: TrustedKeyRing; logSize: number }> {
  const { size } = await lockLogTree(tx);
  await keyRings.refresh(tx);
  return { ring: keyRings.ring, logSize: size };
}

/**
 * Stores and logs the successor of `previous`. Call after `lockKeyRings` in the same transaction.
 * Throws verification errors such as `keyring.invalid`.
 */
export async function storeNextRing(
  tx: Queryable,
  envelope: Envelope,
  previous: TrustedKeyRing,
  { root }: Pick<KeyRings, 'root'>,
): Promise<TrustedKeyRing> {
  const next = verifyNextKeyRing(envelope, root, previous, nodeVerifier);
  await insertKeyRings(tx, [toStoredRing(envelope, next.version - 1)]);
  if (next.document.policy.witness !== null) await appendToLog(tx, [loggableRing(envelope, next)]);
  return next;
}
