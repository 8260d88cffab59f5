import type { Log } from '../running-server.ts';

export interface SearchContext {
  readonly env: NodeJS.ProcessEnv;
  /** A dedicated folder for downloads; created if missing. */
  readonly cacheDir: string;
  readonly log: Log;
}

/** `reason` appears in the error that lists all failed sources. */
export type SourceResult =
  | { readonly found: true; readonly path: string; readonly version: string }
  | { readonly found: false; readonly reason: string };

/** `name` is shown to the user. */
export interface NatsSource {
  readonly name: string;
  readonly get: (context: SearchContext) => Promise<SourceResult>;
}
