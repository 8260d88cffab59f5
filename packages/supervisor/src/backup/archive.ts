/**
 * The file format: a tar archive, encrypted with age (age-encryption.org/v1), so that
 * `age -d -i backup.key FILE | tar x` opens it too. age authenticates every 64 kB and the end, so a
 * changed or truncated file cannot be read to its end.
 */
import { pipeline } from 'node:stream/promises';
import { isTrustMonitorError, TrustMonitorError } from '@trustmonitor/protocol';
import tar from 'tar-stream';
import { decrypt, encrypt } from './cipher.ts';

export type Bytes = AsyncIterable<Uint8Array>;

export interface Entry {
  readonly name: string;
  readonly body: Buffer;
  readonly mode?: number | undefined;
}

/** Some bytes of an entry. Its first piece is empty. */
export interface Piece {
  readonly name: string;
  readonly mode: number | undefined;
  readonly isFirst: boolean;
  readonly bytes: Buffer;
}

/** If `entries` throws, so do the bytes, before the end that would make them a valid file. */
export async function* writeArchive(entries: AsyncIterable<Entry>, key: string): Bytes {
  const pack = tar.pack();
  async function fill(): Promise<void> {
    for await (const { name, body, mode = 0o600 } of entries) {
      await new Promise<void>((resolve, reject) => {
        const done = (error?: Error | null) => (error ? reject(error) : resolve());
        pack.entry({ name, mode }, body, done).on('error', reject);
      });
    }
    pack.finalize();
  }
  pack.on('error', () => undefined);
  fill().catch((error: unknown) => pack.destroy(error as Error));
  yield* encrypt(pack as Bytes, key);
}

/**
 * Throws `backup.invalid`, at the latest instead of ending. `where` names the file. Pieces are small:
 * collecting the garbage of whole entries takes twice as long as decrypting them.
 */
export async function* readArchive(
  bytes: Bytes,
  key: string,
  where: string,
): AsyncGenerator<Piece> {
  const extract = tar.extract();
  try {
    const fed = pipeline(decrypt(bytes, key), extract);
    fed.catch(() => undefined);
    for await (const entry of extract) {
      const { name, mode } = entry.header;
      yield { name, mode, isFirst: true, bytes: Buffer.alloc(0) };
      for await (const chunk of entry as AsyncIterable<Buffer>)
        yield { name, mode, isFirst: false, bytes: chunk };
    }
    await fed;
  } catch (cause) {
    throw unreadable(cause, where);
  } finally {
    extract.destroy();
  }
}

function unreadable(cause: unknown, where: string): unknown {
  // The storage failed, which says nothing about the file.
  if (isTrustMonitorError(cause) || (cause as NodeJS.ErrnoException).syscall !== undefined) {
    return cause;
  }
  const isOtherKey = String(cause).includes('no identity matched');
  return new TrustMonitorError(
    'backup.invalid',
    `${where} ${isOtherKey ? 'was encrypted with another key' : 'is truncated, damaged, or not a backup'}`,
    {
      where,
      hint: isOtherKey
        ? 'name the recovery file of the server that made it with --key'
        : 'copy it again, or take the backup before it',
      cause,
    },
  );
}
