/**
 * The guard of an agent's probes. In a private region it also allows the agent's own network, unless
 * `TM_ALLOW_TARGETS` says what is allowed. A coordinator's word is not enough for that, or an intruder on the server
 * could open the network of every agent: the root that the agent joined with must have signed it.
 */
import { verifyKeyRings } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { createGuard, type Guard } from '@trustmonitor/probes';
import { Envelope, OWN_TARGETS, parserOf } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import Type from 'typebox';
import type { AgentConfig } from '../config.ts';
import { readJoinedRoot } from '../joined.ts';
import { getLarge, urlAt } from './api.ts';
import { readAuthorities } from './authority.ts';

const RETRY_MS = 10_000;
const ringsParser = parserOf(Type.Array(Envelope), 'keyring.invalid');

type Config = Pick<AgentConfig, 'allowTargets' | 'apiUrl' | 'dataDirectory' | 'region'>;

export class ProbeGuard implements Guard {
  readonly #config: Config;
  readonly #log: Logger;
  readonly #configured: Guard;
  #ownNetwork: Guard | null = null;
  #askAt = 0;
  #hasWarned = false;

  constructor(config: Config, log: Logger) {
    this.#config = config;
    this.#log = log;
    this.#configured = createGuard({ allow: config.allowTargets });
  }

  refusal(address: string, host: string): string | null {
    return (this.#ownNetwork ?? this.#configured).refusal(address, host);
  }

  /** Takes what a coordinator says of the region. Never rejects. */
  async follow(isPrivate: boolean): Promise<void> {
    if (!isPrivate) this.#ownNetwork = null;
    const isSettled = this.#ownNetwork !== null || this.#config.allowTargets.length > 0;
    if (!isPrivate || isSettled || performance.now() < this.#askAt) return;
    this.#askAt = Infinity;
    try {
      await requirePrivate(this.#config);
      this.#ownNetwork = createGuard({ allow: OWN_TARGETS.split(',') });
      this.#askAt = 0;
      this.#log.info(
        { allow: OWN_TARGETS },
        'the region is private, so this agent may check its own network',
      );
    } catch (error) {
      this.#askAt = performance.now() + RETRY_MS;
      this.#log[this.#hasWarned ? 'debug' : 'warn'](
        { err: error },
        'cannot confirm that the region is private; until then, private targets need TM_ALLOW_TARGETS',
      );
      this.#hasWarned = true;
    }
  }
}

async function requirePrivate({ apiUrl, dataDirectory, region }: Config): Promise<void> {
  const root = await readJoinedRoot(dataDirectory);
  if (root === null || apiUrl === null) throw new Error('this agent has no root key from a join');
  const url = urlAt(apiUrl, '/.well-known/trustmonitor/keyring.json');
  const envelopes = await getLarge(url, ringsParser, await readAuthorities(dataDirectory));
  if (!verifyKeyRings(envelopes, root, nodeVerifier).isPrivate(region))
    throw new Error(`the key ring does not mark ${region} as private`);
}
