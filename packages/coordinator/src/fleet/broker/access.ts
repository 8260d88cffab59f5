/**
 * Keeps revoked and replaced agents off the broker. Enrolment lists the NKey that an agent joined with; those of
 * agents that the root added or revoked are found among the broker's connections.
 *
 * Every coordinator sends the whole list each second while it has entries, so that a server that has restarted,
 * reloaded or been cut off gets it too.
 */
import { connectionLister, type Bus, type Revoker } from '@trustmonitor/bus';
import { isEphemeral } from '@trustmonitor/protocol';
import { clocksAgree } from '@trustmonitor/timeouts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { EXPOSED_MS, Revocations } from '../../core/agents/revocations.ts';
import { BrokerConnections } from './connections.ts';
import { selectRevokedKeys, upsertRevokedKeys } from './revoked-keys-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** The interval without recent revocations. */
const IDLE_EVERY_MS = 30_000;
/** The list also shows dead connections, which jobs must avoid. */
const LIST_EVERY_MS = 10_000;
const NO_KEYS =
  'nats-operator.nk and nats-system.nk are not beside TM_NATS_ACCOUNT_SEED_FILE (see docs/keys.md)';

interface Deps extends TaskDeps, CalmDeps {
  readonly bus: Bus;
  /** This coordinator's name at the broker. */
  readonly client: string;
  /** Null without the operator's and the system account's seeds. */
  readonly revoker: Revoker | null;
  readonly keyRings: Pick<KeyRings, 'ring' | 'refresh'>;
}

export class BrokerAccess extends BackgroundJob<Deps> {
  protected readonly plan = {
    name: 'revoke-broker-access',
    failure: 'revoked agents cannot be disconnected from the broker',
    everyMs: 1_000,
  };
  readonly connections = new BrokerConnections();
  /** How far the broker's clock is ahead; 0 while it agrees. */
  offsetMs = 0;
  readonly #revocations: Revocations;
  readonly #askServers: () => void;
  #revoked: ReadonlyMap<string, number> = new Map();
  #isListAtBroker = false;
  #loaded = { version: 0, at: -Infinity };
  #listedAtMs = 0;
  /** The last problem logged. */
  #problem: string | null = null;

  constructor(deps: Deps) {
    super(deps);
    this.#revocations = new Revocations(deps);
    this.#askServers = connectionLister(deps.bus, deps.client, (listed, brokerMs) => {
      this.connections.note(listed);
      const offsetMs = brokerMs - deps.clock();
      if (!Number.isNaN(offsetMs)) this.offsetMs = clocksAgree(offsetMs, 0) ? 0 : offsetMs;
    });
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.deps.revoker?.close();
  }

  async run(): Promise<void> {
    const { clock, log } = this.deps;
    const isDue = this.#isDue();
    if (isDue || Math.abs(clock() - this.#listedAtMs) >= LIST_EVERY_MS) {
      this.#listedAtMs = clock();
      this.connections.beginListing(this.#listedAtMs);
      this.#askServers();
    }
    if (!isDue) return;
    // If the database is down, keep the previous list.
    await this.#load().catch((err: unknown) => log.debug({ err }, 'revocations cannot be read'));
    const problem = await this.#publish().catch((error: unknown) => String(error));
    if (problem !== null && problem !== this.#problem)
      log.warn({ reason: problem }, this.plan.failure);
    this.#problem = problem;
  }

  #isDue(): boolean {
    const { keyRings, calm } = this.deps;
    const { at } = this.#loaded;
    return (
      this.#revoked.size > 0 ||
      this.#revocations.isAnyExposed() ||
      // A slot changes hands without a new version of the key ring.
      keyRings.ring.voters().some(isEphemeral) ||
      this.#loaded.version !== keyRings.ring.version ||
      (performance.now() - at > IDLE_EVERY_MS && !calm.hasLastedSince(at, ONLY_SETTINGS))
    );
  }

  async #load(): Promise<void> {
    const { keyRings, database, clock } = this.deps;
    const at = performance.now();
    // Read connections first, so that the key ring includes any of them that has just joined.
    const { agents } = this.connections;
    await keyRings.refresh(database);
    const { version } = keyRings.ring;
    const found = await this.#revocations.revokedAmong(agents);
    const added = found.filter((nkey) => !this.#revoked.has(nkey));
    if (added.length > 0) await upsertRevokedKeys(database, added, clock() + EXPOSED_MS);
    this.#revoked = await selectRevokedKeys(database, clock());
    this.#loaded = { version, at };
  }

  /** Returns the reason for a failure, or null. */
  async #publish(): Promise<string | null> {
    const { revoker } = this.deps;
    if (this.#revoked.size === 0 && !this.#isListAtBroker) return null;
    if (revoker === null) return NO_KEYS;
    await revoker.publish(this.#revoked);
    this.#isListAtBroker = this.#revoked.size > 0;
    return null;
  }
}
