/**
 * Keeps the files that the server hands out on disk, as `NAME@KEY@SHA256`. Anybody may ask for them, so each is made
 * once, one at a time, and only as a stream.
 */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

export interface CachedFile {
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
}

/** Returns the file's content. `scratch` is an empty folder that is removed afterwards. */
export type Produce = (scratch: string) => Promise<AsyncIterable<Uint8Array>>;

/** Each chunk is a round trip to the thread pool, which takes long on a busy machine. */
export const CHUNK_BYTES = 524_288;

const SCRATCH = 'making-';
const RETRY_AFTER_MS = 30_000;
/** A younger file or scratch folder may be in use by another server that shares the cache. */
const ABANDONED_AFTER_MS = 3_600_000;

/** Its SHA-256, read in chunks. */
export async function digestFile(path: string): Promise<string> {
  const digest = createHash('sha256');
  for await (const chunk of createReadStream(path, { highWaterMark: CHUNK_BYTES }))
    digest.update(chunk as Buffer);
  return digest.digest('hex');
}

/** For files that are served from where they are. Each is hashed once, and again if it changes. */
export class DigestCache {
  readonly #known = new Map<string, { stamp: string; digest: Promise<string> }>();
  readonly #digest: typeof digestFile;

  constructor(digest = digestFile) {
    this.#digest = digest;
  }

  async describe(path: string): Promise<CachedFile> {
    const { ino, ctimeMs, size } = await stat(path);
    const stamp = `${ino} ${ctimeMs} ${size}`;
    let known = this.#known.get(path);
    if (known?.stamp !== stamp) {
      known = { stamp, digest: this.#digest(path) };
      known.digest.catch(() => this.#known.delete(path));
      this.#known.set(path, known);
    }
    return { path, sha256: await known.digest, bytes: size };
  }
}

export class FileCache {
  readonly #folder: string;
  readonly #onFailure: (name: string, error: unknown) => void;
  readonly #making = new Map<string, Promise<CachedFile>>();
  #queue: Promise<unknown> = Promise.resolve();

  constructor(folder: string, onFailure: (name: string, error: unknown) => void) {
    this.#folder = folder;
    this.#onFailure = onFailure;
  }

  /** A file of this name with another `key` is replaced. A failure is repeated to callers for half a minute. */
  async get(name: string, key: string, produce: Produce): Promise<CachedFile> {
    const found = await this.#find(`${name}@${key}@`);
    return found ?? this.#making.getOrInsertComputed(name, () => this.#enqueue(name, key, produce));
  }

  async #find(prefix: string): Promise<CachedFile | null> {
    const entry = (await readdir(this.#folder).catch(() => [])).find((one) =>
      one.startsWith(prefix),
    );
    if (entry === undefined) return null;
    const path = join(this.#folder, entry);
    return { path, sha256: entry.slice(prefix.length), bytes: (await stat(path)).size };
  }

  #enqueue(name: string, key: string, produce: Produce): Promise<CachedFile> {
    const forget = (): boolean => this.#making.delete(name);
    const made = this.#queue.then(
      async () => (await this.#find(`${name}@${key}@`)) ?? this.#make(name, key, produce),
    );
    this.#queue = made.then(forget, (error: unknown) => {
      setTimeout(forget, RETRY_AFTER_MS).unref();
      this.#onFailure(name, error);
    });
    return made;
  }

  async #make(name: string, key: string, produce: Produce): Promise<CachedFile> {
    await mkdir(this.#folder, { recursive: true });
    await this.#removeOutdated(name);
    const scratch = await mkdtemp(join(this.#folder, SCRATCH));
    try {
      const partial = join(scratch, 'partial');
      await pipeline(await produce(scratch), createWriteStream(partial, { flush: true }));
      const sha256 = await digestFile(partial);
      const path = join(this.#folder, `${name}@${key}@${sha256}`);
      await rename(partial, path);
      return { path, sha256, bytes: (await stat(path)).size };
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  }

  async #removeOutdated(name: string): Promise<void> {
    for (const entry of await readdir(this.#folder)) {
      const path = join(this.#folder, entry);
      const changedMs = (await stat(path).catch(() => null))?.mtimeMs ?? Infinity;
      const isReplaced = entry.startsWith(`${name}@`) || entry.startsWith(SCRATCH);
      if (isReplaced && Date.now() - changedMs > ABANDONED_AFTER_MS)
        await rm(path, { recursive: true, force: true });
    }
  }
}
