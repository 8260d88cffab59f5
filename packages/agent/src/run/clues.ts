/** Clues from a failed response: part of the vote if they may be published, otherwise a separate result. */
import { MAX_FINDINGS, type Attempt } from '@trustmonitor/probes';
import { checkKindOf, type Finding, type Result } from '@trustmonitor/protocol';
import type { AdmittedJob } from '../jobs/admit.ts';
import { findingsResult, type Reporter } from './results.ts';

const isPublic = ({ check: { definition } }: AdmittedJob): boolean =>
  checkKindOf(definition).publishesExcerpts?.(definition) === true;

/** `found`: findings from an earlier investigation of the same outage. */
export function withFindings(
  job: AdmittedJob,
  attempts: readonly Attempt[],
  found: readonly Finding[],
): readonly Attempt[] {
  const last = attempts.at(-1);
  if (last?.outcome !== 'down') return attempts;
  const clues = isPublic(job) ? (last.clues ?? []) : [];
  const own = last.capture === undefined ? clues : (last.findings ?? []);
  const findings = [...own, ...found].slice(0, MAX_FINDINGS);
  return findings.length === 0 ? attempts : attempts.with(-1, { ...last, findings });
}

/** The private clues of a failed vote, as a separate result that is shown only with the incident. */
export function cluesBeside(
  job: AdmittedJob,
  attempts: readonly Attempt[],
  results: readonly Result[],
  reporter: Reporter,
): Result[] {
  const vote = results.at(-1);
  const clues = attempts.at(-1)?.clues ?? [];
  if (vote?.outcome !== 'down' || isPublic(job)) return [];
  const place = { attempt: vote.attempt + 1, selfCheck: vote.selfCheck };
  const beside = findingsResult(job, clues, place, reporter);
  return beside === null ? [] : [beside];
}
