import type { SearchContext } from '../running-server.ts';

export type { SearchContext };

/** `reason` appears in the error that lists all failed sources. */
export type SourceResult =
  | { readonly found: true; readonly path: string; readonly version: string }
  | { readonly found: false; readonly reason: string };

/** `name` is shown to the user. */
export interface NatsSource {
  readonly name: string;
  readonly get: (context: SearchContext) => Promise<SourceResult>;
}
