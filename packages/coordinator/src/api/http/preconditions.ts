/** `If-Match` and `If-None-Match` (RFC 9110 section 13), which prevent lost updates. */
import { IF_MATCH_POINTER, TrustMonitorError } from '@trustmonitor/protocol';
import Type from 'typebox';
import type { IncomingHttpHeaders } from 'node:http';
import { digestOfState } from '../../platform/runtime/state-digest.ts';

const ENTITY_TAG = /^(?:W\/)?"[\x21\x23-\x7e]{1,100}"$/;
const CODING_SUFFIX = /^(?:--?(?:gzip|br|zstd|deflate))*"$/;

/** For `schema.headers` of routes that write. Other headers are allowed. */
export const PreconditionHeaders = Type.Object({
  'if-match': Type.Optional(Type.String({ maxLength: 200, description: 'An ETag, or `*`.' })),
  'if-none-match': Type.Optional(
    Type.String({ pattern: '^\\*$', description: '`*`: only if it does not exist yet.' }),
  ),
});

export const etagOfState = (state: unknown): string => `"${digestOfState(state).slice(0, 32)}"`;

/** Throws `conflict` (412) if a precondition fails. `etag` is null for a missing resource. */
export function requireUnchanged(
  headers: IncomingHttpHeaders,
  etag: string | null,
  what: string,
): void {
  const match = headers['if-match'];
  if (headers['if-none-match'] !== undefined && etag !== null) {
    throw new TrustMonitorError('conflict', `${what} already exists`);
  }
  if (match === undefined) return;
  if (match !== '*' && !splitTags(match).every((tag) => ENTITY_TAG.test(tag))) {
    throw new TrustMonitorError('input.malformed', `If-Match: ${match} is not a valid ETag`, {
      hint: 'Send the ETag as you read it, with its quotes, such as "1".',
    });
  }
  if (etag !== null && namesVersion(match, etag)) return;
  const message = `${what} has changed since it was read`;
  throw new TrustMonitorError('conflict', message, {
    hint: etag === null ? 'It does not exist.' : `Its ETag is ${etag}: read it again, then write.`,
    fields: [{ pointer: IF_MATCH_POINTER, detail: message }],
  });
}

/** A partial update needs `If-Match`, with an ETag or `*`. */
export function requireCondition(headers: IncomingHttpHeaders): void {
  if (headers['if-match'] !== undefined) return;
  throw new TrustMonitorError('precondition.required', 'If-Match is missing', {
    hint: 'Send the ETag that you read, or "If-Match: *" to update unconditionally.',
  });
}

/** Whether a GET can be answered with 304. */
export const isNotModified = (headers: IncomingHttpHeaders, etag: string): boolean =>
  namesVersion(headers['if-none-match'] ?? '', etag);

/**
 * A proxy that compresses turns `"1"` into `W/"1"` (nginx, Cloudflare) or `"1-gzip"` (Caddy, Apache). Our tags name a
 * version and not its bytes, so these count too, although RFC 9110 has `If-Match` compare strongly.
 */
function namesVersion(header: string, etag: string): boolean {
  if (header === '*') return true;
  const opening = etag.slice(0, -1);
  return splitTags(header)
    .map((tag) => tag.replace(/^W\//, ''))
    .some((tag) => tag.startsWith(opening) && CODING_SUFFIX.test(tag.slice(opening.length)));
}

const splitTags = (header: string): string[] => header.split(',').map((tag) => tag.trim());
