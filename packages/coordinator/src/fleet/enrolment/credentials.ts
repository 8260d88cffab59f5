/**
 * Issues short-lived broker credentials. They are sent in keepalive replies, which only that agent
 * can receive.
 */
import { issueCredential, type BrokerUser } from '@trustmonitor/bus';
import {
  agentPermissions,
  formatTimestamp,
  parseTimestamp,
  type Beat,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clock } from '../../runtime/clock.ts';
import type { KeyRings } from '../keyrings.ts';

/** Also bounds how long a revoked agent can stay on a broker that does not support revocation. */
export const CREDENTIAL_MS = 3_600_000;
/** Gives an agent half an hour to receive the renewal. */
const RENEW_BEFORE_MS = CREDENTIAL_MS / 2;

export interface CredentialParts {
  /** Seed of the network's account at the broker. */
  readonly accountSeed: string;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly clock: Clock;
  readonly log: Logger;
}

export class Credentials {
  readonly #parts: CredentialParts;
  /** Issued for the agent's next keepalive, by agent. */
  readonly #ready = new Map<string, { readonly nkey: string; readonly text: string }>();

  constructor(parts: CredentialParts) {
    this.#parts = parts;
  }

  issue(agent: string, region: string, nkey: string): Promise<string> {
    const { accountSeed, clock } = this.#parts;
    const user: BrokerUser = {
      nkey,
      name: agent,
      ...agentPermissions(agent, region),
      expiresAtMs: clock() + CREDENTIAL_MS,
    };
    return issueCredential(accountSeed, user);
  }

  /** A renewed credential, if one is due. It is issued in the background, for the next keepalive. */
  forBeat({ agent, region, credential }: Beat): string | undefined {
    const { keyRings, clock } = this.#parts;
    if (credential === undefined || !keyRings.ring.hasAgent(agent)) return undefined;
    const leftMs = parseTimestamp(credential.expiresAt) - clock();
    if (!(leftMs < RENEW_BEFORE_MS)) {
      this.#ready.delete(agent);
      return undefined;
    }
    const ready = this.#ready.get(agent);
    if (ready?.nkey === credential.nkey) return ready.text;
    void this.#prepare(agent, region, credential.nkey);
    return undefined;
  }

  async #prepare(agent: string, region: string, nkey: string): Promise<void> {
    const { log, clock } = this.#parts;
    try {
      this.#ready.set(agent, { nkey, text: await this.issue(agent, region, nkey) });
      log.info(
        { agent, expiresAt: formatTimestamp(clock() + CREDENTIAL_MS) },
        'credential renewed',
      );
    } catch (error) {
      log.error({ err: error, agent }, 'cannot issue a credential');
    }
  }
}
