/** Renews the key ring where the server has a copy of the root key without a passphrase, as a container does. */
import { DAY_MS, formatTimestamp, parseTimestamp } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import { openRootKey, publishAsRoot, rootKeyState, type RootKeyDeps } from './root-key.ts';

const LIFETIME_MS = 365 * DAY_MS;
/** Before the first notice of the expiry, which comes 30 days ahead. */
const RENEW_BEFORE_MS = 45 * DAY_MS;

export class KeyRingRenewer extends BackgroundJob<RootKeyDeps & { readonly log: Logger }> {
  protected readonly plan = { name: 'renew-key-ring', everyMs: 3_600_000 };

  async run(): Promise<void> {
    const { deps } = this;
    const { ring } = deps.keyRings.ring;
    const nowMs = deps.settled();
    const isDue = parseTimestamp(ring.expires) - nowMs < RENEW_BEFORE_MS;
    if (!isDue || rootKeyState(deps) !== 'here') return;
    const expires = formatTimestamp(nowMs + LIFETIME_MS);
    const delegation = ring.delegation && { delegation: { ...ring.delegation, expires } };
    const root = openRootKey('', undefined, deps);
    await publishAsRoot({ ...ring, expires, ...delegation }, root, SYSTEM, deps);
  }
}
