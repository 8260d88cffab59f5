/** A file has the oldest format that can hold its content. */
import {
  LATER_CHECK_TYPES,
  type ReportFile,
  type IncidentEvidence,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { payloadOf } from '../dsse.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import { parseUptimeStatement } from '../uptime/statement.ts';

/** Picks the media type of the format that the content needs. */
export function mediaTypeFor<T>(
  [first, second, third, fourth]: readonly [T, T, T, T],
  {
    keyringProofs,
    timestamps,
    report,
  }: Partial<Pick<ReportFile, 'keyringProofs' | 'timestamps' | 'report'>>,
  incidents: readonly Pick<IncidentEvidence, 'definitions' | 'rules' | 'timestamps'>[],
): T {
  const isDated = incidents.some((one) => one.rules !== undefined || one.timestamps !== undefined);
  const stated = statedIn(report);
  if (isDated || timestamps !== undefined || stated?.sla !== undefined) return fourth;
  const isLater = incidents.some(({ definitions }) =>
    definitions.some(({ type }) => LATER_CHECK_TYPES.includes(type)),
  );
  if (isLater) return third;
  // A format 1 verifier would reject such a report as false, not as too new.
  const isMeasured = stated?.policy.downtime === 'measured-down';
  return keyringProofs !== undefined || isMeasured ? second : first;
}

/** The unverified predicate. Parse errors are left to the signature check. */
export function statedIn(report: ReportFile['report'] | undefined): UptimePredicate | null {
  if (report === undefined) return null;
  try {
    return parseUptimeStatement(payloadOf(report, report.payloadType)).predicate;
  } catch {
    return null;
  }
}

/** The file's declared media type, for the Content-Type header. */
export function mediaTypeIn(file: Uint8Array): string {
  // Cannot match inside a string, where quotes are escaped.
  return /"mediaType":"([^"]+)"/.exec(decodeUtf8(file))?.[1] ?? 'application/json';
}
