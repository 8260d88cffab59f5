/** Writes a bundle or a report, in the oldest format that holds its content. */
import { canonicalBytes } from '../canonical.ts';
import { concat } from '../encoding/bytes.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { mediaTypeFor, type FileContent, type MediaTypes } from './media-type.ts';

/** Canonical JSON and a line break. */
export function writeEvidenceFile(mediaTypes: MediaTypes, content: FileContent): Uint8Array {
  const mediaType = mediaTypeFor(mediaTypes, content);
  return concat(canonicalBytes({ ...content, mediaType }), encodeUtf8('\n'));
}
