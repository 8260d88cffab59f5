/**
 * What a reader of one feed format gets and returns.
 *
 * A feed either has a status for each component, which `judge.ts` judges, or lists only problems, which
 * `judge-bulletin.ts` judges. So a new format needs only a reader.
 */
import type { VendorChoice } from '@trustmonitor/protocol';
import type { Bulletin } from './bulletin.ts';
import type { Feed } from './feed.ts';

export interface FileOptions {
  /** `parse` gets the text instead of its JSON. */
  readonly isText?: true;
  /** It rarely changes, so it is asked for rarely, and an old copy stands in if it cannot be read. */
  readonly isStable?: true;
}

/** `path` is relative to the feed's folder. Null if there is no such file, or `parse` does not recognise it. */
export type GetFile = <T>(
  path: string,
  parse: (content: unknown) => T | null,
  options?: FileOptions,
) => Promise<T | null>;

/** Null if the page has another format. */
export type Format = (get: GetFile, choice: VendorChoice) => Promise<Feed | Bulletin | null>;
