/** The verifier in Python and ours give the same answer: both pass a file, or both fail it at the same check. */
// @module-tag scenario
import {
  CHECKS,
  FURTHER_CHECKS,
  REPORT_CHECKS,
  isReportFile,
  verifyBundle,
  verifyReport,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { RootFile } from '@trustmonitor/protocol';
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, expect, test } from 'vitest';
import { ATTEMPTS, play } from '../../packages/evidence/test/fixture/attempts.ts';
import { CLAIMS } from '../../packages/evidence/test/fixture/claims.ts';
import { CONTINUITY_CASES } from '../../packages/evidence/test/fixture/continuity.ts';
import { workedExample } from '../../packages/evidence/test/fixture/example.ts';
import {
  HOUR_MS,
  honest as honestOf,
  joinedWorld,
  parsed,
  reissued,
  vouch,
  inSmallForm,
} from '../../packages/evidence/test/fixture/history.ts';
import {
  Outage,
  SHORTENINGS,
  WORLDS,
  announce,
  backdated,
  bundleIn,
  reportIn,
} from '../../packages/evidence/test/fixture/long-outage.ts';
import { T0 } from '../../packages/evidence/test/fixture/network.ts';
import { RELAYED_CASES, relayedFile } from '../../packages/evidence/test/fixture/relayed.ts';
import { isLongRun } from '../support/long-run.ts';
import { forge, honest, type Forged } from './forge.ts';
import type { Kind } from './log.ts';
import { DIFFERENCE_CASES, withEdits } from '../../packages/evidence/test/fixture/differences.ts';

const CASES = isLongRun ? 10_000 : 60;
const REPORTS = Math.max(12, Math.ceil(CASES / 10));
const AT_ONCE = 500;
const RELEASED = join(import.meta.dirname, '../../packages/evidence/test/fixture/released');

const hasPython = spawnSync('python3', ['-c', 'from datetime import UTC']).status === 0;
beforeEach(({ skip }) => skip(!hasPython, 'needs python3 (3.11 or later) on PATH'));

type Case = Omit<Forged, 'change'>;

/** For each case `ok`, or the code of the check that fails and the reason. */
async function answersTo(
  cases: readonly Case[],
  kind?: Kind,
  program = 'main.py',
): Promise<string[][]> {
  const running = promisify(execFile)('python3', [
    '-B',
    join(import.meta.dirname, 'python', program),
  ]);
  const lines = cases.map(({ root, bytes }) =>
    JSON.stringify({
      root,
      kind: kind ?? kindOf({ root, bytes }),
      file: Buffer.from(bytes).toString('base64'),
    }),
  );
  // If Python exits early, its error is more useful than a broken pipe.
  running.child.stdin?.on('error', () => undefined).end(lines.join('\n'));
  return (await running).stdout
    .trimEnd()
    .split('\n')
    .map((line) => line.split('\t'));
}

const theirs = async (cases: readonly Case[], kind: Kind = 'bundle') =>
  (await answersTo(cases, kind)).map(([code]) => code);

const kindOf = ({ bytes }: Case): Kind => (isReportFile(bytes) ? 'report' : 'bundle');

const theirsOfAny = async (cases: readonly Case[]) =>
  (await answersTo(cases)).map(([code]) => code);

const inBothForms = (cases: readonly Case[]): Case[] => [
  ...cases,
  ...cases.map(({ root, bytes }) => ({ root, bytes: inSmallForm(bytes) })),
];

const VERIFY = { bundle: verifyBundle, report: verifyReport };

const ours = ({ root, bytes }: Case, kind: Kind = 'bundle') =>
  VERIFY[kind](bytes, root, { verifier: nodeVerifier }).checks.find(({ ok }) => !ok) ?? {
    code: 'ok',
    detail: '',
  };

test('both pass honest evidence, the worked example and a file of the first release', async () => {
  const { bundle, rootFile } = workedExample();
  const cases = [
    ...Array.from({ length: 12 }, (_, seed) => honest(seed)),
    { root: rootFile, bytes: bundle },
    {
      root: JSON.parse(readFileSync(join(RELEASED, 'root.json'), 'utf8')) as RootFile,
      bytes: readFileSync(join(RELEASED, 'incident.bundle')),
    },
  ];
  expect(cases.map((one) => ours(one)).filter(({ code }) => code !== 'ok')).toEqual([]);
  expect(await theirs(cases)).toEqual(cases.map(() => 'ok'));
});

test('both pass honest reports', async () => {
  const cases = Array.from({ length: 6 }, (_, seed) => honest(seed, 'report'));
  expect(cases.map((one) => ours(one, 'report').code)).toEqual(cases.map(() => 'ok'));
  expect(await theirs(cases, 'report')).toEqual(cases.map(() => 'ok'));
});

test("it refuses an operator's attempts as the specification's table says", async () => {
  const attempts = ATTEMPTS.filter(({ options }) => options === undefined);
  const files = attempts.map(play);
  const wanted = attempts.map(({ refusedBy }) => refusedBy ?? 'ok');
  expect(await theirsOfAny(inBothForms(files))).toEqual([...wanted, ...wanted]);
});

test("it judges each forged field as the specification's table says", async () => {
  const files = CLAIMS.map(([, , , , , make]) => make());
  const wanted = CLAIMS.map(([, , , , outcome]) => (typeof outcome === 'string' ? outcome : 'ok'));
  expect(await theirsOfAny(inBothForms(files))).toEqual([...wanted, ...wanted]);
});

test('both refuse a shortened outage, or show the same times and downtime', async () => {
  const played = SHORTENINGS.map(({ steps, refusedBy }) => {
    const world = WORLDS[5]();
    const windows = steps === backdated ? [announce(world, T0 + HOUR_MS)] : [];
    const bundle = { root: world.root, bytes: bundleIn(world, steps(new Outage(world))) };
    return { refusedBy, bundle, report: () => reportIn(world, bundle.bytes, windows) };
  });
  const wanted = played.map(({ refusedBy }) => refusedBy ?? 'ok');
  expect(await theirs(played.map(({ bundle }) => bundle))).toEqual(wanted);
  const passing = played
    .filter(({ refusedBy }) => refusedBy === null)
    .flatMap(({ bundle, report }) => [bundle, { ...bundle, bytes: report() }]);
  const shown = await answersTo(passing, undefined, 'times.py');
  expect(shown.map(([line = '']) => JSON.parse(line) as unknown)).toEqual(passing.map(shownOf));
});

function shownOf({ root, bytes }: Case): unknown {
  if (isReportFile(bytes)) {
    const { statement, uncountedMs } = verifyReport(bytes, root, { verifier: nodeVerifier });
    return statement!.predicate.figure.downMs + uncountedMs;
  }
  const last = verifyBundle(bytes, root, { verifier: nodeVerifier }).bounded?.steps.at(-1);
  return [last?.openedAt, last?.resolvedAt];
}

test('both accept the older evidence of a strict network, however it is spelled', async () => {
  const files = (['bundle', 'report'] as const).flatMap((kind) => {
    const world = joinedWorld('existing');
    const saved = honestOf(world, kind);
    const root = vouch(world, T0 + HOUR_MS);
    const indented = Buffer.from(`\ufeff${JSON.stringify(parsed(saved), null, 2)}`);
    return [saved, indented, reissued(world, saved)].map((bytes) => ({ root, bytes }));
  });
  expect(files.map((one) => ours(one, kindOf(one)).code)).toEqual(files.map(() => 'ok'));
  expect(await theirsOfAny(files)).toEqual(files.map(() => 'ok'));
});

test('it rebuilds key rings from their differences as the specification says', async () => {
  const cases = DIFFERENCE_CASES.map(([, change]) => withEdits(change));
  expect(await theirs(cases)).toEqual(DIFFERENCE_CASES.map(([, , code]) => code));
});

test('it counts no relayed vote', async () => {
  const cases = RELAYED_CASES.map(({ change }) => relayedFile(change));
  expect(await theirs(cases)).toEqual(RELAYED_CASES.map(({ refusedBy }) => refusedBy ?? 'ok'));
});

test('it judges gaps and late renewals as the specification says', async () => {
  const cases = CONTINUITY_CASES.map(({ make }) => make());
  expect(await theirs(cases)).toEqual(CONTINUITY_CASES.map(({ refusedBy }) => refusedBy ?? 'ok'));
});

test.each([253, 499])(
  'both refuse a record with a round that does not support it (seed %i)',
  async (seed) => {
    const forged = forge(seed);
    expect(ours(forged).detail).toContain('does not support down');
    expect(await theirs([forged])).toEqual(['quorum.verdict']);
  },
);

test.each([552, 2134])(
  'both refuse by its format a file with records out of order (seed %i)',
  async (seed) => {
    const forged = forge(seed);
    expect(ours(forged).detail).toBe('the fields are not those of format 1');
    expect(await theirs([forged])).toEqual(['bundle.format']);
  },
);

async function compare(kind: Kind, count: number) {
  const differences: string[] = [];
  const reached = new Set<string>();
  for (let from = 0; from < count; from += AT_ONCE) {
    const cases = Array.from({ length: Math.min(AT_ONCE, count - from) }, (_, i) =>
      forge(from + i, kind),
    );
    const answers = await answersTo(cases, kind);
    for (const [i, forged] of cases.entries()) {
      const { code, detail } = ours(forged, kind);
      reached.add(code);
      const [answer, reason = ''] = answers[i] ?? [];
      if (code === answer) continue;
      differences.push(
        `Python ${answer} (${reason}), ours ${code} (${detail}); seed ${from + i}, ${forged.change}`,
      );
    }
  }
  return { differences: differences.toSorted().join('\n'), reached };
}

test(`they agree on ${REPORTS} seeded mutations of reports`, { timeout: 10_800_000 }, async () => {
  const { differences, reached } = await compare('report', REPORTS);
  expect(differences).toBe('');
  const own = Object.keys(REPORT_CHECKS).filter((code) => code.startsWith('report.'));
  const wanted = isLongRun ? ['ok', ...own] : ['report.maintenance'];
  expect(wanted.filter((code) => !reached.has(code))).toEqual([]);
});

test(`they agree on ${CASES} seeded mutations`, { timeout: 10_800_000 }, async () => {
  const { differences, reached } = await compare('bundle', CASES);
  expect(differences).toBe('');
  // The mutations get past the signatures: each check refuses some.
  // The checks of the reader's root file, clock and options have their own cases above.
  const all = ['ok', ...Object.keys({ ...CHECKS, ...FURTHER_CHECKS })].filter(
    (code) => !['keyring.strict', 'time.future', 'time.bounds'].includes(code),
  );
  const wanted = isLongRun ? all : ['ok', 'votes.signature', 'quorum.verdict'];
  expect(wanted.filter((code) => !reached.has(code))).toEqual([]);
});
