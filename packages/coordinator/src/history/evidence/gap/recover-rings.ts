/**
 * Takes back the versions of the key ring that a restored backup lacks: renewals, joins and
 * revocations. Each is verified from the root like any other, so this does not wait for its key.
 * It must come before the coordinator signs a version of its own, which would fork the key ring.
 */
import type { Bus } from '@trustmonitor/bus';
import { verifyNextKeyRing, wasValid, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { PUSH, formatTimestamp, isTrustMonitorError, type RingKey } from '@trustmonitor/protocol';
import { upsertRevokedKeys } from '../../../fleet/broker/revoked-keys-table.ts';
import { selectEnrolledNkeys, upsertEnrolledAgent } from '../../../core/agents/enrolment-table.ts';
import { lockKeyRings, insertRing } from '../../../fleet/enrolment/enrolment.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { EXPOSED_MS } from '../../../core/agents/revocations.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { SYSTEM, insertAudit } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { askForRing } from './ask-witness.ts';
import { insertRecoveredRing } from '../log/gap-table.ts';
import { openRing, type RingCopy } from './sealed-ring.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';

export interface FailedCommitDeps extends TaskDeps {
  readonly bus: Bus;
  readonly keyRings: KeyRings;
  readonly secretBox: SecretBox;
}

interface Recovered extends RingCopy {
  readonly ring: TrustedKeyRing;
}

/** Returns whether the agent answered. */
export async function recoverRings(agent: string, deps: FailedCommitDeps): Promise<boolean> {
  const { bus, database, keyRings, secretBox } = deps;
  const own = keyRings.ring;
  const found: Recovered[] = [];
  for (;;) {
    const previous = found.at(-1)?.ring ?? own;
    const answer = await askForRing(bus, agent, previous.version + 1);
    if (answer === null) return false;
    const copy = openRing(secretBox, answer.version, answer.sealed);
    const ring = copy && successor(copy, previous, own, deps);
    if (copy === null || ring === null) break;
    found.push({ ...copy, ring });
  }
  if (found.length === 0) return true;
  await database.transaction((tx) => adopt(tx, found, deps));
  await keyRings.refresh(database);
  return true;
}

/** Null if it is of another branch, or would leave this coordinator without a key that it needs. */
function successor(
  { envelope }: RingCopy,
  previous: TrustedKeyRing,
  own: TrustedKeyRing,
  { keyRings, clock, log }: FailedCommitDeps,
): TrustedKeyRing | null {
  let why = 'it ends a key of the backup, whose successor is lost';
  try {
    const next = verifyNextKeyRing(envelope, keyRings.root, previous, nodeVerifier);
    if (keepsOwnKeys(own, next, formatTimestamp(clock()))) return next;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    why = error.message;
  }
  log.error({ version: previous.version + 1, why }, 'a later key ring cannot be taken back');
  return null;
}

/** A coordinator does not start with a revoked key, and heartbeats need a valid one. */
function keepsOwnKeys(own: TrustedKeyRing, next: TrustedKeyRing, now: string): boolean {
  const isUsable = ({ kid, agent }: RingKey): boolean => {
    const key = next.key(kid);
    return key !== undefined && next.isTrusted(key) && (agent === null || wasValid(key, now));
  };
  return own.document.keys
    .filter(({ role, agent }) => role === 'coordinator-report' || agent === PUSH.agent)
    .filter((key) => own.isTrusted(key) && key.validFor.end === null)
    .every(isUsable);
}

/** Another witness may have given some of them meanwhile. */
async function adopt(tx: Queryable, found: readonly Recovered[], deps: FailedCommitDeps) {
  const { keyRings, clock, log } = deps;
  const { ring: before } = await lockKeyRings(tx, keyRings);
  const lacking = found.filter(({ ring }) => ring.version > before.version);
  if (lacking[0]?.ring.document.prev !== before.digest) return;
  const [nowMs, nkeys] = [clock(), await selectEnrolledNkeys(tx)];
  let ring = before;
  for (const { ring: next, proof, joined } of lacking) {
    ring = next;
    await insertRing(tx, ring);
    await insertRecoveredRing(tx, { version: ring.version, proof, recoveredAtMs: nowMs });
    for (const one of joined) await upsertEnrolledAgent(tx, one.agent, one.nkey, one.witnessKey);
  }
  // The restored server may have given them credentials.
  const gone = before
    .trustedKeysOf('agent-vote')
    .filter((key) => !ring.isTrusted(ring.key(key.kid) ?? key))
    .flatMap(({ agent }) => nkeys.get(agent ?? '') ?? []);
  const current = [...(await selectEnrolledNkeys(tx))].filter(([agent]) => ring.hasAgent(agent));
  const revoked = gone.filter((nkey) => !current.some(([, used]) => used === nkey));
  await upsertRevokedKeys(tx, revoked, nowMs + EXPOSED_MS);
  const detail = { recoveredFrom: before.version + 1 };
  await insertAudit(tx, {
    actor: SYSTEM,
    action: 'keyring.published',
    subject: String(ring.version),
    detail,
  });
  log.warn({ from: before.version, to: ring.version }, 'witnesses gave back later key rings');
}
