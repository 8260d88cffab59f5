/** The built console: uncached pages, and assets with content-hashed names. */
import { hash } from 'node:crypto';
import { readFile, readdir, stat } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { mediaTypeOf } from '../../../platform/runtime/media-types.ts';

const compress = promisify(gzip);

/** A single segment, which prevents path traversal. */
const ASSET_NAME = /^[\w-][\w.-]*\.(?:html|js|css|svg|woff2|json|webmanifest)$/;

export interface SiteFile {
  readonly type: string;
  readonly bytes: Buffer;
  readonly gzipped: Buffer;
  readonly etag: string;
}

export class ConsoleSite {
  readonly #folder: URL;
  readonly #pages = new Map<string, { version: string; file: Promise<SiteFile | null> }>();
  readonly #assets = new Map<string, Promise<SiteFile | null>>();

  /** `folder` ends with a slash. It is missing if the console has not been built. */
  constructor(folder: URL) {
    this.#folder = folder;
  }

  /**
   * A file with a stable name, such as `index.html`. It is public, so it is read and compressed only
   * once per build. Its links get `basePath` in front.
   */
  async page(name: string, basePath = ''): Promise<SiteFile | null> {
    const url = new URL(name, this.#folder);
    const known = await stat(url).catch(() => null);
    if (known === null) return null;
    // Not `mtimeMs`: archives set it, so it can be the same in every version.
    const version = `${known.ctimeMs}/${known.size}${basePath}`;
    const cached = this.#pages.get(name);
    if (cached?.version === version) return cached.file;
    const file = read(url, name.endsWith('.html') ? basePath : '');
    this.#pages.set(name, { version, file });
    return file;
  }

  /** A file in `assets`. It never changes, so it is read and compressed once. */
  async asset(name: string): Promise<SiteFile | null> {
    if (!ASSET_NAME.test(name)) return null;
    const known = this.#assets.get(name);
    if (known !== undefined) return known;
    const file = read(new URL(`assets/${name}`, this.#folder));
    // Do not cache misses: the next build may add the file, and anyone can request any name.
    if ((await file) !== null) this.#assets.set(name, file);
    return file;
  }

  /** The Latin letters of the console's typeface. */
  async typeface(): Promise<SiteFile | null> {
    const names = await readdir(new URL('assets/', this.#folder)).catch(() => []);
    return this.asset(names.find((name) => name.startsWith('inter-latin-wght-')) ?? '');
  }
}

async function read(file: URL, basePath = ''): Promise<SiteFile | null> {
  const built = await readFile(file).catch(() => null);
  if (built === null) return null;
  const bytes =
    basePath === ''
      ? built
      : Buffer.from(built.toString().replaceAll(/(?<= (?:href|src)=")(?=\/)/g, basePath));
  return {
    type: mediaTypeOf(file.pathname),
    bytes,
    gzipped: await compress(bytes),
    etag: `"${hash('sha256', bytes).slice(0, 32)}"`,
  };
}
