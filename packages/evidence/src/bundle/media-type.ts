/** A file has the oldest format that can hold its content. */
import {
  INCIDENT_PREDICATE_TYPE,
  LATER_CHECK_TYPES,
  ReportFile,
  Bundle,
  hasFieldSince5,
  hasSettingSince7,
  KeyRing,
  type IncidentEvidence,
  type IncidentPredicate,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { payloadOf } from '../dsse.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import { parseUptimeStatement } from '../uptime/statement.ts';
import { contentsOf, hasRing, type Contents } from './contents.ts';
import { isDifference } from '../keyring/expand.ts';

/** What format 5 allows without a field of its own. Fields are found by their mark, `Since5`. */
const NEW_IN_5: readonly ((contents: Contents) => boolean)[] = [
  ({ statements }) =>
    statements.some(
      ({ content }) =>
        content.predicateType === INCIDENT_PREDICATE_TYPE && hasOverlap(content.predicate),
    ),
  repeatsVerdict,
];

/** An update that records a new reason. An incident's records are listed in order. */
function repeatsVerdict({ statements }: Contents): boolean {
  const records = statements.flatMap(({ content }) =>
    content.predicateType === INCIDENT_PREDICATE_TYPE ? [content.predicate] : [],
  );
  return records.some(
    ({ step, verdict }, at) => step === 'update' && verdict === records[at - 1]?.verdict,
  );
}

const hasOverlap = ({ rounds }: IncidentPredicate): boolean =>
  rounds.some(({ openedAt }, at) => openedAt < (rounds[at - 1]?.closedAt ?? ''));

function needsFormat5(file: Partial<ReportFile> | Partial<Bundle>): boolean {
  const contents = contentsOf(file);
  return (
    hasFieldSince5('report' in file ? ReportFile : Bundle, file) ||
    contents.statements.some(({ schema, content }) => hasFieldSince5(schema, content)) ||
    NEW_IN_5.some((isUsed) => isUsed(contents)) ||
    hasRing(file, (ring) => hasFieldSince5(KeyRing, ring))
  );
}

export type FileContent = Omit<ReportFile, 'mediaType'> | Omit<Bundle, 'mediaType'>;
/** Indexed by format, from 1. */
export type MediaTypes = readonly [string, string, string, string, string, string, string];

/** Whether a list is longer than verifiers of format 5 accept. */
function outgrowsFormat5(file: FileContent): boolean {
  const incidents: readonly IncidentEvidence[] = 'report' in file ? file.incidents : [file];
  return (
    file.keyrings.length > 256 ||
    (file.older?.places.length ?? 0) > 8_192 ||
    incidents.some(({ seenNotes }) => seenNotes.length > 64)
  );
}

/** Picks the media type of the format that the content needs. */
export function mediaTypeFor(
  [first, second, third, fourth, fifth, sixth, seventh]: MediaTypes,
  file: FileContent,
): string {
  const stated = statedIn('report' in file ? file.report : undefined);
  const incidents: readonly IncidentEvidence[] = 'report' in file ? file.incidents : [file];
  const hasNewSetting = incidents.some(({ definitions }) => hasSettingSince7(definitions));
  if (hasNewSetting || stated?.unobserved !== undefined) return seventh;
  if (file.keyrings.some(isDifference) || outgrowsFormat5(file)) return sixth;
  if (needsFormat5(file)) return fifth;
  const { keyringProofs, timestamps } = file;
  const isDated = incidents.some((one) => one.rules !== undefined || one.timestamps !== undefined);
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
