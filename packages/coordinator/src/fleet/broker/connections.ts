/** The agents and leaf servers that the broker has reported. */
import type { BrokerConnection } from '@trustmonitor/bus';

/** A leaf server that is offline for this long counts as retired. */
const RETIRED_AFTER_MS = 7 * 86_400_000;

interface Leaf {
  readonly expiresAtMs: number;
  readonly listedAtMs: number;
}

export class BrokerConnections {
  /** By NKey, for as long as the credential is valid: an agent that has left can come back. */
  readonly #agents = new Map<string, BrokerConnection>();
  /** By name, which the leaf servers of a region share. */
  readonly #leaves = new Map<string, Leaf>();
  #listedAtMs = 0;

  get agents(): BrokerConnection[] {
    return [...this.#agents.values()];
  }

  /** When the first credential of each name expires. */
  get leaves(): ReadonlyMap<string, Pick<Leaf, 'expiresAtMs'>> {
    return this.#leaves;
  }

  /** Call it before the servers are asked. */
  beginListing(nowMs: number): void {
    this.#listedAtMs = nowMs;
    for (const [nkey, { expiresAtMs }] of this.#agents) {
      if (expiresAtMs < nowMs) this.#agents.delete(nkey);
    }
    for (const [name, { listedAtMs }] of this.#leaves) {
      if (listedAtMs < nowMs - RETIRED_AFTER_MS) this.#leaves.delete(name);
    }
  }

  /** One server's answer. */
  note(connections: readonly BrokerConnection[]): void {
    for (const connection of connections) {
      if (connection.isLeaf) this.#noteLeaf(connection);
      else this.#agents.set(connection.nkey, connection);
    }
  }

  #noteLeaf({ name, expiresAtMs }: BrokerConnection): void {
    const other = this.#leaves.get(name);
    if (other?.listedAtMs === this.#listedAtMs && other.expiresAtMs < expiresAtMs) return;
    this.#leaves.set(name, { expiresAtMs, listedAtMs: this.#listedAtMs });
  }
}
