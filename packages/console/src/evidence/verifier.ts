/** The offline verifier, loaded on demand. */
import {
  CHECKS,
  FURTHER_CHECKS,
  NOT_PROVEN,
  nobleVerifier,
  verifyBundle,
  wasVacuous,
  type CheckResult,
  type Grade,
} from '@trustmonitor/evidence';
import { parserOf, RootFile, type IncidentStatement } from '@trustmonitor/protocol';

export interface ShownCheck {
  readonly code: string;
  readonly title: string;
  /** `skip`: there was nothing to check. `not-made`: an earlier one failed, and each builds on the last. */
  readonly state: 'pass' | 'fail' | 'skip' | 'not-made';
  readonly detail: string;
}

export interface Verified {
  readonly passed: boolean;
  readonly checks: readonly ShownCheck[];
  /** With the times that agents and witnesses allow. Null unless all checks pass. */
  readonly statement: IncidentStatement | null;
  readonly grade: Grade | null;
  readonly asOf: string | null;
  readonly digest: string;
  readonly tookMs: number;
  readonly notProven: readonly string[];
}

const rootParser = parserOf(RootFile);

/** Throws the parser's coded error for an invalid root file. */
export function readRoot(text: string): RootFile {
  return rootParser.parseJson(text, 'the root file');
}

export function verify(text: string, root: RootFile): Verified {
  const startedAt = performance.now();
  const report = verifyBundle(new TextEncoder().encode(text), root, {
    verifier: nobleVerifier,
    nowMs: Date.now(),
  });
  const { statement, bounded } = report;
  const made = new Map(report.checks.map((check) => [check.code, check]));
  return {
    passed: report.passed,
    checks: Object.entries({ ...CHECKS, ...FURTHER_CHECKS }).flatMap(([code, title]) => {
      const check = made.get(code as CheckResult['code']);
      if (check !== undefined) return [{ code, title, ...found(check) }];
      // Log checks do not apply to a network without a log.
      if (report.passed || code in FURTHER_CHECKS) return [];
      return [{ code, title, state: 'not-made' as const, detail: 'each check builds on the last' }];
    }),
    statement: statement && {
      ...statement,
      predicate: bounded?.steps.at(-1) ?? statement.predicate,
    },
    grade: report.grade,
    asOf: report.asOf?.at ?? null,
    digest: report.bundleDigest,
    tookMs: performance.now() - startedAt,
    notProven: NOT_PROVEN,
  };
}

function found(check: CheckResult): Pick<ShownCheck, 'state' | 'detail'> {
  const { ok, detail } = check;
  return { state: !ok ? 'fail' : wasVacuous(check) ? 'skip' : 'pass', detail };
}
