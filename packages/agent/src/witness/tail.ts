/**
 * What the witness keeps besides its tree, in `tail/`: the newest incident records, key rings and
 * their members, which it cannot read, and three times. `witness.json` keeps its form, so that an
 * earlier release can still start.
 */
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Count, Strict, TAIL_PAGE, parserOf, type SealedRecord } from '@trustmonitor/protocol';
import type { Static } from 'typebox';
import { parseDataFile, ensureFolder } from '../data-directory.ts';
import { rewriteJson, writeDurably, writeWhole } from '../disk.ts';
import { KeptRings } from './kept-rings.ts';
import { readRestored, type Restored } from './restored.ts';

/** At most 32 MB, and usually 5. */
const MAX_RECORDS = 1_000;
/** The time of the last cosignature is written this rarely, to spare a sync for each. */
const TIME_PRECISION_MS = 60_000;
const RECORD_FILE = /^(\d{16})-(\d{16})-([0-9a-f]{64})$/;

const Times = Strict({ cosignedAtMs: Count, crossedUntilMs: Count });
type Times = Static<typeof Times>;
const parser = parserOf(Times, 'message.malformed');

interface StoredRecord extends Pick<SealedRecord, 'index' | 'digest'> {
  /** Counts arrivals: indexes start again after a gap. */
  readonly number: number;
}

const padded = (number: number): string => String(number).padStart(16, '0');

export class Tail {
  readonly rings: KeptRings;
  readonly #folder: string;
  readonly #records: StoredRecord[];
  readonly #restored: Restored | null;
  #times: Times;
  /** The time of the last cosignature, as the file has it. */
  #writtenMs: number;

  private constructor(
    folder: string,
    records: StoredRecord[],
    times: Times,
    restored: Restored | null,
  ) {
    this.#restored = restored;
    this.rings = new KeptRings(join(folder, 'rings'));
    this.#folder = folder;
    this.#records = records;
    this.#times = times;
    this.#writtenMs = times.cosignedAtMs;
  }

  /** Throws `message.malformed` if the times are damaged. Writes nothing: the disk may be full. */
  static async open(dataDirectory: string): Promise<Tail> {
    const folder = join(dataDirectory, 'tail');
    const file = join(folder, 'times.json');
    const times = await parseDataFile(file, (text) => parser.parseJson(text, file), {
      code: 'message.malformed',
      message: `${file} is damaged`,
      hint: 'Restore it from a backup, or enrol this agent again.',
    });
    const names = await readdir(folder).catch(() => []);
    const records = names.toSorted().flatMap((name) => {
      const [, number, index, digest] = RECORD_FILE.exec(name) ?? [];
      return digest === undefined ? [] : { number: Number(number), index: Number(index), digest };
    });
    const restored = await readRestored(dataDirectory);
    return new Tail(folder, records, times ?? { cosignedAtMs: 0, crossedUntilMs: 0 }, restored);
  }

  /** Null once it has crossed a gap that ends after the restore. */
  get restored(): Restored | null {
    return (this.#restored?.atMs ?? 0) > this.#times.crossedUntilMs ? this.#restored : null;
  }

  /** A gap from before a restore counts as crossed: it does not account for that one. */
  get times(): Times {
    return { ...this.#times, crossedUntilMs: this.restored?.atMs ?? this.#times.crossedUntilMs };
  }

  /** Oldest first. */
  get records(): readonly StoredRecord[] {
    return this.#records;
  }

  /** Null if it first cosigned under a release that did not note the time. */
  async firstCosignedAtMs(): Promise<number | null> {
    return Number(await readFile(join(this.#folder, 'first'), 'utf8').catch(() => '')) || null;
  }

  async noteCosigned(nowMs: number, isFirst: boolean): Promise<void> {
    if (isFirst) {
      await ensureFolder(this.#folder);
      await writeDurably(join(this.#folder, 'first'), String(Math.floor(nowMs)));
    }
    const times = { ...this.#times, cosignedAtMs: Math.floor(nowMs) };
    if (Math.abs(nowMs - this.#writtenMs) < TIME_PRECISION_MS) this.#times = times;
    else await this.#write(times);
  }

  noteCrossed(untilMs: number): Promise<void> {
    return this.#write({ ...this.#times, crossedUntilMs: untilMs });
  }

  async keep(records: readonly SealedRecord[]): Promise<void> {
    await ensureFolder(this.#folder);
    for (const { index, digest, sealed } of records) {
      if (this.#records.some((known) => known.digest === digest)) continue;
      const kept = { number: (this.#records.at(-1)?.number ?? 0) + 1, index, digest };
      await writeWhole(this.#fileOf(kept), sealed ?? '');
      this.#records.push(kept);
    }
    const dropped = this.#records.splice(0, Math.max(0, this.#records.length - MAX_RECORDS));
    for (const old of dropped) await rm(this.#fileOf(old), { force: true });
  }

  async keepMembers(sealed: string): Promise<void> {
    await ensureFolder(this.#folder);
    await writeDurably(join(this.#folder, 'members'), sealed);
  }

  members(): Promise<string | null> {
    return readFile(join(this.#folder, 'members'), 'utf8').catch(() => null);
  }

  page(offset: number): Promise<SealedRecord[]> {
    return Promise.all(
      this.#records.slice(offset, offset + TAIL_PAGE).map(async (kept) => {
        const text = await readFile(this.#fileOf(kept), 'utf8').catch(() => '');
        return { index: kept.index, digest: kept.digest, sealed: text === '' ? null : text };
      }),
    );
  }

  #fileOf({ number, index, digest }: StoredRecord): string {
    return join(this.#folder, `${padded(number)}-${padded(index)}-${digest}`);
  }

  async #write(times: Times): Promise<void> {
    await ensureFolder(this.#folder);
    await rewriteJson(join(this.#folder, 'times.json'), times);
    this.#times = times;
    this.#writtenMs = times.cosignedAtMs;
  }
}
