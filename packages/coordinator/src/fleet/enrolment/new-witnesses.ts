/**
 * An agent becomes a witness with its first keepalive, not when it joins: one that never connects
 * would raise the majority and never help to reach it. This only ever adds a witness. Verifiers
 * still derive the policy from the key ring, so a coordinator cannot drop one this way.
 */
import { mayWitness, type TrustedKeyRing } from '@trustmonitor/evidence';
import type { Keepalive } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { AgentRoster } from '../../core/agents/roster.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Enrolment } from './enrolment.ts';

const RETRY_MS = 30_000;
/** How long after the start a silent witness may hold up a new one. */
const PATIENCE_MS = 120_000;
const MAX_STRANGERS = 1_000;

interface Deps {
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly enrolment: Pick<Enrolment, 'addWitness'>;
  readonly roster: Pick<AgentRoster, 'isCurrent' | 'isOutdated'>;
  /** Takes back the key rings that the agent has beyond ours. False if it does not answer. */
  readonly recoverRings: (agent: string) => Promise<boolean>;
  readonly log: Logger;
}

export class NewWitnesses {
  readonly #deps: Deps;
  #ring: TrustedKeyRing | null = null;
  /** Agents of that key ring without a witness key, each with the time of its next attempt. */
  #waiting = new Map<string, number>();
  readonly #ringAtStart: TrustedKeyRing;
  readonly #startedAt = performance.now();
  /** Strangers that were asked for key rings, each with the time of its next attempt. */
  readonly #strangers = new Map<string, number>();

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#ringAtStart = deps.keyRings.ring;
  }

  /** It may have joined after a restored backup, and be the only one that knows. */
  noteStranger({ agent }: Keepalive): void {
    if (performance.now() < (this.#strangers.get(agent) ?? 0)) return;
    if (this.#strangers.size >= MAX_STRANGERS) this.#strangers.clear();
    this.#strangers.set(agent, performance.now() + RETRY_MS);
    this.#deps.recoverRings(agent).catch((error: unknown) => {
      this.#deps.log.warn({ err: error, agent }, 'an unknown agent’s key rings cannot be read');
    });
  }

  noteConnected(agent: string): void {
    const { keyRings, log } = this.#deps;
    if (this.#ring !== keyRings.ring) {
      this.#ring = keyRings.ring;
      const candidates = this.#ring.voters().filter((voter) => mayWitness(keyRings.ring, voter));
      this.#waiting = new Map(candidates.map((voter) => [voter.agent, 0]));
      for (const key of this.#ring.trustedKeysOf('agent-witness'))
        this.#waiting.delete(key.agent ?? '');
    }
    const waiting = this.#waiting;
    if (performance.now() < (waiting.get(agent) ?? Infinity)) return;
    waiting.delete(agent);
    this.#add(agent).then(
      (isAdded) => isAdded || waiting.set(agent, 0),
      (error: unknown) => {
        waiting.set(agent, performance.now() + RETRY_MS);
        log.warn({ err: error, agent }, 'an agent cannot be made a witness yet');
      },
    );
  }

  /** False if it must wait. */
  async #add(agent: string): Promise<boolean> {
    // After a restored backup it may have become a witness, or been revoked: a version of our own would fork the key ring.
    if (this.#ringAtStart.hasAgent(agent) && !(await this.#recoverFromAll(agent))) {
      if (performance.now() - this.#startedAt < PATIENCE_MS) return false;
      this.#deps.log.warn({ agent }, 'adding a witness although not all witnesses have answered');
    }
    await this.#deps.enrolment.addWitness(agent);
    return true;
  }

  /** Whether the agent and all witnesses have given back what they keep. */
  async #recoverFromAll(agent: string): Promise<boolean> {
    const { roster, recoverRings } = this.#deps;
    const witnesses = this.#ringAtStart
      .trustedKeysOf('agent-witness')
      .flatMap((key) => key.agent ?? []);
    const answers = await Promise.all(
      [agent, ...witnesses].map(async (one) =>
        roster.isCurrent(one) ? await recoverRings(one) : roster.isOutdated(one),
      ),
    );
    return answers.every(Boolean);
  }
}
