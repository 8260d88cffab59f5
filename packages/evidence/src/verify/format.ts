/** Parses the file, checking its limits, media type and schema. */
import {
  Bundle,
  MAX_RING_VERSIONS,
  ReportFile,
  isTrustMonitorError,
  parserOf,
  BUNDLE_MEDIA_TYPES,
  REPORT_MEDIA_TYPES,
  type IncidentEvidence,
} from '@trustmonitor/protocol';
import { mediaTypeFor, statedIn, type MediaTypes } from '../bundle/media-type.ts';
import { readEvidenceFile } from '../bundle/read.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';

const bundleParser = parserOf(Bundle, 'message.malformed');
const reportParser = parserOf(ReportFile, 'message.malformed');

/** Thrown for a file that is not a bundle: not text, not JSON, or of another media type. */
export class NotABundle extends CheckFailed {}

/** For a file that may be valid, but is too new for this release. */
export const newerFormat = (format: number, known: number): CheckFailed =>
  new CheckFailed(
    `this file is of format ${format}, this verifier reads up to ${known}: update it`,
  );

export function checkFormat(bytes: Uint8Array): Checked<Bundle> {
  const { value, detail } = read(bytes, BUNDLE_MEDIA_TYPES);
  const bundle = bundleParser.parse(value, 'the evidence file');
  requireFormat(bundle, BUNDLE_MEDIA_TYPES, [bundle]);
  return checked(bundle, detail);
}

export function checkReportFormat(bytes: Uint8Array): Checked<ReportFile> {
  const { value, detail } = read(bytes, REPORT_MEDIA_TYPES);
  const report = reportParser.parse(value, 'the report');
  // A statement that cannot be read has no format, and fails the check of its signature.
  if (statedIn(report.report) !== null) requireFormat(report, REPORT_MEDIA_TYPES, report.incidents);
  return checked(report, detail);
}

/** A file must declare the oldest format that has all its fields and check types. */
function requireFormat(
  file: Bundle | ReportFile,
  mediaTypes: MediaTypes,
  incidents: readonly IncidentEvidence[],
): void {
  const isProven = file.keyringProofs !== undefined;
  const isDated = incidents.some(({ openProof }) => openProof !== undefined);
  const isRight = mediaTypeFor(mediaTypes, file) === file.mediaType;
  if (!isRight || (isDated && !isProven)) {
    const format = mediaTypes.indexOf(file.mediaType) + 1;
    throw new CheckFailed(`the fields are not those of format ${format}`);
  }
}

/** Goes by the declared media type; nothing is verified. */
export function isReportFile(bytes: Uint8Array): boolean {
  try {
    const { value } = notABundleUnless(() => readEvidenceFile(bytes));
    return /^application\/vnd\.trustmonitor\.report\.v/.test(mediaTypeOf(value));
  } catch (error) {
    if (error instanceof NotABundle) return false;
    throw error;
  }
}

/** `mediaTypes` is indexed by format, from 1. */
function read(bytes: Uint8Array, mediaTypes: MediaTypes): Checked<unknown> {
  const { value, isAsIssued } = notABundleUnless(() => readEvidenceFile(bytes));
  // Distinguishes an unrelated file from an invalid one.
  const found = mediaTypeOf(value);
  if (!mediaTypes.includes(found)) {
    const [first] = mediaTypes;
    const later = versionOf(found);
    if (later !== null && found === first.replace('.v1+', `.v${later}+`)) {
      throw newerFormat(later, mediaTypes.length);
    }
    throw new NotABundle(`the file's mediaType is not ${first}`);
  }
  requireFewRings(value);
  const spelling = isAsIssued ? 'canonical JSON' : 'JSON, reformatted since it was issued';
  return checked(value, `${bytes.length} bytes of ${spelling}`);
}

/** Before the schema, which takes seconds to list the faults of so many. */
function requireFewRings(file: unknown): void {
  const { keyrings } = file as { readonly keyrings?: unknown };
  if (Array.isArray(keyrings) && keyrings.length > MAX_RING_VERSIONS)
    throw new CheckFailed(
      `the file has ${keyrings.length} key rings; the limit is ${MAX_RING_VERSIONS}`,
    );
}

function versionOf(mediaType: string): number | null {
  const [, version] = /\.v([1-9]\d{0,3})\+json$/.exec(mediaType) ?? [];
  return version === undefined ? null : Number(version);
}

function mediaTypeOf(value: unknown): string {
  if (typeof value !== 'object' || value === null || !('mediaType' in value)) {
    throw new NotABundle('the file is JSON, but not an evidence file');
  }
  return typeof value.mediaType === 'string' ? value.mediaType : '';
}

function notABundleUnless<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (isTrustMonitorError(error)) throw new NotABundle(error.message, { cause: error });
    throw error;
  }
}
