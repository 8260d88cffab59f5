/** Reads and rewrites the claims of a join token. */
import { hash } from 'node:crypto';
import {
  JOIN_TOKEN_PATTERN,
  JoinTokenClaims,
  TrustMonitorError,
  parserOf,
} from '@trustmonitor/protocol';

const parser = parserOf(JoinTokenClaims, 'config.invalid');
const PREFIX = 'tmj_';
const SECRET_LENGTH = 43;

/** Null for a token of an older coordinator. Throws `config.invalid` for one that is damaged. */
export function claimsOf(token: string): JoinTokenClaims | null {
  const match = new RegExp(JOIN_TOKEN_PATTERN).exec(token);
  if (match === null) throw damaged();
  if (match[1] === undefined) return null;
  const cut = token.lastIndexOf('_');
  if (token !== withChecksum(token.slice(PREFIX.length, cut))) throw damaged();
  const claims = parser.parseJson(Buffer.from(match[1], 'base64url').toString(), 'the join token');
  if (!URL.canParse(claims.url)) throw damaged();
  return claims;
}

/** A reusable token with another seed. Without one, it is the token as the server knows it. */
export function withSeed(token: string, seed: string | undefined): string {
  const secret = token.slice(PREFIX.length, PREFIX.length + SECRET_LENGTH);
  const claims = JSON.stringify({ ...claimsOf(token), seed });
  return withChecksum(`${secret}_${Buffer.from(claims).toString('base64url')}`);
}

const withChecksum = (body: string): string =>
  `${PREFIX}${body}_${hash('sha256', body).slice(0, 8)}`;

function damaged(): TrustMonitorError {
  return new TrustMonitorError('config.invalid', 'the join token is incomplete or mistyped', {
    hint: 'Copy the whole line that begins with tmj_ from `trustmonitor agents add`.',
  });
}
