/** Which server a monitor checks, and how many requests a second each server gets. */
import { isIP } from 'node:net';
import {
  MINUTE_MS,
  readSignedType,
  serviceEndpointsOf,
  uuid7Time,
  type CheckDefinition,
  type Monitor,
  type Result,
} from '@trustmonitor/protocol';
import { confirmedStateOf, type MonitorState } from '@trustmonitor/quorum';
import { readHost } from '../private-targets.ts';
import { Budget } from './budget.ts';

/** What each monitor adds to its scheduled requests, for the rounds that confirm, catch up or look again. */
const SPARE_REQUESTS = 0.5;
/** A schedule that takes at most this share of a server's rate leaves enough for those rounds. */
const FITTING_SHARE = 7 / 8;
/** A first round may ask every region. At this share of that, all are done before any is overdue. */
const FIRST_ROUND_SHARE = 1 / 3;
/** The monitors that may be anywhere come on top of a known server's scheduled checks. */
const UNKNOWN_SHARE = 5 / 8;
/** After a start, monitors with long intervals catch up as if they had this one. */
const LONGEST_CATCH_UP_MS = 90_000;
/**
 * A rate limit lets some requests pass. A server that has failed so many in a row, for longer than an agent holds an `up`,
 * is down as a whole. It gets enough requests to confirm every monitor on time.
 */
const DOWN = { failures: 10, forMs: 7_000, factor: 8 };

/** A name or an address, with the port. Two ports are two services, except that HTTP and HTTPS are one. */
export interface Endpoint {
  readonly host: string;
  readonly port: string;
}

export function readEndpoint(check: CheckDefinition): Endpoint | null {
  const host = readHost(check)?.replace(/^\[|\]$/g, '');
  if (host === undefined) return null;
  if ('url' in check) return { host, port: URL.parse(check.url)?.port ?? '' };
  const port = 'port' in check ? check.port : serviceEndpointsOf(check)[0]?.port;
  return { host, port: port === 80 || port === 443 ? '' : `${port ?? readSignedType(check)}` };
}

export const isAddress = ({ host }: Endpoint): boolean => isIP(host) !== 0;

/** The lowest, so that a name with several addresses stays with one server. */
export function readAddress({ response }: Result): string | undefined {
  return response?.addresses.toSorted()[0] ?? response?.address ?? undefined;
}

/** Requests that a check has made: one for each redirect and step. */
export function countRequests(result: Result): number {
  const steps = result.v === 1 ? 1 : (result.steps?.length ?? 1);
  return steps + (result.response?.redirects.length ?? 0);
}

/** Requests a second. */
export interface Need {
  /** For the schedule of a monitor that is not down. A failure adds nothing, because our own requests may be its cause. */
  readonly scheduled: number;
  /** With every region during an outage, and with spare requests. */
  readonly full: number;
}

export const NO_NEED: Need = { scheduled: 0, full: 0 };

/** `requests`: those of one check. */
export function computeNeed(
  { intervalMs, mode }: Pick<Monitor, 'intervalMs' | 'mode'>,
  state: MonitorState,
  check: { readonly regions: number; readonly requests: number; readonly isServerKnown: boolean },
): Need {
  const { regions, requests, isServerKnown } = check;
  const isNew = state.verdict === null;
  const asksAll = mode === 'all' || state.verdict === 'degraded';
  const asked = asksAll ? regions : isNew ? Math.max(1, regions * FIRST_ROUND_SHARE) : 1;
  const everyMs = isServerKnown || isNew ? intervalMs : Math.min(intervalMs, LONGEST_CATCH_UP_MS);
  const each = (requests * 1_000) / everyMs;
  const full = (confirmedStateOf(state) === 'up' ? asked : regions) + SPARE_REQUESTS;
  return { scheduled: asked * each, full: full * each };
}

export class Server extends Budget {
  readonly key: string;
  monitors = 0;
  /** The sum of its monitors' needs. */
  need = NO_NEED;
  #failures = 0;
  #failingSinceMs = 0;
  #failedAtMs = 0;

  constructor(key: string) {
    super();
    this.key = key;
  }

  /** A lone monitor has nothing to be spaced from. */
  get isPaced(): boolean {
    return this.monitors > 1;
  }

  /** Whether its latest votes have all failed. */
  get isFailing(): boolean {
    return this.#failures >= DOWN.failures && this.isPaced;
  }

  replaceNeed(before: Need, after: Need): void {
    this.need = {
      scheduled: this.need.scheduled + after.scheduled - before.scheduled,
      full: this.need.full + after.full - before.full,
    };
  }

  /** `least` is what any server is taken to bear. Only a schedule that needs more shows that this one bears more. */
  perSecond(least: number, _nowMs: number): number {
    const isDown = this.isFailing && this.#failedAtMs - this.#failingSinceMs >= DOWN.forMs;
    if (!isDown && this.need.scheduled <= least * FITTING_SHARE) return least;
    return Math.max(least, this.need.full) * (isDown ? DOWN.factor : 1);
  }

  noteVote({ outcome, round }: Pick<Result, 'outcome' | 'round'>): void {
    if (outcome !== 'down' && this.#failures === 0) return;
    const atMs = uuid7Time(round);
    if (outcome === 'down') {
      if (this.#failures === 0) this.#failingSinceMs = atMs;
      this.#failures += 1;
      this.#failedAtMs = atMs;
    } else if (outcome === 'up' && atMs >= this.#failingSinceMs) this.#failures = 0;
  }
}

/** Stands in for the servers of all names that have not been resolved since the start, which may well be one. */
export class UnknownServer extends Server {
  #peak = { need: 0, atMs: 0 };

  /** Monitors that are created one by one pass through here one by one. */
  override get isPaced(): boolean {
    return true;
  }

  /** Each answer takes a monitor away from here. The rate stays, or the last ones would wait longest. */
  override perSecond(least: number, nowMs: number): number {
    const isOver = this.isIdle && Math.abs(nowMs - this.#peak.atMs) > MINUTE_MS;
    if (this.need.full > this.#peak.need || isOver)
      this.#peak = { need: this.need.full, atMs: nowMs };
    return Math.max(least * UNKNOWN_SHARE, this.#peak.need);
  }
}
