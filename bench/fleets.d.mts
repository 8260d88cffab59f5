interface Fleet {
  readonly scheme: 'http' | 'https';
  readonly bodyBytes: number;
  /** Of each monitor. */
  readonly settings: { readonly degradedAfter?: string };
  readonly hasTrouble: boolean;
  /** The sites that keep failing and recovering. */
  readonly flapping: readonly number[];
}

export const FLEETS: Readonly<Record<'real' | 'flapping' | 'plain', Fleet>>;

/** How long a slow site takes. */
export const SLOW_MS: number;
/** A flapping site fails for this long, and then works for as long. */
export const FLAP_MS: number;

/** In a fleet with trouble, 1 % of the sites are down and 2 % are slow. */
export function healthOf(fleet: Fleet, site: number): 'healthy' | 'down' | 'slow' | 'flapping';

export function makeBody(fleet: Fleet): string;

/** As public authorities do, it signs with an intermediate certificate, which the site sends too. */
export function makeIssuer(): {
  readonly ca: string;
  issue(commonName: string): { readonly cert: string; readonly key: string };
};
