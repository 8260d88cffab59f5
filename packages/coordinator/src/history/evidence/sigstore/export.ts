/**
 * Exports a record or report for cosign and Sigstore's libraries. Built on first request, then
 * stored.
 */
import { verifySoleSignature } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { SigstoreInstance } from '@trustmonitor/evidence/sigstore';
import { PAYLOAD_TYPES, type Envelope } from '@trustmonitor/protocol';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { Database } from '../../../platform/store/database.ts';
import { proofOf, noLog } from '../evidence.ts';
import type { Transparency } from '../log/transparency.ts';
import { insertEntry, lockEntries, selectExported, selectLeafHashes } from './entries-table.ts';

interface ExportDeps {
  readonly database: Database;
  readonly transparency: Transparency | null;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly clock: Clock;
}

/** Throws `not_found` without a log. */
export function sigstoreOf({ transparency }: ExportDeps): Promise<SigstoreInstance> {
  if (transparency !== null) return transparency.sigstore();
  throw noLog();
}

/** The bundle's JSON. Throws `evidence.pending` until the witnesses have cosigned the original. */
export async function cosignBundleOf(
  { envelope }: { readonly envelope: Envelope },
  deps: ExportDeps,
): Promise<string> {
  const { database, clock } = deps;
  const sigstore = await sigstoreOf(deps);
  // Access to the database must not be enough to have a statement signed.
  const reportKey = (kid: string) => {
    const key = deps.keyRings.ring.find(kid);
    return key?.role === 'coordinator-report' ? key : undefined;
  };
  const { digest } = verifySoleSignature(envelope, PAYLOAD_TYPES.record, reportKey, nodeVerifier);
  await proofOf(database, digest, undefined);
  return database.transaction(async (tx) => {
    await lockEntries(tx);
    const known = await selectExported(tx, digest);
    if (known !== null) return known;
    const earlier = await selectLeafHashes(tx);
    const made = sigstore.append(envelope, earlier, clock());
    const bundle = JSON.stringify(made.bundle);
    await insertEntry(tx, { index: earlier.length, digest, leafHash: made.leafHash, bundle });
    return bundle;
  });
}
