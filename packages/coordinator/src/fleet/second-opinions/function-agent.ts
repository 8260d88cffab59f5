/** A function agent as a borrowed place. Its batch takes the way of any agent's: verified, stored, logged, counted. */
import { encodeUtf8, signEnvelope, type Signer } from '@trustmonitor/evidence';
import { FUNCTION_CALL_TYPE, type Member } from '@trustmonitor/protocol';
import Type from 'typebox';
import { Value } from 'typebox/value';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import { buildJobs, type Sender } from '../../core/jobs/dispatch.ts';
import { verifyBatch, type ReceivedBatch } from '../../core/votes/verify-batch.ts';
import {
  OVER_BUDGET,
  BorrowedPlace,
  Unreachable,
  jsonOf,
  type Answer,
  type Answered,
  type PlaceDeps,
  type Question,
} from './place.ts';

/** Within Lambda's million calls a month, and far within a Worker's 100,000 a day. */
const CALLS_PER_HOUR = 1_200;

const Identity = Type.Object({ kid: Type.String(), jobKid: Type.String() });
const Refused = Type.Object({ error: Type.String() });

export interface FunctionDeps extends PlaceDeps {
  readonly sender: Sender;
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly jobKey: () => Signer;
  /** Hands a batch to the decision loop. */
  readonly offer: (batch: ReceivedBatch) => boolean;
}

export interface FunctionKey extends Member {
  readonly agent: string;
  readonly kid: string;
}

export class FunctionAgent extends BorrowedPlace<FunctionDeps> {
  readonly key: FunctionKey;
  readonly url: string;

  constructor(key: FunctionKey, url: string, deps: FunctionDeps) {
    super({ kind: 'function', name: key.agent }, CALLS_PER_HOUR, deps);
    this.key = key;
    this.url = url;
  }

  async ask(question: Question): Promise<Answer> {
    const { scheduled, round, isFirstLook } = question;
    const { clock, keyRings, offer } = this.deps;
    if (!this.budget.take(1, isFirstLook)) throw new Error(OVER_BUDGET);
    const answered = await this.#call(question).catch((error: unknown) => {
      if (error instanceof Unreachable) this.budget.giveBack(1);
      throw error;
    });
    if (answered.status !== 200) throw this.#refusal(answered);
    const { agent } = this.key;
    const received = {
      agent,
      shard: scheduled.shard,
      message: answered.body,
      arrivedAtMs: clock(),
    };
    const intake = verifyBatch(received, keyRings.ring);
    if (!intake.accepted) throw this.problem(`its answer is refused: ${intake.error.message}`);
    const results = intake.opened.leaves.map(({ result }) => result);
    const vote = results.find(({ final }) => final);
    if (vote === undefined || results.some((result) => result.round !== round)) {
      throw this.problem('its answer is not for this check');
    }
    if (!offer(received)) throw new Error('the coordinator was too busy to count its vote');
    const why = vote.outcome === 'abstain' ? (vote.failure?.detail ?? 'it abstains') : null;
    return { relayed: [], why };
  }

  async greet(signal: AbortSignal): Promise<void> {
    const answered = await this.send(this.url, { signal });
    const identity = jsonOf(answered);
    if (answered.status !== 200 || !Value.Check(Identity, identity)) throw this.#refusal(answered);
    if (identity.kid !== this.key.kid) throw this.problem('another function answers there');
    if (identity.jobKid !== this.deps.jobKey().kid) {
      throw this.problem('it takes the jobs of another coordinator');
    }
  }

  #call({ scheduled, round, own, signal }: Question): Promise<Answered> {
    const { clock, sender, jobKey } = this.deps;
    const expiresInMs = scheduled.definition.check.timeoutMs;
    const regions = [this.key.region];
    const effect = {
      type: 'ask',
      round,
      phase: 'verify',
      regions,
      at: clock(),
      expiresInMs,
    } as const;
    const [job] = buildJobs({ scheduled, effect }, sender);
    const call = encodeUtf8(JSON.stringify({ job, own }));
    const body = JSON.stringify(signEnvelope(FUNCTION_CALL_TYPE, call, jobKey()));
    const headers = { 'content-type': 'application/json' };
    return this.send(this.url, { method: 'POST', headers, body, signal });
  }

  #refusal(answered: Answered): Error {
    const refused = jsonOf(answered);
    const what = Value.Check(Refused, refused) ? refused.error : 'no function agent answers there';
    return this.problem(`HTTP ${answered.status}: ${what}`);
  }
}
