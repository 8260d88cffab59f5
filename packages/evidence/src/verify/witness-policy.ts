/** Checks cosignatures against the witness policy. */
import type { SignatureVerifier } from '../ed25519/types.ts';
import { keyIdOf } from '../ed25519/public-key.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { cosignatureTime } from '../log/cosignature.ts';
import { meetsQuorum, type WitnessPolicy } from '../log/policy.ts';
import type { LoggedRecord, NotedCheckpoint } from './log-inclusion.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import { countOf } from './record-signature.ts';

export interface Witnessed {
  /** Seconds since the epoch, in ascending order. */
  readonly times: readonly number[];
}

export interface WitnessedUnder {
  readonly policy: WitnessPolicy;
  /** The newest key ring in the file, which has the latest revocations. */
  readonly newest: TrustedKeyRing;
  readonly verifier: SignatureVerifier;
}

/** Times are raised to at least `sinceS`, when the policy itself was first witnessed. */
export function checkWitnessPolicy(
  { checkpoint }: Pick<LoggedRecord, 'checkpoint'>,
  { policy, newest, verifier }: WitnessedUnder,
  sinceS: number,
): Checked<Witnessed> {
  const cosigned = cosignedBy(checkpoint, policy, newest, verifier);
  requireQuorum(policy, cosigned);
  const names = [...cosigned.keys()].join(', ');
  return checked(
    { times: ascending(cosigned.values()).map((timeS) => Math.max(timeS, sinceS)) },
    policy.quorum === null
      ? 'the policy of this network asks for no witness'
      : `${countOf(cosigned.size, 'witness cosignature')}: ${names}`,
  );
}

export function requireQuorum(policy: WitnessPolicy, cosigned: ReadonlyMap<string, number>): void {
  if (!meetsQuorum(policy, new Set(cosigned.keys()))) {
    throw new CheckFailed(
      `${countOf(cosigned.size, 'witness cosignature')}: not what ` +
        `"quorum ${policy.quorum?.name ?? 'none'}" asks for`,
    );
  }
}

/** Cosignatures by the policy's witnesses, leaving out those revoked at a smaller log. */
export function cosignedBy(
  { note, size }: NotedCheckpoint,
  policy: WitnessPolicy,
  ring: TrustedKeyRing,
  verifier: SignatureVerifier,
): Map<string, number> {
  const cosigned = new Map<string, number>();
  for (const { name, key } of policy.witnesses) {
    const timeS = cosignatureTime(note, key, verifier);
    const revokedAt = ring.find(keyIdOf(key.publicKey))?.revokedAtLogSize ?? null;
    if (timeS !== null && (revokedAt === null || size <= revokedAt)) cosigned.set(name, timeS);
  }
  return cosigned;
}

export const ascending = (times: Iterable<number>): number[] =>
  [...times].toSorted((a, b) => a - b);
