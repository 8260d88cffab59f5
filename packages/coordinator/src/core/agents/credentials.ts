/**
 * Issues short-lived broker credentials. They are sent in keepalive replies, which only that agent
 * can receive.
 */
import { accountOf, holderOf, issueCredential, type BrokerUser } from '@trustmonitor/bus';
import {
  agentPermissions,
  formatTimestamp,
  parseTimestamp,
  type Keepalive,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { KeyRings } from '../keys/keyrings.ts';

/** Also bounds how long a revoked agent can stay on a broker that does not support revocation. */
export const CREDENTIAL_MS = 3_600_000;
/** Gives an agent half an hour to receive the renewal. */
const RENEW_BEFORE_MS = CREDENTIAL_MS / 2;

export interface CredentialDeps {
  /** Seed of the network's account at the broker. */
  readonly accountSeed: string;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly clock: Clock;
  /** Credentials expire by the broker's clock, which is this far ahead. */
  readonly broker: { readonly offsetMs: number };
  readonly log: Logger;
}

export class Credentials {
  readonly #deps: CredentialDeps;
  #account: string | undefined;
  /** Issued for the agent's next keepalive, by agent. */
  readonly #ready = new Map<string, { nkey: string; text: string; expiresAtMs: number }>();

  constructor(deps: CredentialDeps) {
    this.#deps = deps;
  }

  get brokerOffsetMs(): number {
    return this.#deps.broker.offsetMs;
  }

  issue(agent: string, region: string, nkey: string): Promise<string> {
    const { accountSeed } = this.#deps;
    const user: BrokerUser = {
      nkey,
      name: agent,
      ...agentPermissions(agent, region),
      expiresAtMs: this.#brokerNowMs() + CREDENTIAL_MS,
    };
    return issueCredential(accountSeed, user);
  }

  /** The name in a credential that this network issued and that has not expired. */
  findHolder(credential: string): string | null {
    this.#account ??= accountOf(this.#deps.accountSeed);
    return holderOf(credential, this.#account, this.#brokerNowMs());
  }

  /** A renewed credential, if one is due. It is issued in the background, for the next keepalive. */
  forKeepalive({ agent, region, credential }: Keepalive): string | undefined {
    const { keyRings } = this.#deps;
    if (credential === undefined || !keyRings.ring.hasAgent(agent)) return undefined;
    if (!this.#isDue(parseTimestamp(credential.expiresAt))) {
      this.#ready.delete(agent);
      return undefined;
    }
    const ready = this.#ready.get(agent);
    if (ready?.nkey === credential.nkey && !this.#isDue(ready.expiresAtMs)) return ready.text;
    void this.#prepare(agent, region, credential.nkey);
    return undefined;
  }

  #brokerNowMs(): number {
    return this.#deps.clock() + this.brokerOffsetMs;
  }

  /** One that lasts too long was issued while a clock was ahead. */
  #isDue(expiresAtMs: number): boolean {
    const leftMs = expiresAtMs - this.#brokerNowMs();
    return leftMs < RENEW_BEFORE_MS || leftMs > 3 * CREDENTIAL_MS;
  }

  async #prepare(agent: string, region: string, nkey: string): Promise<void> {
    const { log } = this.#deps;
    const expiresAtMs = this.#brokerNowMs() + CREDENTIAL_MS;
    try {
      this.#ready.set(agent, { nkey, expiresAtMs, text: await this.issue(agent, region, nkey) });
      log.info({ agent, expiresAt: formatTimestamp(expiresAtMs) }, 'credential renewed');
    } catch (error) {
      log.error({ err: error, agent }, 'cannot issue a credential');
    }
  }
}
