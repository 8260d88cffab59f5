/**
 * A bounded cache of rendered pages and their files. They are public, so each is rendered at most
 * once every few seconds.
 */
import { createHash } from 'node:crypto';
import type { StatusPage } from '@trustmonitor/protocol';
import { Kept } from '../../runtime/kept.ts';
import { addressOf } from './address.ts';
import { loadSite, type LoadParts } from './load.ts';
import { servedPolicyOf } from './policy.ts';
import { mediaTypeOf, type Site } from './site.ts';
import type { StoredPage } from './status-pages-table.ts';

const MADE_EVERY_MS = 10_000;
const MOST_PAGES = 20;
const MOST_FILES = 50;

export interface MadeFile {
  readonly type: string;
  readonly content: string | Buffer;
  /** Quoted, as in HTTP. */
  readonly etag: string;
  /** The content security policy that it is served with; null where it says itself, or nothing runs. */
  readonly policy: string | null;
}

export class MadePage {
  readonly page: StatusPage;
  readonly #site: Site;
  readonly #files = new Kept<MadeFile>(MOST_FILES);

  constructor(page: StatusPage, site: Site) {
    this.page = page;
    this.#site = site;
  }

  /** Null where the page has no such file. */
  async file(path: string): Promise<MadeFile | null> {
    const make = this.#site.get(path);
    if (make === undefined) return null;
    return this.#files.get(path, 0, async () => {
      const made = await make();
      const content = typeof made === 'string' ? made : Buffer.from(made);
      const digest = createHash('sha256').update(content).digest('base64url');
      const type = mediaTypeOf(path);
      // The verifier says of itself what may run in it.
      const isPage = path.endsWith('.html') && path !== 'verify.html';
      const policy = isPage ? servedPolicyOf(this.page) : null;
      return { type, content, etag: `"${digest.slice(0, 22)}"`, policy };
    });
  }
}

export class MadePages {
  readonly #parts: LoadParts;
  readonly #pages = new Kept<MadePage>(MOST_PAGES, MADE_EVERY_MS);

  constructor(parts: LoadParts) {
    this.#parts = parts;
  }

  get({ page, version }: StoredPage): Promise<MadePage> {
    return this.#pages.get(`${page.id} ${version}`, this.#parts.clock(), async () => {
      const base = addressOf(page, this.#parts.settings.publicUrl);
      const { site } = await loadSite(page, base, this.#parts);
      return new MadePage(page, site);
    });
  }
}
