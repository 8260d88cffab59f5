/** Builds uptime report files. */
import { REPORT_MEDIA_TYPES, type ReportFile } from '@trustmonitor/protocol';
import { writeEvidenceFile } from './write.ts';

/** The file's bytes: canonical JSON and a line break. The same parts give the same bytes. */
export function buildReportFile(parts: Omit<ReportFile, 'mediaType'>): Uint8Array {
  return writeEvidenceFile(REPORT_MEDIA_TYPES, parts);
}
