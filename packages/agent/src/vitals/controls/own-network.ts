/**
 * Whether a site's network has shown a sign of life. A live job is one, but an agent that is cut off may have lost its
 * switch, and would then see every target of the site fail.
 */
import type { CheckDefinition, Result } from '@trustmonitor/protocol';
import { isOwnAddress } from '../addresses.ts';

export class OwnNetwork {
  #answeredAt = -Infinity;
  /** When each check last began, if it got no answer then. */
  readonly #silentAt = new WeakMap<CheckDefinition, number>();

  /** Call with every repeated probe. True if another machine has answered since this one, or its last silent one, began. */
  note(
    { outcome, response }: Pick<Result, 'outcome' | 'response'>,
    check: CheckDefinition,
    beganAt: number,
  ): boolean {
    const sinceAt = this.#silentAt.get(check) ?? beganAt;
    const address = response?.address ?? null;
    if (outcome !== 'up' && (response?.status ?? null) === null) this.#silentAt.set(check, beganAt);
    else {
      this.#silentAt.delete(check);
      if (address !== null && !isOwnAddress(address))
        this.#answeredAt = Math.max(this.#answeredAt, beganAt);
    }
    return this.#answeredAt >= sinceAt;
  }
}
