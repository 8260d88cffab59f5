/**
 * Whether a ban works. The helper's answer is not enough: the log must show that the client's requests have stopped.
 *
 *     undecided -- the helper fails, or cannot block a client behind a proxy --> failed
 *     undecided -- requests are served in two scans --------------------------> failed
 *     undecided -- none is served for ten seconds ----------------------------> working
 *     failed ----- requests get 403 instead, or none comes for ten minutes ---> working
 *
 * A client that only pauses thus proves nothing about a ban that has let it through.
 *
 * The outcome is reported in the ban's `error`, because traffic reports are signed and older servers refuse new
 * fields.
 */
import type { TrafficBan } from '@trustmonitor/protocol';
import type { HelperAnswer } from '../../ban-helper/client.ts';
import type { Activity } from '../floods/window.ts';

export const UNDECIDED = Symbol('undecided');
/** Why the ban does not work; null if it does. */
type Verdict = string | null | typeof UNDECIDED;

const NO_PACKETS =
  'nftables cannot block a client behind a trusted proxy, because no packet has its address: use a deny list';
const NOT_DENIED =
  'the client is behind a trusted proxy, and none of its requests was denied: use a deny list, and let the server take the address from X-Forwarded-For (set_real_ip_from in nginx)';
const STILL_SERVED =
  "its requests were still served after the ban: check the helper's ports, or that the proxy includes the deny list; nftables cannot block behind a CDN";

/** For a proxy to reload, and for requests that were under way. */
const GRACE_MS = 5_000;
const QUIET_MS = 10_000;
const FORGOTTEN_MS = 600_000;
/** A slow request in a log without latencies can end long after the ban, so one scan is not enough. */
const SCANS_TO_FAIL = 2;

export class Effect {
  verdict: Verdict = UNDECIDED;
  readonly #startedAtMs: number;
  #method: string | null = null;
  /** Since when the helper holds the ban. */
  #heldSinceMs: number | null = null;
  #passedAtMs = -Infinity;
  #deniedAtMs = -Infinity;
  #passedScans: number;
  #isForwarded: boolean;

  /** A saved ban's error says what was known before a restart. */
  constructor({ startedAt, error }: TrafficBan) {
    this.#startedAtMs = Date.parse(startedAt);
    this.#passedScans = error === STILL_SERVED ? SCANS_TO_FAIL : 0;
    this.#isForwarded = error === NO_PACKETS || error === NOT_DENIED;
  }

  /** Call once in each scan. */
  observe({ servedAtMs, deniedAtMs, isForwarded }: Activity): void {
    this.#isForwarded ||= isForwarded;
    if (deniedAtMs > this.#startedAtMs) this.#deniedAtMs = deniedAtMs;
    if (this.#heldSinceMs === null) return;
    // A request that nftables had dropped would have no line at all.
    const passedAtMs = this.#method === 'nftables' ? Math.max(servedAtMs, deniedAtMs) : servedAtMs;
    if (passedAtMs <= Math.max(this.#passedAtMs, this.#heldSinceMs + GRACE_MS)) return;
    this.#passedAtMs = passedAtMs;
    this.#passedScans += 1;
  }

  judge({ error, method }: HelperAnswer, nowMs: number): Verdict {
    this.#method = method;
    this.#heldSinceMs = error === null ? (this.#heldSinceMs ?? nowMs) : null;
    this.verdict = error ?? this.#verdictAt(nowMs);
    return this.verdict;
  }

  #verdictAt(nowMs: number): Verdict {
    if (this.#isForwarded && this.#method === 'nftables') return NO_PACKETS;
    const quietMs = nowMs - Math.max(this.#passedAtMs, this.#heldSinceMs ?? nowMs);
    const isDenied = this.#deniedAtMs > this.#passedAtMs;
    if (quietMs >= (isDenied ? QUIET_MS : FORGOTTEN_MS)) this.#passedScans = 0;
    if (this.#passedScans >= SCANS_TO_FAIL) return STILL_SERVED;
    if (quietMs < QUIET_MS) return UNDECIDED;
    // A plain list may go to the CDN itself, whose denials are not in this log.
    return this.#isForwarded && !isDenied && this.#method !== 'plain' ? NOT_DENIED : null;
  }
}
