/**
 * The objects of one kind, kept current by a watch.
 *
 *     unknown -- list --> watched -- the stream ends --> watched again from the last version
 *        ^-------------------'  the version has expired (410), or the watch cannot be opened
 */
import type { IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { hasStatus, StatusError, type Endpoint } from '../endpoint.ts';
import type { Watcher } from '../source.ts';
import type { KubeObject } from './kinds.ts';

const PAGE_SIZE = 500;
/** The server ends each watch, so that longer silence shows a dead connection. */
const WATCH_S = 240;
const REWATCH_MS = 1_000;

interface Page {
  readonly items?: readonly KubeObject[] | null;
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
}

type WatchEvent =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: KubeObject }
  | {
      readonly type: 'ERROR';
      readonly object: { readonly code: number; readonly message: string };
    };

interface Listing {
  /** By uid. */
  readonly objects: Map<string, KubeObject>;
  version: string;
}

export class Collection {
  readonly #cluster: Endpoint;
  readonly #path: string;
  readonly #watcher: Watcher | undefined;
  #watched: Listing | null = null;

  constructor(cluster: Endpoint, path: string, watcher: Watcher | undefined) {
    this.#cluster = cluster;
    this.#path = path;
    this.#watcher = watcher;
  }

  /** Null if the cluster does not serve the kind. */
  async read(isFresh: boolean): Promise<KubeObject[] | null> {
    const listing = (isFresh ? null : this.#watched) ?? (await this.#list());
    if (listing === null) return null;
    if (this.#watched === null && this.#watcher !== undefined) {
      this.#watched = listing;
      void this.#watch(listing, this.#watcher);
    }
    return [...listing.objects.values()];
  }

  async #list(): Promise<Listing | null> {
    const listing: Listing = { objects: new Map(), version: '' };
    let next = '';
    do {
      const path = `${this.#path}?limit=${PAGE_SIZE}&continue=${encodeURIComponent(next)}`;
      const page = (await this.#cluster.json(path).catch((error: unknown) => {
        if (hasStatus(error, 404)) return null;
        throw error;
      })) as Page | null;
      if (page === null) return null;
      if (page.metadata?.resourceVersion === undefined) {
        throw this.#cluster.failure(new Error('the answer is not a list'));
      }
      for (const object of page.items ?? []) listing.objects.set(object.metadata.uid, object);
      listing.version = page.metadata.resourceVersion;
      next = page.metadata.continue ?? '';
    } while (next !== '');
    return listing;
  }

  async #watch(listing: Listing, { signal, onChange, onTrouble }: Watcher): Promise<void> {
    const query = `watch=true&allowWatchBookmarks=true&timeoutSeconds=${WATCH_S}`;
    try {
      for (;;) {
        const path = `${this.#path}?${query}&resourceVersion=${listing.version}`;
        const stream = await this.#cluster.open(path, { silenceMs: (WATCH_S + 30) * 1_000 });
        await this.#relay(stream, listing, onChange);
        await pause(REWATCH_MS, undefined, { signal });
      }
    } catch (error) {
      this.#watched = null;
      const isExpired = hasStatus(error, 410);
      if (isExpired) onTrouble(`the watch of ${this.#path} has expired; listing again`);
      // A refused watch would be refused again at once, so it waits for the next pass.
      if (error instanceof StatusError && !isExpired) onTrouble(error.message);
      else onChange();
    }
  }

  /** Returns when the stream ends or breaks. Throws the server's error. */
  async #relay(stream: IncomingMessage, listing: Listing, onChange: () => void): Promise<void> {
    try {
      for await (const document of this.#cluster.documents(stream)) {
        const { type, object } = document as WatchEvent;
        if (type === 'ERROR')
          throw new StatusError(object.code, `${this.#path}: ${object.message}`);
        listing.version = object.metadata.resourceVersion;
        if (type === 'BOOKMARK') continue;
        if (type === 'DELETED') listing.objects.delete(object.metadata.uid);
        else listing.objects.set(object.metadata.uid, object);
        onChange();
      }
    } catch (error) {
      if (error instanceof StatusError) throw error;
    }
  }
}
