/** Opens the network's transparency log, and ensures that every key ring is logged. */
import type { Signer, TrustedKeyRing } from '@trustmonitor/evidence';
import { loadSigner } from '@trustmonitor/evidence/node';
import type { SigstoreInstance } from '@trustmonitor/evidence/sigstore';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import { lock } from '../../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import { selectLogIndexes } from '../../../platform/store/log.ts';
import { selectRecoveredProofs } from './gap-table.ts';
import { appendToLog, loggableRing } from '../../../core/signing/log.ts';
import { witnessSetOf, logIdentityOf, type WitnessSet, type LogIdentity } from './witnesses.ts';

export class Transparency {
  /** The log's own key. */
  readonly signer: Signer;
  readonly #keyRings: Pick<KeyRings, 'ring' | 'rereadRoot' | 'refresh'>;
  #known: { readonly version: number; readonly identity: LogIdentity } | null = null;
  /** The latest key ring version that its predecessor's witnesses have seen. */
  #seenVersion = 0;
  #sigstore: SigstoreInstance | null = null;

  constructor(signer: Signer, keyRings: Pick<KeyRings, 'ring' | 'rereadRoot' | 'refresh'>) {
    this.signer = signer;
    this.#keyRings = keyRings;
  }

  /** From the latest key ring. Throws `keyring.invalid` if its policy no longer has the log's key. */
  get identity(): LogIdentity {
    const { ring } = this.#keyRings;
    if (this.#known?.version !== ring.version) {
      this.#known = { version: ring.version, identity: logIdentityOf(ring, this.signer.kid) };
    }
    return this.#known.identity;
  }

  /**
   * The witnesses for the next checkpoint, refreshed from the database. A key ring logged at or
   * after `cosignedSize` also needs the witnesses of its predecessor, unless they saw it before a restore.
   */
  async witnessSet(database: Queryable, cosignedSize: number): Promise<WitnessSet> {
    await this.#keyRings.refresh(database);
    const { ring } = this.#keyRings;
    const unseen = await this.#unseen(database, ring, cosignedSize);
    if (unseen.length === 0) return witnessSetOf(this.identity, []);
    const pinned = (await this.#keyRings.rereadRoot()).keyring?.version ?? 0;
    const proven = await selectRecoveredProofs(database);
    const before = unseen.flatMap(({ previous, version }) =>
      previous?.isWitnessed === true && version > pinned && !proven.has(version) ? [previous] : [],
    );
    return witnessSetOf(
      this.identity,
      before.map((one) => logIdentityOf(one, this.signer.kid)),
    );
  }

  /** The newest key ring version that a checkpoint of this size covers. */
  async coveredVersion(database: Queryable, cosignedSize: number): Promise<number> {
    await this.#keyRings.refresh(database);
    const { ring } = this.#keyRings;
    return ring.version - (await this.#unseen(database, ring, cosignedSize)).length;
  }

  /** Loaded on first use: few networks need it. */
  async sigstore(): Promise<SigstoreInstance> {
    const loaded = await import('@trustmonitor/evidence/sigstore');
    this.#sigstore ??= new loaded.SigstoreInstance(this.#keyRings.ring.network, this.signer);
    return this.#sigstore;
  }

  /** Versions that no cosigned checkpoint covers yet. */
  async #unseen(
    database: Queryable,
    newest: TrustedKeyRing,
    cosignedSize: number,
  ): Promise<TrustedKeyRing[]> {
    const later: TrustedKeyRing[] = [];
    let ring: TrustedKeyRing | null = newest;
    for (; ring !== null && ring.version > this.#seenVersion; ring = ring.previous) {
      later.push(ring);
    }
    if (later.length === 0) return later;
    const indexes = await selectLogIndexes(
      database,
      later.map(({ digest }) => digest),
    );
    const isSeen = ({ digest }: TrustedKeyRing): boolean =>
      (indexes.get(digest) ?? Infinity) < cosignedSize;
    this.#seenVersion = Math.max(this.#seenVersion, later.find(isSeen)?.version ?? 0);
    return later.filter((one) => !isSeen(one));
  }
}

/** Null while the key ring names no log. Throws `keyring.invalid` or `key.missing`. */
export async function openTransparency(
  database: Database,
  keyRings: KeyRings,
  logKeyFile: string | null,
): Promise<Transparency | null> {
  if (keyRings.ring.document.policy.witness === null) return null;
  if (logKeyFile === null) {
    throw new TrustMonitorError(
      'config.invalid',
      'the key ring names a log, but no log key is configured',
      {
        where: 'TM_LOG_KEY_FILE',
        hint: 'Name the file of the private key with the role `log`.',
      },
    );
  }
  const transparency = new Transparency(loadSigner(logKeyFile), keyRings);
  // Fails at the start, not at the first checkpoint.
  logIdentityOf(keyRings.ring, transparency.signer.kid);
  await database.transaction((tx) => logKeyRings(tx, keyRings));
  return transparency;
}

/** Every version is logged once, so that a ring shown to only some parties can be detected. */
async function logKeyRings(tx: Queryable, { ring }: KeyRings): Promise<void> {
  const rings = ring.versions.map(loggableRing);
  // Coordinators that start together would each find a ring missing.
  await lock(tx, 'trust');
  const known = await selectLogIndexes(
    tx,
    rings.map(({ digest }) => digest),
  );
  await appendToLog(
    tx,
    rings.filter(({ digest }) => !known.has(digest)),
  );
}
