/**
 * The key that this coordinator signs records with: of those on its disk, the newest that the key
 * ring has in force. Its file is read again when it changes, so a rotated key needs no restart.
 *
 *     <file>          the key, or its successor, which may arrive before the ring that names it
 *     <file>.before   the one that `keys rotate` has put aside, good until the ring ends it
 */
import { statSync } from 'node:fs';
import { wasValid, type Signer, type TrustedKeyRing } from '@trustmonitor/evidence';
import { loadSigner } from '@trustmonitor/evidence/node';
import { TrustMonitorError, formatTimestamp, type RingKey } from '@trustmonitor/protocol';
import type { KeyRings } from '../fleet/keyrings.ts';
import type { Clock } from '../runtime/clock.ts';

/** The key in use, and until when it can be. */
export interface ReportKeyState {
  /** Null while no key on disk is in force: records cannot be signed. */
  readonly kid: string | null;
  /** When the ring ends it; null where it names no end. */
  readonly endsAt: string | null;
  /** Keys that the ring has in force and this coordinator does not have. */
  readonly missing: readonly string[];
}

export class ReportKey {
  readonly #file: string;
  readonly #keyRings: Pick<KeyRings, 'ring'>;
  readonly #clock: Clock;
  /** By file, with what tells that the file has changed. */
  readonly #loaded = new Map<string, { readonly stamp: string; readonly signer: Signer }>();

  constructor(file: string, keyRings: Pick<KeyRings, 'ring'>, clock: Clock) {
    this.#file = file;
    this.#keyRings = keyRings;
    this.#clock = clock;
  }

  /** Reads what has changed on disk. Throws as `loadSigner` does; what was loaded stays in use. */
  refresh(): void {
    for (const file of [this.#file, `${this.#file}.before`]) {
      const stamp = stampOf(file);
      if (stamp === null || stamp === this.#loaded.get(file)?.stamp) continue;
      this.#loaded.set(file, { stamp, signer: loadSigner(file) });
    }
  }

  /** Null while no key that is here is in force. */
  get current(): Signer | null {
    const kid = this.#valid().findLast((key) => this.#has(key))?.kid;
    return this.#signers().find((signer) => signer.kid === kid) ?? null;
  }

  /** The key to sign with. Throws `key.invalid`, saying what is missing, while there is none. */
  inForce(): Signer {
    const { current } = this;
    if (current !== null) return current;
    const { missing } = this.state();
    const wanted = missing.length === 0 ? '' : ` It names ${missing.join(', ')}.`;
    throw new TrustMonitorError(
      'key.invalid',
      `no key in ${this.#file} is in force by the key ring: nothing can be signed`,
      {
        where: this.#file,
        hint: `Copy the current coordinator-report key there; it is used within seconds.${wanted}`,
      },
    );
  }

  /**
   * Records signed with a key that the ring does not name would verify nowhere. Throws `key.invalid`
   * when it names none of those that are here.
   */
  requireNamedBy(ring: TrustedKeyRing): void {
    if (ring.standingKeysOf('coordinator-report').some((key) => this.#has(key))) return;
    throw new TrustMonitorError('key.invalid', `the key in ${this.#file} is not in the key ring`, {
      where: this.#file,
      hint: 'Copy the coordinator-report key that the key ring names there, or sign a new version of the ring that names this one.',
    });
  }

  state(): ReportKeyState {
    const valid = this.#valid();
    const missing = valid.filter((key) => !this.#has(key));
    const used = valid.findLast((key) => this.#has(key));
    return {
      kid: used?.kid ?? null,
      endsAt: used?.validFor.end ?? null,
      missing: missing.map(({ kid }) => kid),
    };
  }

  /** The keys that may sign now, oldest first. */
  #valid(): RingKey[] {
    const at = formatTimestamp(this.#clock());
    return this.#keyRings.ring
      .standingKeysOf('coordinator-report')
      .filter((key) => wasValid(key, at))
      .toSorted((a, b) => a.validFor.start.localeCompare(b.validFor.start));
  }

  #has({ kid }: RingKey): boolean {
    return this.#signers().some((signer) => signer.kid === kid);
  }

  #signers(): Signer[] {
    return [...this.#loaded.values()].map(({ signer }) => signer);
  }
}

function stampOf(file: string): string | null {
  const found = statSync(file, { throwIfNoEntry: false });
  return found === undefined ? null : `${found.ino} ${found.mtimeMs} ${found.size}`;
}
