/**
 * Keeps revoked and replaced agents off the broker. Enrolment lists the NKey that an agent joined with; those of
 * agents that the root added or revoked are found among the broker's connections.
 *
 * Every coordinator sends the whole list each second while it has entries, so that a server that has restarted,
 * reloaded or been cut off gets it too.
 */
import { connectionLister, type Bus, type Revoker } from '@trustmonitor/bus';
import { Repeater } from '../../runtime/repeater.ts';
import type { KeyRings } from '../keyrings.ts';
import { EXPOSED_MS, Revocations } from '../revocations.ts';
import { BrokerConnections } from './connections.ts';
import { selectRevokedKeys, upsertRevokedKeys } from './revoked-keys-table.ts';
import type { TaskParts } from '../../lease/periodic-task.ts';

const EVERY_MS = 1_000;
/** The interval without recent revocations. */
const IDLE_EVERY_MS = 60_000;
const NO_KEYS =
  'nats-operator.nk and nats-system.nk are not beside TM_NATS_ACCOUNT_SEED_FILE (see docs/keys.md)';

interface Parts extends TaskParts {
  readonly bus: Bus;
  /** This coordinator's name at the broker. */
  readonly client: string;
  /** Null without the operator's and the system account's seeds. */
  readonly revoker: Revoker | null;
  readonly keyRings: Pick<KeyRings, 'ring' | 'refresh'>;
}

export class BrokerAccess {
  readonly connections = new BrokerConnections();
  readonly #parts: Parts;
  readonly #revocations: Revocations;
  readonly #askServers: () => void;
  readonly #repeater = new Repeater(() => this.#tick());
  #revoked: ReadonlyMap<string, number> = new Map();
  #isListAtBroker = false;
  #loaded = { version: 0, atMs: 0 };
  /** The last problem logged. */
  #problem: string | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#revocations = new Revocations(parts);
    this.#askServers = connectionLister(parts.bus, parts.client, (listed) =>
      this.connections.note(listed),
    );
  }

  start(): void {
    this.#repeater.start();
  }

  async stop(): Promise<void> {
    await this.#repeater.stop();
    await this.#parts.revoker?.close();
  }

  async #tick(): Promise<number> {
    const { clock, log } = this.#parts;
    if (!this.#isDue()) return EVERY_MS;
    this.connections.beginListing(clock());
    this.#askServers();
    // If the database is down, keep the previous list.
    await this.#load().catch((err: unknown) => log.debug({ err }, 'revocations cannot be read'));
    const problem = await this.#publish().catch((error: unknown) => String(error));
    if (problem !== null && problem !== this.#problem) {
      log.warn({ reason: problem }, 'revoked agents cannot be disconnected from the broker');
    }
    this.#problem = problem;
    return EVERY_MS;
  }

  #isDue(): boolean {
    const { keyRings, clock } = this.#parts;
    return (
      this.#revoked.size > 0 ||
      this.#revocations.isAnyExposed() ||
      this.#loaded.version !== keyRings.ring.version ||
      this.#loaded.atMs + IDLE_EVERY_MS < clock()
    );
  }

  async #load(): Promise<void> {
    const { keyRings, database, clock } = this.#parts;
    // Read connections first, so that the key ring includes any of them that has just joined.
    const { agents } = this.connections;
    await keyRings.refresh(database);
    const { version } = keyRings.ring;
    const found = await this.#revocations.revokedAmong(agents);
    const added = found.filter((nkey) => !this.#revoked.has(nkey));
    if (added.length > 0) await upsertRevokedKeys(database, added, clock() + EXPOSED_MS);
    this.#revoked = await selectRevokedKeys(database, clock());
    this.#loaded = { version, atMs: clock() };
  }

  /** Returns the reason for a failure, or null. */
  async #publish(): Promise<string | null> {
    const { revoker } = this.#parts;
    if (this.#revoked.size === 0 && !this.#isListAtBroker) return null;
    if (revoker === null) return NO_KEYS;
    await revoker.publish(this.#revoked);
    this.#isListAtBroker = this.#revoked.size > 0;
    return null;
  }
}
