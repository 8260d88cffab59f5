/** The newest versions of the key ring, which the witness keeps for a restored coordinator and cannot read. */
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ringsKept, type KeptRing, type SealedRing } from '@trustmonitor/protocol';
import { ensureFolder } from '../data-directory.ts';
import { writeWhole } from '../disk.ts';

const RING_FILE = /^(\d{16})-([0-9a-f]{64})$/;

type StoredRing = NonNullable<KeptRing['newest']>;

export class KeptRings {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** It replaces this version and later ones, which belong to a key ring that has forked. */
  async keep({ version, digest, sealed }: SealedRing): Promise<void> {
    await ensureFolder(this.#folder);
    const oldest = version - ringsKept(sealed) + 1;
    for (const kept of await this.#list()) {
      if (kept.version < oldest || kept.version >= version) await rm(this.#fileOf(kept));
    }
    await writeWhole(this.#fileOf({ version, digest }), sealed ?? '');
  }

  async give(version: number): Promise<Pick<KeptRing, 'newest' | 'sealed'>> {
    const all = await this.#list();
    const kept = all.find((one) => one.version === version);
    const text = kept && (await readFile(this.#fileOf(kept), 'utf8'));
    return { newest: all.at(-1) ?? null, sealed: text || null };
  }

  /** Oldest first. */
  async #list(): Promise<StoredRing[]> {
    const names = await readdir(this.#folder).catch(() => []);
    return names.toSorted().flatMap((name) => {
      const [, version, digest] = RING_FILE.exec(name) ?? [];
      return digest === undefined ? [] : { version: Number(version), digest };
    });
  }

  #fileOf({ version, digest }: StoredRing): string {
    return join(this.#folder, `${String(version).padStart(16, '0')}-${digest}`);
  }
}
