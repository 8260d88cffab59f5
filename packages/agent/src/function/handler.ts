/**
 * A function agent: it takes one signed job over HTTPS, probes, and answers with a signed batch. It keeps no state:
 * the platform remembers which jobs were taken, for as long as they are fresh.
 *
 *     GET    who it is
 *     POST   a DSSE envelope of `{job, own}` -> the batch, or 400, 403 or 409 with the reason
 */
import { createPrivateKey, createPublicKey, hash, sign, verify } from 'node:crypto';
import {
  checkDigest,
  decodeBase64Url,
  decodeUtf8,
  keyIdOf,
  sealBatch,
  verifySoleSignature,
  type SignatureVerifier,
  type Signer,
} from '@trustmonitor/evidence';
import { createGuard } from '@trustmonitor/probes/borrowed';
import type { Attempt, ProbeContext } from '@trustmonitor/probes';
import {
  Envelope,
  FUNCTION_CALL_TYPE,
  OwnView,
  formatTimestamp,
  isTrustMonitorError,
  jobParser,
  parseTimestamp,
  parserOf,
  type CheckDefinition,
  type FunctionSettings,
  type Job,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { resultsOf } from '../run/results.ts';

/** A job is taken for this long around its time, which allows for a cold start and for clocks that differ. */
const FRESH_MS = 30_000;
/** The target gets its whole timeout, whatever else takes time. */
const OVERTIME_MS = 1_000;
const CLAIM_MS = 2_000;
export const MAX_CALL_BYTES = 1_048_576;

export type Prober = (
  check: CheckDefinition,
  context: ProbeContext,
  own: OwnView,
) => Promise<Attempt[]>;

/** Notes a round where all instances see it, at least until `untilMs`. False if it was noted before. */
export type Claim = (round: string, untilMs: number, signal: AbortSignal) => Promise<boolean>;

export interface Answer {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

const envelopes = parserOf(Envelope);
const calls = parserOf(Type.Object({ job: Type.Unknown(), own: OwnView }));

class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function createHandler(settings: FunctionSettings, probe: Prober) {
  const { network, agent, region, jobKey } = settings;
  const signer = signerOf(settings.voteKey);
  const verifier = verifierOf(jobKey);
  const key = { publicKey: decodeBase64Url(jobKey.x) };
  const guard = createGuard({ allow: settings.allowTargets });
  /** Rounds that this instance has taken, with the time when their jobs stop being fresh. */
  const taken = new Map<string, number>();

  function open(body: string): { job: Job; own: OwnView } {
    if (body.length > MAX_CALL_BYTES) throw new Refusal(413, 'the job is larger than 1 MiB');
    const find = (kid: string) => (kid === jobKey.kid ? key : undefined);
    const envelope = envelopes.parseJson(body, 'the call');
    const { payload } = verifySoleSignature(envelope, FUNCTION_CALL_TYPE, find, verifier);
    const call = calls.parseJson(decodeUtf8(payload), 'the call');
    return { job: jobParser.parse(call.job, 'the job'), own: call.own };
  }

  async function admit(job: Job, claim: Claim): Promise<void> {
    if (job.network !== network || job.region !== region) {
      throw new Refusal(403, `the job is for ${job.region} of ${job.network}`);
    }
    if (checkDigest(job.check.definition) !== job.check.digest) {
      throw new Refusal(400, 'the digest is not that of the check');
    }
    const [nowMs, issuedMs] = [Date.now(), parseTimestamp(job.issuedAt)];
    if (!(Math.abs(nowMs - issuedMs) <= FRESH_MS)) {
      throw new Refusal(
        409,
        `the job of ${job.issuedAt} is not fresh at ${formatTimestamp(nowMs)}`,
      );
    }
    for (const [round, untilMs] of taken) if (untilMs < nowMs) taken.delete(round);
    const isNewHere = !taken.has(job.round);
    taken.set(job.round, issuedMs + FRESH_MS);
    if (!isNewHere || !(await isFirst(job.round, issuedMs + 2 * FRESH_MS, claim))) {
      throw new Refusal(409, 'the job was run already');
    }
  }

  async function run(job: Job, own: OwnView): Promise<string> {
    const { definition } = job.check;
    const deadlineAt = performance.now() + definition.timeoutMs + OVERTIME_MS;
    const userAgent = `TrustMonitor (region ${region})`;
    const { signal } = new AbortController();
    const { secrets, lenient } = job;
    const context = { deadlineAt, signal, guard, userAgent, secrets, lenient };
    const attempts = await probe(definition, context, own);
    const fitness = { unfit: null, selfCheck: { canaries: null, loopDelayUs: 0, queued: 0 } };
    const results = resultsOf({ ...job, deadlineAt }, attempts, fitness, {
      network,
      agent,
      region,
    });
    // Without a memory there is no chain. The time keeps the numbers rising.
    const nowMs = Date.now();
    const header = { network, agent, seq: nowMs, prev: null, seen: null };
    const sealed = sealBatch({ ...header, sealedAt: formatTimestamp(nowMs) }, results, signer);
    return decodeUtf8(sealed.message);
  }

  return async (method: string, body: string, claim: Claim): Promise<Answer> => {
    if (method === 'GET') return json(200, { agent, kid: signer.kid, jobKid: jobKey.kid });
    try {
      if (method !== 'POST') throw new Refusal(405, 'send GET or POST');
      const { job, own } = open(body);
      await admit(job, claim);
      return { status: 200, type: 'application/x-ndjson', body: await run(job, own) };
    } catch (error) {
      return refusalFor(error);
    }
  };
}

/** Throws an error that is not the caller's fault. */
function refusalFor(error: unknown): Answer {
  if (error instanceof Refusal) return json(error.status, { error: error.message });
  if (!isTrustMonitorError(error)) throw error;
  const isForeign = error.code === 'key.unknown' || error.code === 'signature.invalid';
  return isForeign
    ? json(403, { error: 'the job is not signed by the coordinator of this function' })
    : json(400, { error: error.message });
}

/** Without the shared memory the job still runs: a missing vote could page falsely, and a second run is never counted. */
function isFirst(round: string, untilMs: number, claim: Claim): Promise<boolean> {
  return claim(round, untilMs, AbortSignal.timeout(CLAIM_MS)).catch((error: unknown) => {
    // oxlint-disable-next-line no-console -- The platform's log is the only one.
    console.error(`Only this instance refuses a replay of ${round}: ${String(error)}`);
    return true;
  });
}

const json = (status: number, value: object): Answer => ({
  status,
  type: 'application/json',
  body: JSON.stringify(value),
});

/** Native on both platforms: a free Worker has 10 ms of CPU, and curves in JavaScript take more. */
function signerOf(pem: string): Signer {
  const privateKey = createPrivateKey(pem);
  const publicKey = decodeBase64Url(privateKey.export({ format: 'jwk' }).x ?? '');
  const signBytes = (message: Uint8Array) => new Uint8Array(sign(null, message, privateKey));
  return { kid: keyIdOf(publicKey), publicKey, sign: signBytes };
}

function verifierOf({ kty, crv, x }: FunctionSettings['jobKey']): SignatureVerifier {
  const key = createPublicKey({ key: { kty, crv, x }, format: 'jwk' });
  return {
    sha256: (data) => new Uint8Array(hash('sha256', data, 'buffer')),
    verify: (_publicKey, message, signature) =>
      signature.length === 64 && verify(null, message, key, signature),
  };
}
