/** Canary rollouts and `gate --watch`, with real commands and a scripted server. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GateDecision, GateInput, GateOutcome } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { LiveRules } from '../../../src/commands/deployments/gate/live-rules.ts';
import { describeStage } from '../../../src/commands/deployments/gate/words.ts';
import { judgeFix, waivesForFix } from '../../../src/commands/deployments/rollout/override.ts';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { terminalOn } from '../../../../cli-base/src/output/terminal.ts';
import { ID, PREDICATE, ROLLOUT, decisionOf } from '../../support/decisions.ts';
import { fakeApi, problem, tmWith } from '../../support/fake-api.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

function answerOf(
  outcome: GateOutcome,
  reasons: string[],
  { windowMs = 180_000, requests = 300, errors = 0 } = {},
): GateDecision {
  const traffic = {
    windowMs,
    own: { requests, errors, p99Us: null },
    others: { requests: 900, errors: 0, p99Us: null },
    errorsByChancePpm: 0,
    slow: null,
    slowByChancePpm: null,
    overLimitByChancePpm: null,
  };
  const facts = { ...PREDICATE.facts, traffic };
  return { ...decisionOf({ outcome, reasons, rules: [], facts }), isConclusive: true };
}

const [FEW, FAILING, INCIDENT] = [
  'traffic.errors: not enough data',
  'traffic.errors: 40 % failed',
  'incidents.open: 1 incident open',
];
const ALLOWED = answerOf('allowed', []);
const REFUSED = answerOf('refused', [FAILING]);
const UNDECIDED = answerOf('indeterminate', [FEW]);
const DOWN = answerOf('refused', [INCIDENT]);

interface Script {
  readonly before?: GateDecision | null;
  /** One for each look at the canary; the last repeats. Null: the server is lost. */
  readonly looks?: (GateDecision | null)[];
  /** What a command does after it has noted its name. */
  readonly does?: Readonly<Record<string, string>>;
  readonly flags?: readonly string[];
}

async function prepare({ before = ALLOWED, looks = [ALLOWED], does = {}, flags = [] }: Script) {
  const file = join(await scratchFolder(), 'steps');
  let answer = before;
  let looked = 0;
  const { url, asked } = await fakeApi(({ url: path, body }) => {
    const { watchedMs, override: reason } = body as GateInput;
    if (path.endsWith('preview') && watchedMs !== undefined)
      answer = looks[Math.min(looked++, looks.length - 1)] ?? null;
    if (answer === null) return { status: 502, body: 'Bad Gateway' };
    if (path.startsWith('/v1/deployments')) return { body: ROLLOUT };
    return { body: { ...answer, ...(reason && { override: { reason, by: 'ci' } }) } };
  });
  const commands = ['canary', 'promote', 'rollback'].flatMap((name) => [
    `--${name}`,
    `steps='${file}'; echo ${name} >> "$steps"; ${does[name] ?? 'true'}`,
  ]);
  const bodies = (path: RegExp) =>
    asked.filter((one) => path.test(one.url)).map(({ body }) => body as Record<string, unknown>);
  return {
    args: ['deployments', 'run', '--service', 'checkout', ...commands, ...flags],
    env: { TM_URL: url, TM_TOKEN: 't' },
    seen: () => ({
      looked,
      steps: existsSync(file) ? readFileSync(file, 'utf8').trim().replaceAll('\n', ' ') : '',
      signed: bodies(/gate$/),
      recorded: bodies(/deployments/),
      outcome: bodies(/finish/)[0]?.['outcome'],
    }),
  };
}

async function rollOut(script: Script) {
  const { args, env, seen } = await prepare(script);
  return { ...(await tm(args, { env })), ...seen() };
}

test(
  'a canary is promoted once it was judged for long enough, also across a lost server',
  { tags: 'scenario' },
  async () => {
    const early = answerOf('allowed', [], { windowMs: 170_000 });
    expect(
      await rollOut({ looks: [early, null, { ...ALLOWED, isConclusive: false }, ALLOWED] }),
    ).toMatchObject({
      code: EXIT.ok,
      stdout: '',
      looked: 4,
      steps: 'canary promote',
      signed: [{ stage: 'production' }, { stage: 'canary' }],
      recorded: [
        { outcome: 'running', decision: ID },
        { outcome: 'succeeded', decision: ID },
      ],
    });
  },
);

const flags = ['--timeout', '1ms'];
const FIX = ['--override', 'the fix'];

test.each<[string, Script, number, string, string?]>([
  ['a healthy canary', {}, EXIT.ok, 'canary promote', 'succeeded'],
  ['an incident', { before: DOWN }, EXIT.failed, ''],
  ['no server', { before: null }, EXIT.unreachable, ''],
  [
    'no source for the canary',
    { before: decisionOf({ facts: ALLOWED.facts }), flags: FIX },
    EXIT.usage,
    '',
  ],
  ['a refusal', { looks: [REFUSED] }, EXIT.failed, 'canary rollback', 'rolled_back'],
  [
    'too few requests',
    { looks: [UNDECIDED], flags },
    EXIT.notEnoughData,
    'canary rollback',
    'rolled_back',
  ],
  [
    'a failing canary command',
    { does: { canary: 'exit 3' } },
    EXIT.failed,
    'canary rollback',
    'failed',
  ],
  [
    'a failing promotion',
    { does: { promote: 'false' } },
    EXIT.failed,
    'canary promote rollback',
    'failed',
  ],
  [
    'a failing rollback',
    { looks: [REFUSED], does: { rollback: 'false' } },
    EXIT.rollbackFailed,
    'canary rollback',
    'failed',
  ],
  ['a fix', { before: DOWN, looks: [DOWN], flags: FIX }, EXIT.ok, 'canary promote', 'succeeded'],
  [
    'a broken fix',
    { before: DOWN, looks: [REFUSED], flags: FIX },
    EXIT.failed,
    'canary rollback',
    'rolled_back',
  ],
  ['an empty rollback', { flags: ['--rollback', ' '] }, EXIT.usage, ''],
  ['an unquoted command', { flags: ['back'] }, EXIT.usage, ''],
  ['an empty reason', { flags: ['--override', ''] }, EXIT.usage, ''],
  ['a minimum above the timeout', { flags: ['--min-time', '11m'] }, EXIT.usage, ''],
])('with %s', async (_name, script, code, steps, outcome) => {
  expect(await rollOut(script)).toMatchObject({ code, steps, outcome });
});

test('no canary is started that the thresholds of its stage refuse already', async () => {
  const { args, seen } = await prepare({});
  const { code } = await tmWith(args, ({ body }) => ({
    body:
      (body as GateInput).stage === 'canary' ? { ...decisionOf(), isConclusive: false } : ALLOWED,
  }));
  expect([code, seen().steps]).toEqual([EXIT.failed, '']);
});

test('a server that stays lost ends in a rollback, with the command that records it', async () => {
  expect(await rollOut({ looks: [null], flags })).toMatchObject({
    code: EXIT.unreachable,
    steps: 'canary rollback',
    stderr: expect.stringContaining(`deployments finish ${ROLLOUT.id} --outcome rolled_back`),
  });
});

const CHECKS = 'shop failed 1 of 9 checks during the watch, 0 of 90 before: expected 42';
const few = (served: number): string =>
  `${FEW}: ${served} requests of this stage served in 3m, 30 needed`;

test.each([
  [few(5), { requests: 5 }, 'allowed'],
  [`${FEW}: 5 requests served, 30 needed`, { requests: 5 }, 'allowed'],
  [few(4), { requests: 5, errors: 1 }, 'indeterminate'],
  [few(1), { requests: 20 }, 'indeterminate'],
  [few(0), { requests: 0 }, 'indeterminate'],
  [`${FEW}: the source cannot be read`, { requests: 5 }, 'indeterminate'],
  ['OPA does not answer', {}, 'indeterminate'],
  [`monitoring.current: not enough data: ${CHECKS}`, {}, 'indeterminate'],
  ['monitoring.current: not enough data: shop was paused during the watch', {}, 'indeterminate'],
])('a fix with "%s" and %j is %s', (reason, own, outcome) => {
  expect(judgeFix(answerOf('indeterminate', [reason], own))).toBe(outcome);
});

test.each([
  [
    'traffic.latency',
    'p99 60 ms against 30 ms in the last 200 requests: slower than the others',
    'allowed',
  ],
  ['traffic.latency', 'requests are slower than the others', 'allowed'],
  ['traffic.latency', 'p99 2000 ms, of the others 30 ms, at most 1000 ms allowed', 'refused'],
  ['monitoring.current', CHECKS, 'refused'],
] as const)('a fix that fails %s with "%s" is %s', (rule, detail, outcome) => {
  const ofPolicy = answerOf('refused', [INCIDENT, `${rule}: ${detail}`]);
  expect(judgeFix(ofPolicy)).toBe(outcome);
  expect(judgeFix({ ...ofPolicy, rules: [{ rule, result: 'failed', detail }] })).toBe(outcome);
});

test('a watch of ten minutes fits a screen, and says what is missing', () => {
  let text = '';
  const sink = { write: (chunk: string | Uint8Array) => (text += String(chunk)) };
  const live = new LiveRules(terminalOn(sink, sink, {}), 600_000);
  for (let s = 0; s < 600; s += 2) {
    const detail = `not enough data: 1 of ${s} (${(100 / (s + 1)).toFixed(1)} %) failed`;
    const rules = [
      { rule: 'traffic.errors', result: s % 20 ? 'passed' : 'unknown', detail } as const,
    ];
    const answer = { ...answerOf('allowed', [], { requests: s / 2 }), rules };
    live.show(answer, s * 1_000, {
      ms: Math.max(0, 180 - s) * 1_000,
      requests: 300 - s / 2,
      isWarmingUp: false,
    });
  }
  const lines = text.trim().split('\n');
  expect(lines).toHaveLength(6);
  expect(lines[2]).toBe(
    '02:00  Still needs 1m of watching, 240 requests and a clear error rate. Requests: 60, 0 failed; others 900, 0 failed.',
  );
});

/** A terminal of 80 columns: the lines that stay on it, and those that were redrawn. */
function openScreen() {
  const [lines, redrawn]: [string[], string[]] = [[], []];
  const write = (chunk: string | Uint8Array): void => {
    const text = String(chunk);
    if (text.endsWith('\n')) lines.push(text.trimEnd());
    else if (!text.startsWith('\r')) redrawn.push(text);
  };
  const terminal = terminalOn({ write }, { write, isTTY: true, columns: 80 }, { NO_COLOR: '1' });
  return { terminal, lines, redrawn };
}

test('an override shows each waived rule once, whichever monitors it names, and does not wait for it', () => {
  const { terminal, lines, redrawn } = openScreen();
  const waiver = { waives: waivesForFix, shown: new Set<string>() };
  const missing = { ms: 30_000, requests: 0, isWarmingUp: false };
  for (const _ of ['production', 'canary']) {
    const live = new LiveRules(terminal, 600_000, waiver);
    for (const name of ['a', 'b', 'c']) {
      const rules = [
        { rule: 'monitoring.current', result: 'unknown', detail: `nothing is known of ${name}` },
        { rule: 'incidents.open', result: 'failed', detail: `1 incident open: ${name}` },
      ] as const;
      live.show({ ...DOWN, rules: [...rules] }, 0, name === 'c' ? null : missing);
    }
  }
  expect(lines.filter((line) => !line.includes('Requests'))).toEqual([
    '00:00  monitoring.current  waived   nothing is known of a',
    '00:00  incidents.open      waived   1 incident open: a',
  ]);
  expect(redrawn[0]).toBe('00:00  Still needs 30s of watching. Requests: 300, 0 failed.');
});

test('a rule objects once during a watch, and again only to say why it ends', () => {
  const { terminal, lines, redrawn } = openScreen();
  const live = new LiveRules(terminal, 600_000);
  const show = (detail: string, missing: Parameters<LiveRules['show']>[2]) =>
    live.show(
      { ...UNDECIDED, rules: [{ rule: 'monitoring.current', result: 'unknown', detail }] },
      0,
      missing,
    );
  show('nothing is known of a', { ms: 0, requests: 0, isWarmingUp: false });
  show('nothing is known of b', { ms: 170_000, requests: 1_263, isWarmingUp: true });
  show('nothing is known of c', null);
  expect(lines.map((line) => line.slice(-4))).toEqual(['of a', 'of c', 'led.']);
  expect(redrawn).toEqual([
    '00:00  Still needs a current verdict of every monitor. Requests: 300, 0 failed.',
    '00:00  Still needs 2m50s of watching, 1263 requests, the end of a warm-up…',
  ]);
});

test.each([
  [null, 'none counted'],
  [29_000, 'status codes not reported, p99 29 ms'],
])('a stage without a known outcome and with the p99 %s has "%s"', (p99Us, text) => {
  expect(describeStage({ requests: 0, errors: 0, p99Us })).toBe(text);
});

const SLOW_TO_END = `sh -c 'trap "sleep 0.2; echo ended >> $0; exit 1" TERM; echo ready >> $0; read line' "$steps" 2>/dev/null; true`;

test.each([
  ['SIGINT', 'the watch', 'true', 130, 'canary rollback'],
  ['SIGTERM', 'the canary command', SLOW_TO_END, 143, 'canary ready ended rollback'],
] as const)(
  '%s during %s rolls back, although nobody reads the output',
  { tags: 'scenario' },
  async (signal, _when, canary, code, steps) => {
    const { args, env, seen } = await prepare({
      looks: [UNDECIDED],
      does: { canary, rollback: 'echo back' },
    });
    const program = join(import.meta.dirname, '../../../bin/trustmonitor.js');
    const job = spawn(process.execPath, [program, ...args], { env });
    onTestFinished(() => void job.kill('SIGKILL'));
    const exited = once(job, 'exit');
    await until('the rollout to wait', () => seen().looked > 0 || seen().steps.endsWith('ready'));
    job.stdout.destroy();
    job.stderr.destroy();
    job.kill(signal);
    expect(await exited).toEqual([code, null]);
    expect(seen()).toMatchObject({ steps, outcome: 'rolled_back' });
  },
);

test(
  'gate --watch shows what changes, and signs only its last answer',
  { tags: 'scenario' },
  async () => {
    const { env, seen } = await prepare({ looks: [UNDECIDED, REFUSED] });
    const { code, stdout, stderr } = await tm(['gate', '-s', 'checkout', '--watch', '--json'], {
      env,
    });
    expect([code, seen().signed.length]).toEqual([EXIT.failed, 1]);
    expect(JSON.parse(stdout)).toMatchObject({ outcome: 'refused' });
    const requests = 'Requests: 300, 0 failed; others 900, 0 failed.';
    expect(stderr.replaceAll(/^\d\d:\d\d {2}/gm, '')).toBe(
      `${FEW}\nStill needs a clear error rate. ${requests}\n${FAILING}\n${requests}\n`,
    );
  },
);

test('gate --override passes only if the server has recorded it', async () => {
  const args = ['gate', '-s', 'checkout', ...FIX];
  expect(await tm(args, await prepare({ before: DOWN }))).toMatchObject({
    code: EXIT.ok,
    stdout: expect.stringContaining('OVERRIDDEN: checkout to canary, by ci: the fix'),
  });
  expect((await tmWith(args, () => problem(403, 'auth.forbidden'))).code).toBe(EXIT.notAllowed);
});
