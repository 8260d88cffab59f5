/** Globalping's API as a borrowed place. What is sent, and what the answers mean, is up to `askGlobalping`. */
import { setTimeout as pause } from 'node:timers/promises';
import type {
  Guard,
  Measurement,
  MeasurementRequest,
  RelayedAttempt,
} from '@trustmonitor/probes/borrowed';
import { GLOBALPING, RelayedVote, cleanText } from '@trustmonitor/protocol';
import { withTimeLimit } from '@trustmonitor/timeouts';
import Type from 'typebox';
import { Value } from 'typebox/value';
import { COORDINATOR_VERSION } from '../../platform/runtime/version.ts';
import {
  OVER_BUDGET,
  BorrowedPlace,
  jsonOf,
  type Answer,
  type Answered,
  type PlaceDeps,
  type Question,
} from './place.ts';
import type { BorrowedSettings } from './settings.ts';

/** Without a token. The answers tell the actual limit. */
const TESTS_PER_HOUR = 250;
/** The service asks for this pause after each answer. */
const POLL_MS = 500;
const CREATE_MS = 5_000;
const LIMITED_MS = 60_000;

const Created = Type.Object({ id: RelayedVote.properties.measurement });
const Progress = Type.Object({ status: Type.String(), results: Type.Array(Type.Unknown()) });
const Refused = Type.Object({ error: Type.Object({ message: Type.String() }) });

interface GlobalpingDeps extends PlaceDeps {
  readonly settings: BorrowedSettings;
  readonly guard: () => Promise<Guard>;
}

export class Globalping extends BorrowedPlace<GlobalpingDeps> {
  constructor(deps: GlobalpingDeps) {
    super({ kind: 'relay', name: GLOBALPING }, TESTS_PER_HOUR, deps);
  }

  async ask({ scheduled, own, isFirstLook, signal }: Question): Promise<Answer> {
    const { RELAYED_PROBES, askGlobalping } = await import('@trustmonitor/probes/borrowed');
    const attempts = await askGlobalping(scheduled.definition.check, own, {
      guard: await this.deps.guard(),
      lenient: scheduled.definition.lenient,
      measure: async (request) => {
        // A redirect that is not followed wastes the tests before it.
        const isUrgent = isFirstLook || typeof request.locations === 'string';
        if (!this.budget.take(RELAYED_PROBES, isUrgent)) throw new Error(OVER_BUDGET);
        const id = await this.#create(request, signal).catch((error: unknown) => {
          this.budget.giveBack(RELAYED_PROBES);
          throw error;
        });
        return this.#await(id, signal);
      },
    });
    const hasVoted = attempts.some(({ attempt }) => attempt.outcome !== 'abstain');
    const why = hasVoted ? null : (attempts[0]?.attempt.failure?.detail ?? 'it has no probe');
    return { relayed: attempts.flatMap(relayedVote), why };
  }

  async greet(signal: AbortSignal): Promise<void> {
    const answered = await this.#call('/v1/limits', { signal });
    if (answered.status !== 200) throw this.#refusal(answered);
  }

  async #create(request: MeasurementRequest, stopping: AbortSignal): Promise<string> {
    const body = JSON.stringify(request);
    const answered = await withTimeLimit(CREATE_MS, stopping, (signal) =>
      this.#call('/v1/measurements', { method: 'POST', body, signal }),
    );
    const [limit = NaN, remaining = NaN, resetS = NaN] = ['limit', 'remaining', 'reset'].map(
      (name) => Number(answered.header(`x-ratelimit-${name}`) ?? NaN),
    );
    const resetMs = resetS > 0 ? resetS * 1_000 : LIMITED_MS;
    if (limit >= 0 && remaining >= 0) this.budget.follow({ limit, remaining, resetMs });
    if (answered.status === 429) this.budget.pause(resetMs);
    const created = jsonOf(answered);
    if (answered.status !== 202 || !Value.Check(Created, created)) throw this.#refusal(answered);
    return created.id;
  }

  async #await(id: string, signal: AbortSignal): Promise<Measurement> {
    for (let waitMs = POLL_MS; ;) {
      await pause(waitMs, null, { signal }).catch(() => {
        throw this.problem(`measurement ${id} did not finish in time`);
      });
      const answered = await this.#call(`/v1/measurements/${id}`, { signal });
      waitMs = Math.max(
        POLL_MS,
        Math.min(Number(answered.header('retry-after')) * 1_000 || 0, LIMITED_MS),
      );
      if (answered.status === 429) continue;
      const progress = jsonOf(answered);
      if (answered.status !== 200 || !Value.Check(Progress, progress))
        throw this.#refusal(answered);
      if (progress.status !== 'in-progress') return { id, results: progress.results };
    }
  }

  #call(path: string, request: { method?: string; body?: string; signal: AbortSignal }) {
    const { globalpingUrl: url, globalpingToken: token } = this.deps.settings;
    const headers = {
      'user-agent': `TrustMonitor/${COORDINATOR_VERSION}`,
      ...(request.body !== undefined && { 'content-type': 'application/json' }),
      ...(token !== null && { authorization: `Bearer ${token}` }),
    };
    return this.send(url + path, { ...request, headers });
  }

  #refusal(answered: Answered): Error {
    const refused = jsonOf(answered);
    const what = Value.Check(Refused, refused) ? refused.error.message : 'an unexpected answer';
    return this.problem(`HTTP ${answered.status}: ${what}`);
  }
}

/** Each autonomous system is a voting group. */
function relayedVote({ attempt, from }: RelayedAttempt, index: number): Answer['relayed'] {
  if (from === null) return [];
  const { asn, city, network, measurement } = from;
  const saw = attempt.failure?.detail ?? 'it is up';
  const detail = cleanText(`${city}, ${network}: ${saw}`.slice(0, 300));
  const place = { region: `${GLOBALPING}-${index + 1}`, group: `as${asn}` };
  return [{ ...place, vote: attempt.outcome, relay: GLOBALPING, measurement, detail }];
}
