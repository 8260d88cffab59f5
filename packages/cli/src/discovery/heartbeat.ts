/** The discoverer's own heartbeat monitor. Without it, new services would go unmonitored in silence. */
import { route } from '@trustmonitor/client';
import {
  decodeCheck,
  formatDuration,
  isTrustMonitorError,
  MonitorResource,
  type MonitorInput,
  slugOf,
} from '@trustmonitor/protocol';
import { hash } from 'node:crypto';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';

const MIN_PERIOD_MS = 60_000;
/** Long enough for a restart or an upgrade of the discoverer, or of its source. */
const GRACE = '10m';

export class Heartbeat {
  readonly #owner: string;
  readonly #id: string;
  readonly #periodMs: number;
  #pingedAt = -Infinity;

  constructor(owner: string, intervalMs: number) {
    this.#owner = owner;
    // Owners that differ only in punctuation, or after many characters, have the same slug.
    const digest = hash('sha256', owner).slice(0, 6);
    this.#id = slugOf(`discovery ${owner.slice(0, 40)} ${digest}`);
    this.#periodMs = Math.max(MIN_PERIOD_MS, intervalMs);
  }

  /** Reports a complete pass. Returns why it cannot, which must not stop discovery. */
  async report(api: ApiClient): Promise<string[]> {
    if (performance.now() - this.#pingedAt < MIN_PERIOD_MS / 2) return [];
    try {
      // The URL has the server's public name, which may not resolve here.
      const secret = (await this.#ensure(api)).pingUrl?.split('/').at(-1) ?? '';
      await api.bytes(route('/ping/{monitor}/{secret}', { monitor: this.#id, secret }));
      this.#pingedAt = performance.now();
      return [];
    } catch (error) {
      if (!isTrustMonitorError(error)) throw error;
      return [`cannot report to the heartbeat monitor ${this.#id}: ${error.message}`];
    }
  }

  /** Keeps what people have changed, such as its labels and its grace time. */
  async #ensure(api: ApiClient): Promise<MonitorResource> {
    const read = () => api.get(route('/v1/monitors/{id}', { id: this.#id }), MonitorResource);
    const stored = await read().catch((error: unknown) => {
      if (isTrustMonitorError(error, 'not_found')) return null;
      throw error;
    });
    const decoded = stored && decodeCheck(stored.check);
    if (stored && decoded?.type === 'heartbeat') {
      const kept = decoded.heartbeat;
      // A cron schedule is somebody's choice, and cannot have a period beside it.
      if (!('periodMs' in kept) || kept.periodMs >= this.#periodMs) return stored;
    }
    const spec = (stored?.spec ?? { name: `Discovery of ${this.#owner}` }) as MonitorInput;
    const heartbeat = { grace: GRACE, ...spec.heartbeat, period: formatDuration(this.#periodMs) };
    const monitor = { ...spec, id: this.#id, type: 'heartbeat', heartbeat } as const;
    await api.apply({ owner: this.#owner, monitors: [monitor] });
    return read();
  }
}
