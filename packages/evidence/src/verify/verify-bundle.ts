/**
 * The offline verifier: one file and one pinned root in, a list of named checks out.
 *
 * `verifyBundle` and `verifyIncident` list the checks in order. Each takes only data that earlier checks have
 * verified, and the first failure stops the run. Most files are named after their checks: `time.bracket` is in `time-bracket.ts`.
 */
import type { RootFile } from '@trustmonitor/protocol';
import { findingsIn } from './findings.ts';
import { checkFormat } from './format.ts';
import { verifyIncident } from './verify-incident.ts';
import { asOfFile } from './as-of.ts';
import { runChecklist } from './run-checklist.ts';
import { runReaderChecks } from './reader-checks.ts';
import { runKeyRingChecks } from './keyring-chain-and-witnesses.ts';
import type { VerificationReport, VerifyOptions } from './checklist.ts';

/** Never throws, whatever the input. `statement` is set only if all checks pass. */
export function verifyBundle(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
): VerificationReport {
  let found: Pick<VerificationReport, 'findings' | 'bounded'> = { findings: [] };
  const report = runChecklist(bytes, options, (list) => {
    const bundle = list.run('bundle.format', () => checkFormat(bytes));
    const { newest, context } = runKeyRingChecks(list, bundle, root, options);
    const { records, bounded, basis } = verifyIncident(list, bundle, newest, context);
    const { statement, predicate } = records.at(-1) ?? records[0];
    const asOf = asOfFile(bundle, predicate, newest, options);
    const label = runReaderChecks(list, { file: bundle, predicate, newest, root }, options);
    found = { findings: findingsIn(bundle), bounded };
    return { statement, asOf, basis, label };
  });
  return { ...report, ...found };
}
