/** Parses the file, checking size, UTF-8, canonical form and schema. */
import {
  Bundle,
  ReportFile,
  isTrustMonitorError,
  parserOf,
  BUNDLE_MEDIA_TYPES,
  REPORT_MEDIA_TYPES,
  type IncidentEvidence,
  type KeyRingEvidence,
} from '@trustmonitor/protocol';
import { mediaTypeFor, statedIn } from '../bundle/media-type.ts';
import { parseCanonicalText, parseJson } from '../canonical.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import { MAX_BUNDLE_BYTES, MAX_DEPTH } from '../limits.ts';
import { CheckFailed, checked, type Checked } from './report.ts';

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
  const value = readCanonical(bytes, BUNDLE_MEDIA_TYPES, 'the bundle');
  const bundle = bundleParser.parse(value, 'the bundle');
  requireFormat(bundle, BUNDLE_MEDIA_TYPES, [bundle]);
  return checked(bundle, sizeOf(bytes));
}

export function checkReportFormat(bytes: Uint8Array): Checked<ReportFile> {
  const value = readCanonical(bytes, REPORT_MEDIA_TYPES, 'the report');
  const report = reportParser.parse(value, 'the report');
  // A statement that cannot be read has no format, and fails the check of its signature.
  if (statedIn(report.report) !== null) requireFormat(report, REPORT_MEDIA_TYPES, report.incidents);
  return checked(report, sizeOf(bytes));
}

/** A file must declare the oldest format that has all its fields and check types. */
function requireFormat(
  file: KeyRingEvidence & { readonly mediaType: string },
  mediaTypes: readonly [string, string, string, string],
  incidents: readonly IncidentEvidence[],
): void {
  const isProven = file.keyringProofs !== undefined;
  const isDated = incidents.some(({ openProof }) => openProof !== undefined);
  const isRight = mediaTypeFor(mediaTypes, file, incidents) === file.mediaType;
  if (!isRight || (isDated && !isProven)) {
    const format = mediaTypes.indexOf(file.mediaType) + 1;
    throw new CheckFailed(`the fields are not those of format ${format}`);
  }
}

/** Goes by the declared media type; nothing is verified. */
export function isReportFile(bytes: Uint8Array): boolean {
  try {
    return /^application\/vnd\.trustmonitor\.report\.v/.test(String(mediaTypeOf(readText(bytes))));
  } catch (error) {
    if (error instanceof NotABundle) return false;
    throw error;
  }
}

const sizeOf = (bytes: Uint8Array): string => `${bytes.length} bytes of canonical JSON`;

/** `mediaTypes` is indexed by format, from 1. */
function readCanonical(
  bytes: Uint8Array,
  mediaTypes: readonly [string, ...string[]],
  what: string,
): unknown {
  const text = readText(bytes);
  // Distinguishes an unrelated file from an invalid one.
  const found = mediaTypeOf(text);
  if (!mediaTypes.includes(String(found))) {
    const [first] = mediaTypes;
    const later = versionOf(found);
    if (later !== null && found === first.replace('.v1+', `.v${later}+`)) {
      throw newerFormat(later, mediaTypes.length);
    }
    throw new NotABundle(`the file's mediaType is not ${first}`);
  }
  return parseCanonicalText(text, MAX_DEPTH, what);
}

function readText(bytes: Uint8Array): string {
  if (bytes.length > MAX_BUNDLE_BYTES) {
    throw new NotABundle(`the file has ${bytes.length} bytes; the limit is ${MAX_BUNDLE_BYTES}`);
  }
  const text = notABundleUnless(() => decodeUtf8(bytes, 'the file'));
  // One line break at the end is allowed, as editors and shells like it; nothing else is.
  return text.endsWith('\n') ? text.slice(0, -1) : text;
}

function versionOf(mediaType: unknown): number | null {
  const [, version] = /\.v([1-9]\d{0,3})\+json$/.exec(String(mediaType)) ?? [];
  return version === undefined ? null : Number(version);
}

function mediaTypeOf(text: string): unknown {
  const value = notABundleUnless(() => parseJson(text, 'the file'));
  if (typeof value !== 'object' || value === null || !('mediaType' in value)) {
    throw new NotABundle('the file is JSON, but not an evidence bundle');
  }
  return value.mediaType;
}

function notABundleUnless<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (isTrustMonitorError(error)) throw new NotABundle(error.message, { cause: error });
    throw error;
  }
}
