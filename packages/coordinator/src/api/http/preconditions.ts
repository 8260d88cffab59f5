/** `If-Match` and `If-None-Match` (RFC 9110 section 13), which prevent lost updates. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import Type from 'typebox';
import type { IncomingHttpHeaders } from 'node:http';
import { digestOfState } from '../../platform/runtime/state-digest.ts';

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
  if (match === '*' ? etag !== null : listOf(match).includes(etag ?? '')) return;
  throw new TrustMonitorError('conflict', `${what} has changed since it was read`, {
    hint: etag === null ? 'It does not exist.' : `Its ETag is ${etag}: read it again, then write.`,
  });
}

/** A partial update needs `If-Match`, with an ETag or `*`. */
export function requireCondition(headers: IncomingHttpHeaders): void {
  if (headers['if-match'] !== undefined) return;
  throw new TrustMonitorError('precondition.required', 'If-Match is missing', {
    hint: 'Send the ETag that you read, or "If-Match: *" to update unconditionally.',
  });
}

function listOf(header: string): string[] {
  const tags = header.split(',').map((tag) => tag.trim());
  if (tags.every((tag) => /^"[\x21\x23-\x7e]{1,100}"$/.test(tag))) return tags;
  throw new TrustMonitorError('input.malformed', `If-Match: ${header} is not a valid ETag`);
}
