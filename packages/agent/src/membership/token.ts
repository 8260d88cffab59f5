/** Reads the claims of a join token. */
import { createHash } from 'node:crypto';
import {
  JOIN_TOKEN_PATTERN,
  JoinTokenClaims,
  TrustMonitorError,
  parserOf,
} from '@trustmonitor/protocol';

const parser = parserOf(JoinTokenClaims, 'config.invalid');

/** Null for a token of an older coordinator. Throws `config.invalid` for one that is damaged. */
export function claimsOf(token: string): JoinTokenClaims | null {
  const match = new RegExp(JOIN_TOKEN_PATTERN).exec(token);
  if (match === null) throw damaged();
  if (match[1] === undefined) return null;
  const cut = token.lastIndexOf('_');
  const checksum = createHash('sha256').update(token.slice('tmj_'.length, cut)).digest('hex');
  if (!checksum.startsWith(token.slice(cut + 1))) throw damaged();
  const claims = parser.parseJson(Buffer.from(match[1], 'base64url').toString(), 'the join token');
  if (!URL.canParse(claims.url)) throw damaged();
  return claims;
}

function damaged(): TrustMonitorError {
  return new TrustMonitorError('config.invalid', 'the join token is incomplete or mistyped', {
    hint: 'Copy the whole line that begins with tmj_ from `trustmonitor agents invite`.',
  });
}
