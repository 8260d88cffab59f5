/**
 * The offline verifier: one file and one pinned root in, a list of named checks out.
 *
 * `verifyAll`, and `verifyIncident` behind it, are the order of verification, line by line. Each
 * check is a separate function, takes only what the checks before it proved, and stops
 * everything when it does not hold.
 */
import type { Bundle, IncidentStatement, RootFile } from '@trustmonitor/protocol';
import { verifyKeyRings } from '../keyring/verify.ts';
import { findingsIn, type ReportedFinding } from './findings.ts';
import { checkFormat } from './format.ts';
import { verifyIncident } from './incident.ts';
import { asOfFile } from './as-of.ts';
import { conclude, type Conclusion } from './conclude.ts';
import { checkSuccession } from './succession.ts';
import { checked, type Checklist, type VerificationReport, type VerifyOptions } from './report.ts';

/**
 * Verifies a bundle against the root file that the caller pinned. Offline; never throws,
 * whatever the bytes. `statement` is there only when every check holds.
 */
export function verifyBundle(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
): VerificationReport {
  let findings: readonly ReportedFinding[] = [];
  const report = conclude(bytes, options, (list) => {
    const { bundle, ...found } = verifyAll(bytes, root, options, list);
    findings = findingsIn(bundle);
    return found;
  });
  return { ...report, findings };
}

function verifyAll(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
  list: Checklist,
): Conclusion<IncidentStatement> & { readonly bundle: Bundle } {
  const bundle = list.run('bundle.format', () => checkFormat(bytes));
  const newest = list.run('keyring.chain', () => {
    const ring = verifyKeyRings(bundle.keyrings, root, options.verifier);
    return checked(ring, `${ring.network}: version ${ring.version} from the pinned root`);
  });
  const succession = list.run('keyring.witnessed', () =>
    checkSuccession(bundle, newest, root, options),
  );
  const records = verifyIncident(list, bundle, newest, { ...options, succession });
  const { statement, predicate } = records.at(-1) ?? records[0];
  return { bundle, statement, asOf: asOfFile(bundle, predicate, newest, options) };
}
