/**
 * Stores sealed batches until the coordinator has committed them, and tracks the head of the chain.
 *
 * The states of a batch:
 *
 *     sealed    in memory only; its number is not taken yet
 *       | record appended and synced
 *     kept      survives kill -9 and a power cut; only now may it be published
 *       | receipt `committed`        | receipt `refused`
 *     settled   may be removed     set aside   copied to refused/, then settled
 *
 * What the next start finds after a crash:
 *
 *     during the write      part of a record, which is ignored. Its batches were never sent, so
 *                           their numbers are reused.
 *     after it              the whole record. It is published, perhaps for a second time:
 *                           receivers know a batch by its digest.
 *     between receipt and   the same: published and receipted again.
 *     the next seal
 *
 * So no number is skipped or used for two different batches. The newest file stays even when fully
 * settled, because it is the only durable record of the chain head. If this folder is deleted, the
 * keys must be deleted too, or the agent starts a second chain under the same key.
 *
 * A record must be synced: after a power cut, published numbers could otherwise be reused, which
 * looks like rewritten history. A file has its full size from the start, so that this sync writes the
 * record's pages and leaves the file system's journal alone. For the same reason an append renames
 * nothing: a file's name catches up with its records before the next file is created, or at a start.
 */
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { ensureFolder, unwritable } from '../data-directory.ts';
import { readSlice, writeSliceSynced } from '../disk.ts';
import { errnoOf } from '../errors.ts';
import { openAside, type Aside } from './aside.ts';
import {
  decodeMessage,
  encodeRecord,
  findEnd,
  nameFile,
  parseName,
  type ChainHead,
  type NewBatch,
  type SpoolEntry,
  type SpoolRecord,
} from './file.ts';
import { FileMaker } from './file-maker.ts';
import { writeHeadNote } from './head-note.ts';
import { recoverFiles } from './recover.ts';

/** A batch that is safely on disk. */
export type KeptBatch = Pick<SpoolEntry, 'seq' | 'shard' | 'digest' | 'isRepeated'>;

interface SpoolFile {
  name: string;
  /** The name that covers all its records. */
  fullName: string;
  /** Up to the end of its last record. */
  bytes: number;
  unsettled: number;
  /** False if it may hold a failed write, whose numbers are used again, or is larger than others. */
  isReusable: boolean;
}

interface SpoolLocation {
  readonly file: SpoolFile;
  readonly entry: SpoolEntry;
}

/** Size limit of refused/ and of damaged/, as a share of the spool's. */
const ASIDE_SHARE = 0.125;
/** A file is removed as a whole, so it is also at most a small share of the spool. */
const FILE_BYTES = 1 << 20;
const FILE_SHARE = 1 / 16;
/** These pass, and say nothing about the file. Waiting for any other error could block newer batches for ever. */
const SHORTAGES = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);
const READ_AGAIN_MS = 1_000;

const newFile = (name: string): SpoolFile => ({
  name,
  fullName: name,
  bytes: 0,
  unsettled: 0,
  isReusable: false,
});

export class Spool {
  readonly #folder: string;
  readonly #maxBytes: number;
  readonly #refused: Aside;
  readonly #maker: FileMaker;
  readonly #log: Logger;
  readonly #places = new Map<number, SpoolLocation>();
  #headFile: SpoolFile | null = null;
  #head: ChainHead | null = null;
  #bytes = 0;
  /** The bytes left in the head file. None after a start or a failed write, which may have left part of a record. */
  #room = 0;
  #writing: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, maxBytes: number, refused: Aside, log: Logger) {
    this.#folder = folder;
    this.#maxBytes = maxBytes;
    this.#refused = refused;
    this.#maker = new FileMaker(folder, Math.min(FILE_BYTES, Math.floor(maxBytes * FILE_SHARE)));
    this.#log = log;
  }

  /** Opens the folder and finds the end of the chain, which is `start` if it is empty. Throws `data.unwritable`. */
  static async open(
    folder: string,
    maxBytes: number,
    log: Logger,
    start: ChainHead | null = null,
  ): Promise<Spool> {
    await ensureFolder(folder);
    try {
      const refused = await openAside(join(folder, 'refused'), maxBytes * ASIDE_SHARE);
      const damaged = await openAside(join(folder, 'damaged'), maxBytes * ASIDE_SHARE);
      const spool = new Spool(folder, maxBytes, refused, log);
      await spool.#recover(damaged);
      spool.#head ??= start;
      return spool;
    } catch (cause) {
      if (cause instanceof TrustMonitorError) throw cause;
      throw unwritable(folder, `spool ${folder} cannot be opened`, cause);
    }
  }

  /** The newest batch of the chain; null before the agent's first. */
  get head(): ChainHead | null {
    return this.#head && { seq: this.#head.seq, digest: this.#head.digest };
  }

  /** Size of the records in all files. */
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
   * If it throws (`data.unwritable`), the chain is unchanged.
   */
  async keep(batches: readonly NewBatch[]): Promise<readonly KeptBatch[]> {
    const [settledBelow = this.#nextSeq] = this.#places.keys();
    const record = encodeRecord(batches, settledBelow);
    if (this.#bytes + record.bytes.length > this.#maxBytes) throw this.#full();
    const file = record.bytes.length <= this.#room ? this.#headFile : null;
    const writing = file === null ? this.#create(record) : this.#append(file, record);
    this.#writing = writing.catch(() => undefined);
    try {
      return await writing;
    } catch (cause) {
      this.#room = 0;
      if (file !== null) file.isReusable = false;
      throw new TrustMonitorError('data.unwritable', `${nameFile(batches)} cannot be written`, {
        where: this.#folder,
        hint: 'Is the disk full, or read-only?',
        cause,
      });
    }
  }

  /** The message of a batch; null if it is damaged, which also settles it. */
  async read({ seq }: KeptBatch): Promise<Uint8Array | null> {
    const place = this.#places.get(seq);
    if (place === undefined) return null;
    const { file, entry } = place;
    const { name } = file;
    const stored = await this.#readStored(name, entry);
    const message = stored && decodeMessage(entry, stored);
    if (message !== null) return message;
    // A seal may just have renamed the file.
    await this.#writing;
    if (file.name !== name) return this.read(entry);
    this.#log.error({ file: name, batch: seq }, 'spooled batch is damaged and cannot be sent');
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

  async #readStored(file: string, { offset, bytes }: SpoolEntry): Promise<Buffer | null> {
    for (;;) {
      try {
        return await readSlice(join(this.#folder, file), offset, bytes);
      } catch (error) {
        if (!SHORTAGES.has(errnoOf(error) ?? '')) return null;
        this.#log.warn({ err: error, file }, 'spool cannot be read for now; retrying');
        await sleep(READ_AGAIN_MS, undefined, { ref: false });
      }
    }
  }

  get #nextSeq(): number {
    return (this.#head?.seq ?? 0) + 1;
  }

  async #append(file: SpoolFile, record: SpoolRecord): Promise<SpoolEntry[]> {
    const entries = record.placeAt(file.bytes);
    await writeSliceSynced(join(this.#folder, file.name), file.bytes, record.bytes);
    const fullName = nameFile(entries, parseName(file.name)?.firstSeq);
    await writeHeadNote(this.#folder, fullName).catch((error: unknown) => {
      // The record is durable, and a full disk must not hold it back.
      this.#log.debug({ err: error }, 'the head of the spool cannot be noted');
    });
    file.fullName = fullName;
    this.#room -= record.bytes.length;
    this.#register(file, entries);
    return entries;
  }

  async #create(record: SpoolRecord): Promise<SpoolEntry[]> {
    const entries = record.placeAt(0);
    const name = nameFile(entries);
    // Only the newest file's name may lag behind its records.
    if (this.#headFile !== null) await this.#completeName(this.#headFile);
    await this.#maker.create(name, record.bytes);
    this.#room = Math.max(0, this.#maker.fileBytes - record.bytes.length);
    const isReusable = this.#room > 0;
    this.#register({ ...newFile(name), isReusable }, entries);
    return entries;
  }

  async #completeName(file: SpoolFile): Promise<void> {
    if (file.name === file.fullName) return;
    try {
      await rename(join(this.#folder, file.name), join(this.#folder, file.fullName));
      file.name = file.fullName;
    } catch (error) {
      // A file that somebody has deleted must not block newer batches.
      if (errnoOf(error) !== 'ENOENT') throw error;
    }
  }

  async #recover(damaged: Aside): Promise<void> {
    const { files, head } = await recoverFiles(this.#folder, damaged, this.#log);
    for (const { name, entries } of files) this.#register(newFile(name), entries);
    this.#head = head;
    const entries = files.flatMap((file) => file.entries);
    const settledBelow = entries.reduce((most, one) => Math.max(most, one.settledBelow ?? 0), 0);
    for (const entry of entries) if (entry.seq < settledBelow) this.settle(entry);
  }

  /** Adds the chain's newest batches. */
  #register(file: SpoolFile, entries: readonly SpoolEntry[]): void {
    for (const entry of entries) this.#places.set(entry.seq, { file, entry });
    file.unsettled += entries.length;
    this.#bytes += findEnd(entries) - file.bytes;
    file.bytes = findEnd(entries);
    if (this.#headFile?.unsettled === 0) this.#remove(this.#headFile);
    this.#headFile = file;
    this.#head = parseName(file.fullName);
  }

  #remove(file: SpoolFile): void {
    this.#bytes -= file.bytes;
    this.#maker.discard(file.name, file.isReusable).catch((error: unknown) => {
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
