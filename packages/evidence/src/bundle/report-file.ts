/** Builds uptime report files. */
import { REPORT_MEDIA_TYPES, type ReportFile } from '@trustmonitor/protocol';
import { mediaTypeFor } from './media-type.ts';
import { canonicalBytes } from '../canonical.ts';
import { concat } from '../encoding/bytes.ts';
import { encodeUtf8 } from '../encoding/text.ts';

/** The file's bytes: canonical JSON and a line break. The same parts give the same bytes. */
export function buildReportFile(parts: Omit<ReportFile, 'mediaType'>): Uint8Array {
  const mediaType = mediaTypeFor(REPORT_MEDIA_TYPES, parts);
  const file: ReportFile = { mediaType, ...parts };
  return concat(canonicalBytes(file), encodeUtf8('\n'));
}
