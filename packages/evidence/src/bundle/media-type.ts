/** Which format a file is of: the oldest that has a place for what is in it. */
import { LATER_CHECK_TYPES, type ReportFile, type IncidentEvidence, type UptimePredicate } from '@trustmonitor/protocol';
import { payloadOf } from '../dsse.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import { parseUptimeStatement } from '../uptime/statement.ts';


/** One of these lists, at the place of the format that `incidents` and their key rings need. */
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
  // A verifier of format 1 would call such a report false, instead of not knowing its format.
  const isMeasured = stated?.policy.downtime === 'measured-down';
  return keyringProofs !== undefined || isMeasured ? second : first;
}

/** Read before its signature is checked; what is wrong with a report is for that check to say. */
export function statedIn(report: ReportFile['report'] | undefined): UptimePredicate | null {
  if (report === undefined) return null;
  try {
    return parseUptimeStatement(payloadOf(report, report.payloadType)).predicate;
  } catch {
    return null;
  }
}

/** What a file says that it is, for the Content-Type header. */
export function mediaTypeIn(file: Uint8Array): string {
  // Quotes inside of its texts are escaped.
  return /"mediaType":"([^"]+)"/.exec(decodeUtf8(file))?.[1] ?? 'application/json';
}
