/**
 * Stores sealed batches until the coordinator has committed them, and tracks the head of the chain.
 *
 * The states of a batch:
 *
 *     sealed    in memory only; its number is not taken yet
 *       | draft written and synced, folder synced, draft renamed
 *     kept      survives kill -9 and a power cut; only now may it be published
 *       | receipt `committed`        | receipt `refused`
 *     settled   may be removed     set aside   copied to refused/, then settled
 *
 * What the next start finds after a crash:
 *
 *     during the write      part of a draft, which is removed. Its batches were never sent, so
 *                           their numbers are reused.
 *     after it              the whole draft or file. It is published, perhaps for a second time:
 *                           receivers know a batch by its digest.
 *     between receipt and   the same: published and receipted again.
 *     removal
 *
 * So no number is skipped or used for two different batches. The newest file stays even when fully
 * settled, because its name is the only record of the chain head. If this folder is deleted, the
 * keys must be deleted too, or the agent starts a second chain under the same key.
 *
 * One file holds all batches of a seal, because the cost is per file: on ext4 (2 cores, Node 20) a
 * durable file of up to 60 kB takes 2 to 3 ms and 1.1 ms of CPU. With a file per batch, 2,000
 * results a second (640 batches, 16 shards) would take over half a core; with one per seal they
 * take 5 %. An unsynced file takes 0.1 ms, but after a power cut published numbers could be reused,
 * which looks like rewritten history.
 *
 * Removals are not synced: a file that comes back is sent, and receipted, again.
 */
import { readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { ensureFolder, unwritable } from '../data-directory.ts';
import { openAside, type Aside } from './aside.ts';
import { readSlice, syncFolder, writeSynced } from '../disk.ts';
import { draftName, recoverDrafts } from './draft.ts';
import {
  decodeFile,
  encodeFile,
  fileName,
  headOfName,
  sha256Hex,
  type ChainHead,
  type NewBatch,
  type SpoolEntry,
  type SpoolFileContent,
} from './file.ts';

/** A batch that is safely on disk. */
export type KeptBatch = Pick<SpoolEntry, 'seq' | 'shard' | 'digest'>;

interface SpoolFile {
  readonly name: string;
  readonly bytes: number;
  unsettled: number;
}

interface Place {
  readonly file: SpoolFile;
  readonly offset: number;
  readonly entry: SpoolEntry;
}

/** Size limit of refused/ and of damaged/, as a share of the spool's. */
const ASIDE_SHARE = 0.125;

export class Spool {
  readonly #folder: string;
  readonly #maxBytes: number;
  readonly #refused: Aside;
  readonly #damaged: Aside;
  readonly #log: Logger;
  readonly #places = new Map<number, Place>();
  #headFile: SpoolFile | null = null;
  #head: ChainHead | null = null;
  #bytes = 0;

  private constructor(
    folder: string,
    maxBytes: number,
    refused: Aside,
    damaged: Aside,
    log: Logger,
  ) {
    this.#folder = folder;
    this.#maxBytes = maxBytes;
    this.#refused = refused;
    this.#damaged = damaged;
    this.#log = log;
  }

  /** Opens the folder and finds the end of the chain. Throws `data.unwritable`. */
  static async open(folder: string, maxBytes: number, log: Logger): Promise<Spool> {
    await ensureFolder(folder);
    try {
      const refused = await openAside(join(folder, 'refused'), maxBytes * ASIDE_SHARE);
      const damaged = await openAside(join(folder, 'damaged'), maxBytes * ASIDE_SHARE);
      const spool = new Spool(folder, maxBytes, refused, damaged, log);
      await spool.#recover();
      return spool;
    } catch (cause) {
      if (cause instanceof TrustMonitorError) throw cause;
      throw unwritable(folder, `spool ${folder} cannot be opened`, cause);
    }
  }

  /** The newest batch of the chain; null before the agent's first. */
  get head(): ChainHead | null {
    return this.#head;
  }

  /** Size of all files. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the files exceed this share of the size limit. */
  readonly isCrowded = (share: number): boolean => this.#bytes > share * this.#maxBytes;

  /** Batches whose receipt is outstanding, oldest first. */
  unsettled(): KeptBatch[] {
    return [...this.#places.values()].map(({ entry }) => entry);
  }

  /**
   * Writes the batches of one seal. Resolves when they may be published.
   *
   * If it throws (`data.unwritable`), nothing was written and the chain is unchanged.
   */
  async keep(batches: readonly NewBatch[]): Promise<readonly KeptBatch[]> {
    const { bytes, content } = encodeFile(batches);
    if (this.#bytes + bytes.length > this.#maxBytes) throw this.#full();
    const name = fileName(batches);
    const draft = join(this.#folder, draftName((this.#head?.seq ?? 0) + 1));
    try {
      await writeSynced(draft, bytes);
      await syncFolder(this.#folder);
      await rename(draft, join(this.#folder, name));
    } catch (cause) {
      await rm(draft, { force: true }).catch(() => undefined);
      throw new TrustMonitorError('data.unwritable', `${name} cannot be written`, {
        where: this.#folder,
        hint: 'Is the disk full, or read-only?',
        cause,
      });
    }
    const formerHead = this.#headFile;
    this.#register(name, bytes.length, content);
    if (formerHead?.unsettled === 0) this.#remove(formerHead);
    return content.entries;
  }

  /** The message of a batch; null if it is damaged, which also settles it. */
  async read({ seq }: KeptBatch): Promise<Uint8Array | null> {
    const place = this.#places.get(seq);
    if (place === undefined) return null;
    const { file, offset, entry } = place;
    const path = join(this.#folder, file.name);
    const message = await readSlice(path, offset, entry.bytes).catch(() => null);
    if (message !== null && sha256Hex(message) === entry.sha256) return message;
    this.#log.error({ file: file.name, batch: seq }, 'spooled batch is damaged and cannot be sent');
    this.settle(place.entry);
    return null;
  }

  /** Marks a batch as done. A file is removed with its last batch. */
  settle({ seq }: KeptBatch): void {
    const place = this.#places.get(seq);
    if (place === undefined) return;
    this.#places.delete(seq);
    place.file.unsettled -= 1;
    if (place.file.unsettled === 0 && place.file !== this.#headFile) this.#remove(place.file);
  }

  /** Copies a refused batch for inspection, and settles it. */
  async setAside(batch: KeptBatch): Promise<void> {
    const message = await this.read(batch);
    if (message === null) return;
    const name = `${String(batch.seq).padStart(16, '0')}-${batch.digest}.batch`;
    await this.#refused.write(name, message).catch((error: unknown) => {
      this.#log.error({ err: error, batch: batch.seq }, 'refused batch cannot be set aside');
    });
    this.settle(batch);
  }

  async #recover(): Promise<void> {
    await recoverDrafts(this.#folder);
    const names = (await readdir(this.#folder)).toSorted();
    for (const name of names.filter((candidate) => headOfName(candidate) !== null)) {
      const path = join(this.#folder, name);
      const bytes = await readFile(path);
      const content = decodeFile(bytes);
      if (content === null) {
        this.#log.error({ file: name }, 'spool file is damaged and was put aside');
        await this.#damaged.take(path, name);
      } else {
        this.#register(name, bytes.length, content);
      }
    }
    this.#adoptDamagedHead();
  }

  /** A damaged file's numbers were used, so the chain continues after them. */
  #adoptDamagedHead(): void {
    for (const name of this.#damaged.names) {
      const head = headOfName(name);
      if (head !== null && head.seq > (this.#head?.seq ?? 0)) this.#head = head;
    }
  }

  /** Names sort by number, so the last file registered is the head. */
  #register(name: string, bytes: number, { entries, bodyStart }: SpoolFileContent): void {
    const file: SpoolFile = { name, bytes, unsettled: entries.length };
    let offset = bodyStart;
    for (const entry of entries) {
      this.#places.set(entry.seq, { file, offset, entry });
      offset += entry.bytes;
    }
    this.#bytes += bytes;
    this.#headFile = file;
    this.#head = headOfName(name);
  }

  #remove(file: SpoolFile): void {
    this.#bytes -= file.bytes;
    rm(join(this.#folder, file.name), { force: true }).catch((error: unknown) => {
      this.#log.warn({ err: error, file: file.name }, 'settled spool file cannot be removed');
    });
  }

  #full(): TrustMonitorError {
    return new TrustMonitorError('data.unwritable', 'the spool is full', {
      where: this.#folder,
      hint: 'Is the coordinator down? TM_SPOOL_MAX_BYTES sets the size.',
    });
  }
}
