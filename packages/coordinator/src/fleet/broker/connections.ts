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
  readonly #counts = new Map<string, number>();
  #listedAtMs = 0;
  #isAnswered = false;

  get agents(): BrokerConnection[] {
    return [...this.#agents.values()];
  }

  /** How many connections each agent had in the latest listing. */
  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  /** When the first credential of each name expires. */
  get leaves(): ReadonlyMap<string, Pick<Leaf, 'expiresAtMs'>> {
    return this.#leaves;
  }

  /** Call it before the servers are asked. */
  beginListing(nowMs: number): void {
    this.#listedAtMs = nowMs;
    this.#isAnswered = false;
    for (const [nkey, { expiresAtMs }] of this.#agents) {
      if (expiresAtMs < nowMs) this.#agents.delete(nkey);
    }
    for (const [name, { listedAtMs }] of this.#leaves) {
      if (listedAtMs < nowMs - RETIRED_AFTER_MS) this.#leaves.delete(name);
    }
  }

  /** One server's answer. */
  note(connections: readonly BrokerConnection[]): void {
    if (!this.#isAnswered) this.#counts.clear();
    this.#isAnswered = true;
    for (const connection of connections) {
      if (connection.isLeaf) this.#noteLeaf(connection);
      else this.#noteAgent(connection);
    }
  }

  #noteAgent(connection: BrokerConnection): void {
    this.#agents.set(connection.nkey, connection);
    this.#counts.set(connection.name, (this.#counts.get(connection.name) ?? 0) + 1);
  }

  #noteLeaf({ name, expiresAtMs }: BrokerConnection): void {
    const other = this.#leaves.get(name);
    if (other?.listedAtMs === this.#listedAtMs && other.expiresAtMs < expiresAtMs) return;
    this.#leaves.set(name, { expiresAtMs, listedAtMs: this.#listedAtMs });
  }
}
