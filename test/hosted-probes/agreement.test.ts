/** The same checks on an agent, a Worker in `workerd`, the Lambda handler and the relay: never the opposite verdict. */
// @module-tag scenario
// @module-tag soak
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { checkDigest, encodeUtf8, jwkOf, signEnvelope, type Signer } from '@trustmonitor/evidence';
import { generateSigner } from '@trustmonitor/evidence/node';
import { createGuard, runCheck } from '@trustmonitor/probes';
import {
  FUNCTION_CALL_TYPE,
  completeMonitorWithSecrets,
  formatTimestamp,
  ownViewOf,
  type Job,
  type OwnView,
  type Result,
} from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { PLATFORMS } from '../../packages/cli/src/commands/agents/function/platforms.ts';
import { Globalping } from '../../packages/coordinator/src/fleet/second-opinions/globalping.ts';
import type { Question } from '../../packages/coordinator/src/fleet/second-opinions/place.ts';
import { newRoundId } from '../../packages/coordinator/src/core/rounds/round-id.ts';
import { GlobalpingServer } from '../../packages/coordinator/test/support/globalping.ts';
import { isLongRun } from '../support/long-run.ts';
import { startCases, type Case } from './support/cases.ts';
import { startLambda, startWorker } from './support/platforms.ts';

const CASES = isLongRun ? 1_000 : 100;
const AT_ONCE = 10;
const ALLOW = ['127.0.0.1'];
const guard = createGuard({ allow: ALLOW });
const jobKey = generateSigner();
const scratch = await mkdtemp(join(tmpdir(), 'tm-functions-'));

async function write(platform: keyof typeof PLATFORMS): Promise<string> {
  const { code, files } = PLATFORMS[platform];
  const voteKey = generateSigner().privateKey.export({ type: 'pkcs8', format: 'pem' });
  const own = {
    network: 'test',
    agent: 'far',
    region: 'far',
    voteKey,
    jobKey: jwkOf(jobKey.publicKey),
    allowTargets: ALLOW,
  };
  const bundle = await readFile(
    join(import.meta.dirname, `../../packages/agent/dist/functions/${platform}.mjs`),
    'utf8',
  );
  const written = {
    ...files('far', undefined),
    [code]: `const TM_FUNCTION = ${JSON.stringify(own)};\n${bundle}`,
  };
  for (const [path, text] of Object.entries(written)) {
    await mkdir(dirname(join(scratch, path)), { recursive: true });
    await writeFile(join(scratch, path), text);
  }
  return scratch;
}

const functions = {
  worker: await startWorker(await write('workers')),
  lambda: await startLambda(await write('lambda')),
};
const targets = await startCases();
const globalping = Object.assign(await GlobalpingServer.start(), { limit: 1_000_000 });
afterAll(async () => {
  await Promise.all([
    functions.worker.close(),
    functions.lambda.close(),
    targets.close(),
    globalping.close(),
  ]);
  await rm(scratch, { recursive: true, force: true });
});

function jobOf(one: Case): Job {
  const { monitor, secrets } = completeMonitorWithSecrets({
    name: 'case',
    timeout: '5s',
    retries: 0,
    ...one,
  });
  const check = { digest: checkDigest(monitor.check), definition: monitor.check };
  const issuedAt = formatTimestamp(Date.now());
  const place = {
    network: 'test',
    region: 'far',
    monitor: 'case',
    shard: 0,
    round: newRoundId(Date.now()),
  };
  return {
    v: 1,
    ...place,
    phase: 'verify',
    issuedAt,
    expiresInMs: 5_000,
    check,
    secrets,
    resultFormat: 2,
  };
}

const FINE: OwnView = { failure: null, status: 200, isStream: false };

function signed(job: Job, own = FINE, signer: Signer = jobKey): string {
  return JSON.stringify(
    signEnvelope(FUNCTION_CALL_TYPE, encodeUtf8(JSON.stringify({ job, own })), signer),
  );
}

async function post(url: string, body: string) {
  const response = await fetch(url, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json' },
  });
  return { status: response.status, text: await response.text() };
}

async function resultFrom(url: string, one: Case, own = FINE): Promise<Result> {
  const { status, text } = await post(url, signed(jobOf(one), own));
  expect(status, text).toBe(200);
  return JSON.parse(text.trim().split('\n').at(-1)!) as Result;
}

async function relayed({ check }: Job, own: OwnView) {
  const settings = {
    globalping: true,
    globalpingUrl: globalping.url,
    globalpingToken: null,
    targets: ALLOW,
  };
  const relay = new Globalping({
    settings,
    clock: Date.now,
    onReached: () => undefined,
    guard: () => Promise.resolve(guard),
  });
  const scheduled = { definition: { check: check.definition } };
  const question = { scheduled, own, isFirstLook: true, signal: new AbortController().signal };
  const answer = await relay.ask(question as Question);
  return {
    outcome: answer.relayed[0]?.vote ?? 'abstain',
    failure: answer.relayed[0]?.detail ?? answer.why,
  };
}

async function verdictsOn(one: Case) {
  const job = jobOf(one);
  const context = {
    deadlineAt: performance.now() + 60_000,
    signal: new AbortController().signal,
    guard,
    secrets: job.secrets,
  };
  const agent = (await runCheck(job.check.definition, context)).at(-1)!;
  const own = ownViewOf(agent);
  const [worker, lambda, relay] = await Promise.all([
    resultFrom(functions.worker.url, one, own),
    resultFrom(functions.lambda.url, one, own),
    relayed(job, own),
  ]);
  return { one, agent, worker, lambda, relay };
}

test('generated checks get the same verdict or an abstention everywhere', async () => {
  const cases = await fc.sample(targets.cases, CASES);
  const all: Awaited<ReturnType<typeof verdictsOn>>[] = [];
  const work = async (): Promise<void> => {
    for (let one = cases.pop(); one !== undefined; one = cases.pop())
      all.push(await verdictsOn(one));
  };
  // The first loads everything, which must not count against a target.
  await verdictsOn(targets.answering('status=200'));
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  // On a busy machine a healthy target may time out, so a timeout that others contradict is checked alone.
  for (const [i, seen] of all.entries()) {
    const places = [seen.agent, seen.worker, seen.lambda];
    const isDoubtful =
      places.some(({ failure }) => failure?.class.endsWith('_timeout')) &&
      [...places, seen.relay].some(({ outcome }) => outcome === 'up');
    if (isDoubtful) all[i] = await verdictsOn(seen.one);
  }
  const decided = all.filter(({ agent }) => agent.outcome !== 'abstain');
  for (const place of ['worker', 'lambda', 'relay'] as const) {
    const voted = decided.filter((seen) => seen[place].outcome !== 'abstain');
    const opposite = voted
      .filter((seen) => seen[place].outcome !== seen.agent.outcome)
      .map((seen) => JSON.stringify([seen.one, seen.agent.failure, seen[place].failure]));
    expect.soft(opposite, place).toEqual([]);
    // Abstaining on everything would pass the above.
    const ups = voted.filter(({ agent }) => agent.outcome === 'up').length;
    process.stdout.write(
      `${place}: ${ups} up and ${voted.length - ups} down of ${decided.length} cases\n`,
    );
    expect.soft(Math.min(ups, voted.length - ups), place).toBeGreaterThan(decided.length / 10);
  }
  expect(
    all
      .filter(({ worker }) => worker.failure?.class === 'internal_error')
      .map(({ worker }) => worker.failure),
  ).toEqual([]);
  expect(JSON.stringify(globalping.measured)).not.toContain('hunter2');
  expect(globalping.violations).toEqual([]);
});

test("a Worker abstains on Cloudflare's own answers and on certificates, where Lambda votes", async () => {
  const gateway = targets.answering('status=522');
  expect((await resultFrom(functions.worker.url, gateway)).failure?.detail).toContain(
    "Cloudflare's answer",
  );
  expect((await resultFrom(functions.lambda.url, gateway)).outcome).toBe('down');
  const afterTls = { ...FINE, failure: 'tls_missing_intermediate' };
  expect(
    (await resultFrom(functions.worker.url, targets.answering('status=200'), afterTls)).outcome,
  ).toBe('abstain');
});

const BAD_GATEWAY: OwnView = { ...FINE, failure: 'server_error', status: 502 };

test.each([
  ['age', '120', BAD_GATEWAY, 'abstain'],
  ['x-cache', 'Hit from cloudfront', BAD_GATEWAY, 'abstain'],
  ['x-cache-status', 'STALE', BAD_GATEWAY, 'abstain'],
  ['cf-cache-status', 'HIT', { ...FINE, failure: 'read_timeout', status: null }, 'abstain'],
  ['cache-status', 'Edge; hit', { ...FINE, failure: 'assertion_failed' }, 'abstain'],
  ['x-cache', 'RefreshHit from cloudfront', BAD_GATEWAY, 'up'],
  ['cache-status', 'Edge; fwd=stale; fwd-status=304', BAD_GATEWAY, 'up'],
  ['x-cache', 'MISS', BAD_GATEWAY, 'up'],
  ['age', '0', BAD_GATEWAY, 'up'],
  ['age', '120', FINE, 'up'],
  ['age', '120', { ...FINE, failure: 'connect_timeout', status: null }, 'up'],
  ['age', '120', { ...FINE, failure: 'client_error', status: 403 }, 'up'],
])(
  'an answer with %s: %s, when the own agent saw %o, is a vote of %s',
  async (header, value, own, vote) => {
    const one = {
      ...targets.answering(`status=200&header=${header}&value=${encodeURIComponent(value)}`),
      timeout: '20s',
    };
    const places = await Promise.all([
      resultFrom(functions.worker.url, one, own),
      resultFrom(functions.lambda.url, one, own),
      relayed(jobOf(one), own),
    ]);
    expect(places.map(({ outcome }) => outcome)).toEqual([vote, vote, vote]);
  },
);

test('a Lambda whose table fails still votes', async () => {
  functions.lambda.table.isFailing = true;
  const result = await resultFrom(functions.lambda.url, targets.answering('status=200')).finally(
    () => (functions.lambda.table.isFailing = false),
  );
  expect(result.outcome).toBe('up');
});

describe.each(['worker', 'lambda'] as const)('the %s', (name) => {
  const { url, secondUrl } = functions[name];
  const job = (): Job => jobOf(targets.answering('status=200'));

  test('runs a job once', async () => {
    const call = signed(job());
    expect((await post(url, call)).status).toBe(200);
    expect(await post(url, call)).toMatchObject({
      status: 409,
      text: expect.stringContaining('run already') as string,
    });
  });

  test('refuses a job that another instance has run', async () => {
    const call = signed(job());
    expect((await post(url, call)).status).toBe(200);
    expect((await post(secondUrl, call)).status).toBe(409);
    expect((await post(secondUrl, signed(job()))).status).toBe(200);
  });

  test('refuses what its coordinator did not sign for it just now', async () => {
    const edited = {
      ...(JSON.parse(signed(job())) as object),
      payload: btoa(JSON.stringify({ job: job(), own: FINE })),
    };
    const calls = [
      signed(job(), FINE, generateSigner()),
      JSON.stringify(edited),
      signed({ ...job(), region: 'other' }),
      signed({ ...job(), issuedAt: formatTimestamp(Date.now() - 60_000) }),
      JSON.stringify({ job: job() }),
      'not JSON',
    ];
    const answers = await Promise.all(calls.map((call) => post(url, call)));
    expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 409, 400, 400]);
  });

  test('abstains on an address that it may not check', async () => {
    const { port } = new URL(targets.answering('').url!);
    expect(await resultFrom(url, { url: `http://127.0.0.2:${port}/` })).toMatchObject({
      outcome: 'abstain',
      failure: { class: 'blocked_target' },
    });
  });
});
