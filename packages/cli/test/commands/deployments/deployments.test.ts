/** Deployments and their metrics from the command line. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import {
  fakeApi,
  monitor,
  page,
  problem,
  tmWith,
  type FakeResponse,
} from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const ID = '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d17';
const DEPLOYMENT = {
  id: ID,
  service: 'checkout',
  version: 'v2',
  outcome: 'rolled_back',
  createdBy: 'ci',
  committedAt: '2026-01-31T09:00:00.000Z',
  deployedAt: '2026-01-31T12:00:00.000Z',
  createdAt: '2026-01-31T12:00:01.000Z',
};
const measure = (unit: string, value: number | null, n: number) => ({
  value,
  unit,
  n,
  definition: `what ${unit} is`,
  reason: value === null ? 'nothing is known' : null,
});
const DORA = {
  service: 'checkout',
  from: '2026-01-01T00:00:00.000Z',
  to: '2026-01-31T00:00:00.000Z',
  windowMs: 3_600_000,
  monitors: ['shop'],
  deploymentFrequency: measure('per_day', 1.25, 37),
  leadTime: measure('ms', 95_400_000, 30),
  changeFailureRate: measure('ratio', 0.0541, 37),
  failedDeploymentRecovery: measure('ms', 42_000, 2),
  timeToRestore: measure('ms', null, 0),
  failures: [
    {
      deployment: ID,
      version: 'v2',
      deployedAt: DEPLOYMENT.deployedAt,
      outcome: 'rolled_back',
      incident: ID,
    },
  ],
};

test('deployments are recorded, listed and counted', async () => {
  const { url, asked } = await fakeApi(({ method, url: path }) => {
    if (method === 'POST') return { status: 201, body: DEPLOYMENT };
    if (path.startsWith('/v1/dora')) return { body: DORA };
    return { body: { data: [DEPLOYMENT], nextCursor: null } };
  });
  const env = { TM_URL: url, TM_TOKEN: 't' };
  const added = await tm(
    [
      'deployments',
      'add',
      '-s',
      'checkout',
      '--release',
      'v2',
      '--committed',
      '2026-01-31T10:00:00+01:00',
      '--outcome',
      'rolled_back',
    ],
    { env },
  );
  expect(added).toMatchObject({ code: EXIT.ok, stdout: 'checkout v2 rolled back.\n' });
  const listed = await tm(['deployments', '-s', 'checkout', '--from', '2026-01-01'], { env });
  expect(listed.stdout.split('\n')[1]).toMatch(
    /^2026-01-31 12:00:00Z {2}checkout {2}v2 +rolled back +3h$/,
  );
  const dora = await tm(['dora', '-s', 'checkout', '--window', '2h'], { env });
  expect(dora.stdout).toMatch(/Deployment frequency +1\.25 a day +37 {2}what per_day is/);
  expect(dora.stdout).toMatch(/Lead time for changes +1 d 2 h +30/);
  expect(dora.stdout).toMatch(/Change failure rate +5\.4 % +37/);
  expect(dora.stdout).toMatch(/recovery +42 s +2/);
  expect(dora.stdout).toMatch(/restore service +- +0 {2}nothing is known/);
  expect(dora.stdout).toContain(`rolled back, followed by incident ${ID}`);
  expect(asked.map(({ method, url: path }) => `${method} ${path}`)).toEqual([
    'POST /v1/deployments',
    'GET /v1/deployments?service=checkout&from=2026-01-01T00%3A00%3A00.000Z&limit=20',
    'GET /v1/dora?service=checkout&window=2h',
  ]);
  expect(asked[0]?.body).toEqual({
    service: 'checkout',
    version: 'v2',
    outcome: 'rolled_back',
    committedAt: '2026-01-31T10:00:00+01:00',
  });
});

/** A rollout that leaves a file, and what the server was asked before and after it. */
async function rollOut(exitCode: number, ...answers: FakeResponse[]) {
  const mark = join(await scratchFolder(), 'deployed');
  const rollout = ['sh', '-c', `touch "$0"; exit ${exitCode}`, mark, '--version'];
  const hadRun: boolean[] = [];
  const ran = await tmWith(
    ['deployments', 'run', '-s', 'checkout', '-r', 'v2', '--', ...rollout],
    () => {
      hadRun.push(existsSync(mark));
      return answers.shift() ?? { body: DEPLOYMENT };
    },
  );
  const asked = ran.asked.map(({ url, body }, i) => [hadRun[i], url, body]);
  return { ...ran, asked, hasRun: existsSync(mark) };
}

test.each([
  [0, 'succeeded'],
  [42, 'failed'],
])(
  'a rollout that exits with %i is recorded before it starts, and then as %s',
  async (code, outcome) => {
    expect(await rollOut(code)).toMatchObject({
      code,
      asked: [
        [false, '/v1/deployments', { service: 'checkout', version: 'v2', outcome: 'running' }],
        [true, `/v1/deployments/${ID}/finish`, { outcome }],
        [true, '/v1/monitors?label=service%3Dcheckout&limit=1', null],
      ],
    });
  },
);

test('an unavailable server does not hold up a rollout, but a wrong token does', async () => {
  const away = problem(503, 'postgres.unavailable');
  const times = { deployedAt: expect.any(String), finishedAt: expect.any(String) };
  expect(await rollOut(0, away)).toMatchObject({
    code: EXIT.ok,
    asked: [
      expect.anything(),
      [true, '/v1/deployments', { outcome: 'succeeded', ...times }],
      expect.anything(),
    ],
  });
  expect(await rollOut(0, { body: DEPLOYMENT }, away)).toMatchObject({
    code: EXIT.ok,
    stderr: expect.stringContaining(`deployments finish ${ID} --outcome succeeded`),
  });
  expect(await rollOut(0, problem(403, 'auth.forbidden'))).toMatchObject({
    code: EXIT.notAllowed,
    hasRun: false,
  });
});

test('the command that records a rollout later is safe to paste', async () => {
  const release = "v1-$(echo x)!'\u001B[2J";
  const args = ['deployments', 'run', '-s', 'checkout', '-r', release, '--', 'true'];
  const { stderr } = await tmWith(args, () => problem(503, 'postgres.unavailable'));
  expect(stderr).toContain(`add --service checkout --release 'v1-$(echo x)!'\\''' --deployed `);
});

test.each([
  [page(), true],
  [page(monitor('shop')), false],
  [problem(403, 'auth.forbidden'), false],
])('says so only if it knows that no monitor has the service: %#', async (monitors, isSaid) => {
  const { code, stderr } = await rollOut(0, { body: DEPLOYMENT }, { body: DEPLOYMENT }, monitors);
  expect([code, stderr.includes('No monitor has the label')]).toEqual([EXIT.ok, isSaid]);
});

test('without a terminal, a signal reaches the rollout once, sent to the group or to the command', async () => {
  const { url } = await fakeApi(() => ({ body: DEPLOYMENT }));
  const rollout = `for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => console.log(name));
    process.on('SIGHUP', () => process.exit(7));
    process.stdin.resume();
    console.log('ready');`;
  const program = join(import.meta.dirname, '../../../bin/trustmonitor.js');
  const args = ['deployments', 'run', '-s', 'checkout', '-r', 'v2', '--'];
  const job = spawn(process.execPath, [program, ...args, process.execPath, '-e', rollout], {
    detached: true,
    env: { TM_URL: url, TM_TOKEN: 't' },
  });
  onTestFinished(() => void job.stdin.destroy());
  const closed = once(job, 'close');
  const heard: string[] = [];
  job.stdout.on('data', (chunk: Buffer) => heard.push(...chunk.toString().trim().split('\n')));
  const pid = job.pid!;
  const sent = [
    [-pid, 'SIGINT'],
    [-pid, 'SIGTERM'],
    [pid, 'SIGINT'],
    [pid, 'SIGTERM'],
    [pid, 'SIGHUP'],
  ] as const;
  for (const [index, [target, signal]] of sent.entries()) {
    await until('the rollout has answered', () => heard.length > index);
    process.kill(target, signal);
  }
  expect(await closed).toEqual([7, null]);
  expect(heard).toEqual(['ready', 'SIGINT', 'SIGTERM', 'SIGINT', 'SIGTERM']);
});
