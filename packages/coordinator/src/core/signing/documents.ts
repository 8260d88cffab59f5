/** Shared by everything that the coordinator signs with its report key outside the decision loop. */
import type { Signer } from '@trustmonitor/evidence';
import { underNewestRing, type KeyRings } from '../keys/keyrings.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import type { LogKind, Loggable } from '../../platform/store/log.ts';
import { appendToLog } from './log.ts';
import type { RingReference } from './sign-record.ts';

export interface SigningDeps<Ring extends RingReference = RingReference> {
  readonly database: Database;
  readonly keyRings: Pick<KeyRings, 'refresh'> & { readonly current: { readonly ring: Ring } };
  readonly signer: Signer;
  readonly clock: Clock;
  readonly network: string;
  readonly isLogged: boolean;
}

/** Runs `work` in a transaction, and again if a newer key ring was stored meanwhile. */
export function signing<Ring extends RingReference, T>(
  { database, keyRings }: Pick<SigningDeps<Ring>, 'database' | 'keyRings'>,
  work: (tx: Queryable, ring: Ring) => Promise<T>,
): Promise<T> {
  return underNewestRing(database, keyRings, () =>
    database.transaction((tx) => work(tx, keyRings.current.ring)),
  );
}

/** Appends documents that `signer` signed to the log. */
export async function logSigned(
  tx: Queryable,
  kind: LogKind,
  documents: readonly Pick<Loggable, 'digest' | 'envelope'>[],
  { publicKey }: Signer,
): Promise<void> {
  const publicKeys = [publicKey];
  await appendToLog(
    tx,
    documents.map(({ digest, envelope }) => ({ kind, digest, envelope, publicKeys })),
  );
}
