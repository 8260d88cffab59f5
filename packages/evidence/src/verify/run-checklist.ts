/** Runs checks until the first failure, and builds the report. */
import { digestOf } from '../digest.ts';
import { computeGrade, type Basis, type Grade } from './grade.ts';
import { NotABundle } from './format.ts';
import {
  Checklist,
  Stopped,
  type AsOf,
  type VerificationReport,
  type VerifyOptions,
} from './checklist.ts';

interface Conclusion<S> {
  readonly statement: S;
  readonly asOf: AsOf;
  readonly basis: Basis;
  /** For evidence from before the strict rules. */
  readonly label: string | null;
}

export function runChecklist<S>(
  bytes: Uint8Array,
  { verifier }: VerifyOptions,
  verify: (list: Checklist) => Conclusion<S>,
): VerificationReport<S> {
  const list = new Checklist();
  let found: Conclusion<S> | null = null;
  let malformed = false;
  try {
    found = verify(list);
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    malformed = error.cause instanceof NotABundle;
  }
  return {
    passed: found !== null,
    malformed,
    checks: list.results,
    statement: found?.statement ?? null,
    asOf: found?.asOf ?? null,
    grade: found === null ? null : gradeOf(found),
    bundleDigest: digestOf(bytes, verifier.sha256),
  };
}

function gradeOf({ basis, label }: Conclusion<unknown>): Grade {
  const grade = computeGrade(basis);
  return label === null ? grade : { ...grade, notes: [label, ...grade.notes] };
}
