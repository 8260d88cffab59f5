/**
 * A bounded cache of rendered pages and their files. They are public, so each is rendered at most
 * once every few seconds.
 */
import { hash } from 'node:crypto';
import type { BadgePeriod } from '@trustmonitor/protocol';
import { PromiseCache } from '../../platform/runtime/promise-cache.ts';
import { addressOf } from './definitions/address.ts';
import type { LastKnownViews } from './last-known.ts';
import { buildSite, type LoadDeps } from './load.ts';
import { servedPolicyOf } from './render/document.ts';
import type { Site } from './render/site.ts';
import type { StoredPage } from './tables/status-pages-table.ts';
import { mediaTypeOf } from '../../platform/runtime/media-types.ts';
import { awaitSlice } from '../../platform/runtime/yield.ts';
import { orRemembered } from '../../platform/store/or-remembered.ts';
import { listComponents, type PageView } from './view/view.ts';

const TTL_MS = 10_000;
/** For a database that has only just begun to hang. Later the loop knows, and no visitor waits. */
const LOAD_LIMIT_MS = 8_000;
const MAX_PAGES = 20;
const MAX_FILES = 50;
const LARGE_BYTES = 500_000;
/** These pages declare their own content security policy. */
const STANDALONE = ['verify.html', 'proof.html'];

export interface RenderedFile {
  readonly type: string;
  readonly content: Buffer;
  /** Quoted, as in HTTP. */
  readonly etag: string;
  /** The content security policy; null if the file declares its own or needs none. */
  readonly policy: string | null;
}

interface RenderedPage {
  readonly view: PageView;
  readonly site: Site;
  readonly files: PromiseCache<RenderedFile>;
}

interface Deps extends LoadDeps {
  readonly views: LastKnownViews;
  readonly loop: { readonly canWrite: boolean };
}

/** A badge also answers to its monitor's own id, under which it may be embedded. The page names it nowhere. */
const withPublicId = (path: string, view: PageView): string =>
  path.replace(
    /(?<=^badges\/)[^/.]+/,
    (id) => listComponents(view).find((one) => one.id === id)?.publicId ?? id,
  );

export class PageCache {
  readonly #deps: Deps;
  readonly #pages = new PromiseCache<RenderedPage>(MAX_PAGES, TTL_MS);

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Null if the page has no such file. Another `generation` renders the page again. `period` is that of a badge. */
  async file(
    stored: StoredPage,
    path: string,
    generation: number,
    period?: BadgePeriod,
  ): Promise<RenderedFile | null> {
    const { page, version } = stored;
    const { clock, settings, loop } = this.#deps;
    const { view, site, files } = await this.#pages.get(
      `${page.id} ${version} ${generation} ${loop.canWrite}`,
      clock(),
      async () => {
        const view = await this.#view(stored);
        const site = await buildSite(view, addressOf(page, settings.publicUrl), this.#deps);
        return { view, site, files: new PromiseCache(MAX_FILES) };
      },
    );
    const make = site.get(path) ?? site.get(withPublicId(path, view));
    if (make === undefined) return null;
    const file = await files.get(`${path} ${period ?? ''}`, 0, async () => {
      await awaitSlice();
      const content = Buffer.from(await make(period));
      const digest = hash('sha256', content, 'base64url');
      const type = mediaTypeOf(path);
      const isPage = path.endsWith('.html') && !STANDALONE.includes(path);
      const ancestors = page.draft === true ? [] : page.embedOrigins;
      const policy = isPage ? servedPolicyOf(page, ancestors) : null;
      return { type, content, etag: `"${digest.slice(0, 22)}"`, policy };
    });
    // Everybody who waited for it would be sent it in the same turn.
    if (file.content.length > LARGE_BYTES) await awaitSlice();
    return file;
  }

  async #view(stored: StoredPage): Promise<PageView> {
    const { views, loop, database } = this.#deps;
    const known = views.get(stored);
    const lastKnown = known && { ...known, isLastKnown: true };
    if (lastKnown !== undefined && !loop.canWrite) return lastKnown;
    return orRemembered(views.load(stored, database), lastKnown, LOAD_LIMIT_MS);
  }
}
