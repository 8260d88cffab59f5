/** A bounded cache of the latest result per monitor and region. */
import {
  isValuesResult,
  listShownSteps,
  longestPhasesOf,
  parseTimestamp,
  uuid7Time,
  type Measurement,
  type Result,
  type Step,
} from '@trustmonitor/protocol';
import type { ResultRow } from '../../platform/store/rounds/index.ts';

/** The fields of a result that metrics use. Durations are in microseconds, null if absent. */
export interface Seen extends Pick<Result, 'round' | 'outcome'> {
  /** The longest that the target can have taken. */
  readonly phases: Result['phases'];
  readonly failure: string | null;
  readonly status: number | null;
  readonly family: 4 | 6 | null;
  readonly bodyBytes: number | null;
  readonly httpVersion: string | null;
  /** From `Content-Length`; null if absent. */
  readonly contentLength: number | null;
  readonly redirects: number | null;
  readonly tlsVersion: string | null;
  /** The earliest certificate expiry, as Unix time in ms. */
  readonly certificateExpiresAtMs: number | null;
  /** The expiry of the verified chain; null if none was verified. */
  readonly chainExpiresAtMs: number | null;
  readonly pingMeanUs: number | null;
  /** Those of a journey or a browser check that ran, with their longest times. */
  readonly steps: readonly Step[];
  /** A plugin's performance data. */
  readonly measurements: readonly Measurement[];
  /** The numbers among the monitor's values. */
  readonly values?: readonly Measurement[] | undefined;
}

/** The clock skew allowed between coordinators. Rounds further in the future are not trusted. */
const AHEAD_MS = 60_000;

export class NewestResults {
  readonly #limit: number;
  readonly #seen = new Map<string, Map<string, Seen>>();
  #wanted: ReadonlySet<string> = new Set();

  /** Beyond `limit` monitors, only explicitly retained ones are cached. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Records stored results. Only a probe's final attempt counts, and the values that follow it. */
  note(rows: readonly Pick<ResultRow, 'result'>[], nowMs: number): void {
    for (const { result } of rows) {
      if (isValuesResult(result)) this.#noteValues(result);
      if (!result.final || uuid7Time(result.round) > nowMs + AHEAD_MS) continue;
      const regions = this.#regionsOf(result.monitor);
      const before = regions?.get(result.region);
      // Round ids sort by time. Ignore a late result of an earlier round.
      if (before === undefined || before.round <= result.round) {
        regions?.set(result.region, seenIn(result));
      }
    }
  }

  #noteValues(result: Result): void {
    const regions = this.#seen.get(result.monitor);
    const vote = regions?.get(result.region);
    if (vote?.round !== result.round || result.v === 1) return;
    regions?.set(result.region, { ...vote, values: result.measurements });
  }

  /** By region; undefined for a monitor without results. */
  of(monitor: string): ReadonlyMap<string, Seen> | undefined {
    return this.#seen.get(monitor);
  }

  /** Evicts all other monitors, and reserves room for these. */
  retain(wanted: ReadonlySet<string>): void {
    this.#wanted = wanted;
    for (const monitor of this.#seen.keys()) if (!wanted.has(monitor)) this.#seen.delete(monitor);
  }

  #regionsOf(monitor: string): Map<string, Seen> | null {
    const known = this.#seen.get(monitor);
    if (known !== undefined) return known;
    if (this.#seen.size >= this.#limit && !this.#wanted.has(monitor)) return null;
    const regions = new Map<string, Seen>();
    this.#seen.set(monitor, regions);
    return regions;
  }
}

function seenIn(result: Result): Seen {
  const { round, outcome, failure, response } = result;
  const expiries = (response?.certificates ?? []).map(({ notAfter }) => parseTimestamp(notAfter));
  const seenAt = uuid7Time(round);
  // Expired certificates may be sent, but are not part of a verified chain.
  const verified = response?.tlsVerified === true ? expiries.filter((at) => at > seenAt) : [];
  return {
    round,
    outcome,
    phases: longestPhasesOf(result),
    failure: failure?.class ?? null,
    status: response?.status ?? null,
    family: response?.family ?? null,
    bodyBytes: response?.bodyBytes ?? null,
    httpVersion: response?.httpVersion ?? null,
    contentLength: countIn(response?.headers['content-length']),
    redirects: response?.redirects.length ?? null,
    tlsVersion: response?.tlsVersion ?? null,
    certificateExpiresAtMs: earliest(expiries),
    chainExpiresAtMs: earliest(verified),
    pingMeanUs: response?.icmp?.meanUs ?? null,
    steps: listShownSteps(result),
    measurements: (result.v === 1 ? undefined : result.measurements) ?? [],
  };
}

function earliest(times: readonly number[]): number | null {
  return times.length === 0 ? null : Math.min(...times);
}

function countIn(header: string | undefined): number | null {
  return header !== undefined && /^\d{1,15}$/.test(header) ? Number(header) : null;
}
