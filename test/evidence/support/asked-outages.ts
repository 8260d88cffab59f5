import type { Network } from '../../support/launch.ts';
import { isLongRun } from '../../support/long-run.ts';
import { Outages } from '../../support/outages.ts';

/** The soak keeps the log growing through every step. */
const PACE = isLongRun ? { interval: '2s', timeout: '2s' } : { interval: '20s', timeout: '10s' };

/**
 * For long stories with restarts: monitors are checked seldom, and at once while the test waits for them. Unlike
 * `TriggeredOutages`, it needs no database, and a request that is lost is simply made again.
 */
export class AskedOutages extends Outages {
  readonly #api: Network['api'];

  constructor(network: Pick<Network, 'api' | 'rootFile'>) {
    super(network);
    this.#api = network.api;
  }

  override watch(id: string, settings: Record<string, unknown> = {}) {
    return super.watch(id, { ...PACE, ...settings });
  }

  override until<T>(id: string, what: string, look: () => Promise<T | false | undefined>) {
    let askedAt = -Infinity;
    return super.until<T>(id, what, async () => {
      const found = await look();
      if (!found && performance.now() - askedAt > 1_000) {
        askedAt = performance.now();
        await this.#api.call('POST', `/v1/monitors/${id}/check`);
      }
      return found;
    });
  }
}
