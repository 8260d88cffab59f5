/**
 * Warns of revoked certificates, by the stapled OCSP answer or else the issuer's list.
 *
 * A status that cannot be learned is no finding, as in browsers. Each is remembered per
 * certificate, so a steady check costs one map lookup, and only a certificate's first check waits.
 */
import { hash } from 'node:crypto';
import { formatTimestamp } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { Guard } from '../guard.ts';
import type { ProbeContext } from '../probe.ts';
import type { Run } from '../run.ts';
import { type Crl, fetchCrl, lookUpInCrl } from './crl.ts';
import { readStaple } from './ocsp.ts';
import { findCrlUrl, type Issued, type Status } from '../x509.ts';

const REFRESH_MS = 3 * 3_600_000;
/** After a failed download, and at least this long for a list that is out of date. */
const RETRY_MS = 600_000;
const FIRST_WAIT_MS = 1_000;
const MAX_DOWNLOADS = 4;
const MAX_LIST_BYTES = 64_000_000;
const MAX_LISTS = 2_000;
const MAX_CERTIFICATES = 100_000;

interface Known {
  status: Status;
  source: string;
  /** By `performance.now()`. */
  refreshAt: number;
  learning: Promise<void> | null;
}

interface KeptList {
  /** Null if it cannot be had. */
  readonly crl: Promise<Crl | null>;
  bytes: number;
  refreshAt: number;
}

class Revocations {
  readonly #known = new Map<string, Known>();
  readonly #lists = new Map<string, KeptList>();
  #downloads = 0;

  /** Returns what is known, and starts to refresh it if that is due. */
  ask(issued: Issued, staple: Buffer | null, context: ProbeContext): Known {
    // A new staple is news.
    const key = `${issued.sha256} ${staple === null ? '' : hash('sha1', staple)}`;
    const known = this.#known.get(key) ?? this.#remember(key);
    if (known.learning !== null || performance.now() < known.refreshAt) return known;
    known.refreshAt = performance.now() + RETRY_MS;
    known.learning = this.#learn(known, issued, staple, context)
      .catch(() => undefined)
      .finally(() => (known.learning = null));
    return known;
  }

  #remember(key: string): Known {
    if (this.#known.size >= MAX_CERTIFICATES) this.#known.clear();
    const known: Known = { status: 'unknown', source: '', refreshAt: 0, learning: null };
    this.#known.set(key, known);
    return known;
  }

  async #learn(
    known: Known,
    issued: Issued,
    staple: Buffer | null,
    context: ProbeContext,
  ): Promise<void> {
    const stapled =
      staple === null ? null : await readStaple(staple, issued, Date.now()).catch(() => null);
    const refreshAt = performance.now() + REFRESH_MS;
    if (stapled !== null && stapled !== 'unknown') {
      Object.assign(known, { status: stapled, source: 'its stapled OCSP answer', refreshAt });
      return;
    }
    const url = findCrlUrl(issued.certificate);
    const list = url === null ? null : this.#listAt(url, issued, context);
    // Without a free download, the next check tries again.
    if (list === null) known.refreshAt = url === null ? Infinity : 0;
    const crl = (await list?.crl) ?? null;
    if (crl === null || list === null) return;
    known.status = lookUpInCrl(crl, issued);
    known.source = "its issuer's revocation list";
    known.refreshAt = refreshAt;
  }

  #listAt(url: URL, issued: Issued, context: ProbeContext): KeptList | null {
    const key = `${url.href} ${hash('sha256', issued.issuer)}`;
    const kept = this.#lists.get(key);
    if (kept !== undefined && performance.now() < kept.refreshAt) return kept;
    if (this.#downloads >= MAX_DOWNLOADS) return null;
    this.#downloads += 1;
    const crl = fetchCrl(url, issued, context)
      .then((fetched) => {
        const validMs = Math.max(RETRY_MS, fetched.nextUpdateMs - Date.now());
        list.refreshAt = performance.now() + Math.min(REFRESH_MS, validMs);
        list.bytes = fetched.entries.length;
        return fetched;
      })
      .catch(() => null)
      .finally(() => {
        this.#downloads -= 1;
        this.#dropOldest();
      });
    const list: KeptList = { crl, bytes: 0, refreshAt: performance.now() + RETRY_MS };
    this.#lists.delete(key);
    this.#lists.set(key, list);
    return list;
  }

  #dropOldest(): void {
    let total = [...this.#lists.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    for (const [key, { bytes }] of this.#lists) {
      if (total <= MAX_LIST_BYTES && this.#lists.size <= MAX_LISTS) return;
      this.#lists.delete(key);
      total -= bytes;
    }
  }
}

/** What may be downloaded depends on the guard, of which an agent has one. */
const byGuard = new WeakMap<Guard, Revocations>();

/** Call after the run is closed, so that the wait is not counted as latency. Never throws. */
export async function warnOfRevocations({ context, handshakes, warn }: Run): Promise<void> {
  const revocations = byGuard.getOrInsertComputed(context.guard, () => new Revocations());
  const waitUntil = Math.min(performance.now() + FIRST_WAIT_MS, context.deadlineAt - FIRST_WAIT_MS);
  for (const { issued, staple } of handshakes) {
    const known = revocations.ask(issued, staple, context);
    const waitMs = waitUntil - performance.now();
    if (
      known.status === 'unknown' &&
      known.learning !== null &&
      waitMs > 0 &&
      context.isStep !== true
    ) {
      await finishesWithin(waitMs, known.learning);
    }
    if (typeof known.status === 'string') continue;
    const day = formatTimestamp(known.status.revokedAtMs).slice(0, 10);
    const what = `the certificate of ${issued.subject} was revoked on ${day}`;
    warn('cert_revoked', `${what}, says ${known.source}`);
  }
}
