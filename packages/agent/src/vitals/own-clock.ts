/**
 * The time that this agent signs. It is always one of the machine's own two, because independent
 * clocks are what exposes a backdated round: the steady clock, which ignores steps and survives a
 * restart, or the system clock once the coordinator agrees with that.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatTimestamp, parseTimestamp, type Result } from '@trustmonitor/protocol';
import { SteadyClock, clocksAgree, machineClocks, type ClockAnchor } from '@trustmonitor/timeouts';
import { rewriteJson } from '../disk.ts';

/** After a power cut the clock continues from the last anchor, which must still agree. */
const SAVE_EVERY_MS = 30_000;

export class OwnClock {
  /** How far the system clock has moved on since the last run, if that was before a boot. */
  readonly skippedMs: number;
  readonly #steady: SteadyClock;
  readonly #file: string;
  #savedAt = -Infinity;

  private constructor(steady: SteadyClock, file: string, skippedMs: number) {
    this.skippedMs = skippedMs;
    this.#steady = steady;
    this.#file = file;
  }

  /** After a boot the system clock is believed, unless it is before the last saved time. */
  static async open(dataDirectory: string, machine = machineClocks): Promise<OwnClock> {
    const file = join(dataDirectory, 'clock.json');
    const anchor = await readAnchor(file);
    const steady = new SteadyClock(machine);
    if (anchor === null) return new OwnClock(steady, file, 0);
    const reckonedMs = steady.reckon(anchor);
    const atMs = reckonedMs ?? Math.max(anchor.atMs, steady.now());
    if (!clocksAgree(atMs, steady.now())) steady.set(atMs);
    return new OwnClock(steady, file, reckonedMs === null ? atMs - anchor.atMs : 0);
  }

  readonly now = (): number => this.#steady.now();

  /** How far the system clock is ahead; 0 while it agrees. */
  get stepMs(): number {
    return this.#steady.stepMs;
  }

  /** Takes the coordinator's time from a keepalive. Never rejects. */
  async compare(coordinatorMs: number): Promise<void> {
    const { stepMs } = this;
    const offMs = coordinatorMs - this.now();
    if (stepMs !== 0 && clocksAgree(offMs, stepMs) && Math.abs(offMs - stepMs) < Math.abs(offMs)) {
      this.#steady.set(this.now() + stepMs);
      this.#savedAt = -Infinity;
    }
    if (performance.now() - this.#savedAt >= SAVE_EVERY_MS) await this.#save();
  }

  /** Probes read the system clock. This corrects their time, and what they concluded from it. */
  correct(results: readonly Result[]): readonly Result[] {
    const { stepMs } = this;
    if (stepMs === 0) return results;
    return results.map((result) => {
      const startedAt = formatTimestamp(parseTimestamp(result.startedAt) - stepMs);
      if (!isMisjudged(result, stepMs, this.now())) return { ...result, startedAt };
      const detail = `the agent's clock is wrong; the probe saw ${result.failure?.detail}`;
      const failure = {
        class: 'internal_error',
        attribution: 'self',
        detail: detail.slice(0, 500),
      } as const;
      return { ...result, startedAt, outcome: 'abstain', failure };
    });
  }

  /** Without the file, a restart begins at the system clock, so a failure is no reason to stop. */
  async #save(): Promise<void> {
    this.#savedAt = performance.now();
    await rewriteJson(this.#file, this.#steady.anchor()).catch(() => undefined);
  }
}

/** Whether a certificate may have failed only by the system clock. */
function isMisjudged({ failure, response }: Result, stepMs: number, nowMs: number): boolean {
  if (failure === null) return false;
  if (stepMs < 0) return failure.class === 'tls_cert_untrusted' && /not valid/.test(failure.detail);
  if (failure.class !== 'tls_cert_expired') return failure.class === 'cert_expiring';
  return !response?.certificates.some(({ notAfter }) => parseTimestamp(notAfter) < nowMs);
}

async function readAnchor(file: string): Promise<ClockAnchor | null> {
  try {
    const anchor = JSON.parse(await readFile(file, 'utf8')) as ClockAnchor;
    return Number.isFinite(anchor.atMs) && Number.isFinite(anchor.uptimeMs) ? anchor : null;
  } catch {
    return null;
  }
}
