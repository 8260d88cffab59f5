/** A transaction that can sign: it may announce maintenance and close incidents. */
import { underNewestRing, type KeyRings } from '../../core/keys/keyrings.ts';
import type { Announcer } from '../../history/maintenance/announce.ts';
import type { Change } from '../../history/maintenance/windows.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { Closings } from './close-incidents.ts';
import type { Transparency } from '../../history/evidence/log/transparency.ts';
import type { ReportKey } from '../../core/keys/report-key.ts';

export interface SignedChangeDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly reportKey: Pick<ReportKey, 'forRecords' | 'inForce'>;
  readonly settings: { readonly network: string; readonly publicUrl: string };
  readonly transparency: Transparency | null;
  readonly clock: Clock;
}

export interface SignedChange extends Change {
  /** Incidents that end with this transaction. */
  readonly closings: Closings;
}

export async function changeSigned<T>(
  { database, keyRings, reportKey, settings, transparency, clock }: SignedChangeDeps,
  actor: Actor,
  work: (tx: Queryable, change: SignedChange) => Promise<T>,
): Promise<T> {
  const { network, publicUrl: apiUrl } = settings;
  return underNewestRing(database, keyRings, () =>
    database.transaction(async (tx) => {
      const signing = { ring: keyRings.current.ring, isLogged: transparency !== null };
      const parts = { ...signing, ...reportKey.forRecords, clock, apiUrl };
      const closings = new Closings(tx, actor, parts);
      const announcer: Announcer = {
        ...signing,
        network,
        // Lazy: only announcements need the key.
        get signer() {
          return reportKey.inForce();
        },
      };
      const result = await work(tx, { actor, nowMs: clock(), announcer, closings });
      await closings.write();
      return result;
    }),
  );
}
