/**
 * Sends the account's revocation list to all servers, through the system account. With `resolver: MEMORY` a
 * server forgets it when it restarts or reloads, so the caller repeats it.
 */
import { TrustMonitorError, inboxOf, type Permissions } from '@trustmonitor/protocol';
import { connectBus, type Bus } from './reconnecting-connection.ts';
import { createNkeySeed, publicNkey } from './nkeys.ts';
import { accountOf, accountRevoking, issueCredential, type BrokerSeeds } from './operator.ts';

const CLIENT = 'revoker';
const TIMEOUT_MS = 2_000;

const updateSubject = (account: string): string => `$SYS.REQ.ACCOUNT.${account}.CLAIMS.UPDATE`;

/** For a leaf server's link to the system account: it receives revocations, and nothing else. */
export const LEAF_REVOCATIONS: Permissions = { publish: [], subscribe: [updateSubject('*')] };

export class Revoker {
  readonly #url: string;
  readonly #seeds: BrokerSeeds;
  readonly #network: string;
  readonly #subject: string;
  #bus: Bus | null = null;
  /** Cached, because a server skips an update that is byte-identical. */
  #signed = { list: '', jwt: '' };

  constructor(url: string, seeds: BrokerSeeds, network: string) {
    this.#url = url;
    this.#seeds = seeds;
    this.#network = network;
    this.#subject = updateSubject(accountOf(seeds.account));
  }

  /** Replaces the list. Connects at the first call. Throws `nats.unavailable` or `key.invalid`. */
  async publish(revokedUntilMs: ReadonlyMap<string, number>): Promise<void> {
    const list = JSON.stringify([...revokedUntilMs]);
    if (list !== this.#signed.list) {
      const jwt = await accountRevoking(this.#seeds, this.#network, revokedUntilMs);
      this.#signed = { list, jwt };
    }
    this.#bus ??= await this.#connect();
    const answer = await this.#bus.request(
      this.#subject,
      Buffer.from(this.#signed.jwt),
      TIMEOUT_MS,
    );
    const { error } = JSON.parse(Buffer.from(answer).toString()) as {
      error?: { description: string };
    };
    if (error === undefined) return;
    throw new TrustMonitorError(
      'key.invalid',
      `the broker refuses revocations: ${error.description}`,
      {
        where: 'nats-operator.nk',
        hint: 'Use the file from the key ceremony that made the broker’s nats-trust.conf.',
      },
    );
  }

  async close(): Promise<void> {
    await this.#bus?.close();
  }

  async #connect(): Promise<Bus> {
    const seed = createNkeySeed();
    const credential = await issueCredential(this.#seeds.system, {
      nkey: publicNkey(seed),
      name: CLIENT,
      publish: [updateSubject('*')],
      subscribe: [inboxOf(CLIENT)],
      expiresAtMs: null,
    });
    return connectBus({ url: this.#url, client: CLIENT, seed, credential: () => credential }, 0);
  }
}
