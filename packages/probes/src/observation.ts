/** The records that an attempt fills in, and their initial state. */
import type { Finding, Observation, PageMetric, Phases } from '@trustmonitor/protocol';
import type { JSONValue } from './engines.ts';

const NO_HEADERS: ReadonlyMap<string, string> = new Map();

/** The full response, for assertions. Unlike the observation, it is not truncated or reported. */
export class Answer {
  status: number | null = null;
  /** Lower-case names; repeated values are joined by `, `. */
  headers: ReadonlyMap<string, string> = NO_HEADERS;
  /** The decompressed body; null if it was not kept. */
  content: Buffer | null = null;
  contentBytes: number | null = null;
  contentSha256: string | null = null;
  /** The earliest expiry in the chain. */
  certificateExpiresAtMs: number | null = null;
  /** The certificates that expire soon, of all connections; or a zone's signatures. */
  expiring: readonly Finding[] = [];
  tlsVersion: string | null = null;
  tlsCipher: string | null = null;
  /** Null also if the agent's network has decided it, and not the server. */
  keyExchange: string | null = null;
  dns: { readonly rcode: string; readonly answers: readonly string[] } | null = null;
  /** A plugin's measurements or a query's rows, which JSON paths query instead of the body. */
  values: Readonly<Record<string, JSONValue>> | null = null;
  /** Whether a text in `values` counts as a number where it is compared with one. */
  hasNumbersAsText = false;
  /** Whether the content is a database's, whose texts stay out of evidence. */
  isFromDatabase = false;
  lossPercent: number | null = null;
  /** What a browser measured, and for a count the first of what it counts. */
  page: Partial<Record<PageMetric, { readonly value: number; readonly first?: string }>> = {};
}

export function emptyPhases(): Phases {
  return {
    resolveUs: null,
    connectUs: null,
    tlsUs: null,
    processingUs: null,
    transferUs: null,
    totalUs: 0,
  };
}

export function emptyObservation(): Observation {
  return {
    address: null,
    addresses: [],
    family: null,
    httpVersion: null,
    status: null,
    headers: {},
    bodyBytes: null,
    bodySha256: null,
    redirects: [],
    certificates: [],
    tlsVersion: null,
    tlsCipher: null,
    tlsVerified: null,
    dns: null,
    icmp: null,
    failedAssertions: [],
  };
}
