/** Join tokens: `tmj_<secret>_<claims>_<checksum>`, so that a scanner can find one in a leak. */
import { hashToken, newSecret } from '../../platform/runtime/token.ts';
import { JOIN_TOKEN_PATTERN, type JoinTokenClaims } from '@trustmonitor/protocol';

export function newJoinToken(claims: JoinTokenClaims, secret = newSecret()): string {
  const body = `${secret}_${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
  return `tmj_${body}_${joinTokenHash(body).slice(0, 8)}`;
}

/** The digest that is stored, and that the agent's request refers to. */
export const joinTokenHash = hashToken;

/** Only an agent of an earlier release sends a reusable token with its seed. */
export function hasSeed(token: string): boolean {
  const [, claims = ''] = new RegExp(JOIN_TOKEN_PATTERN).exec(token) ?? [];
  return Buffer.from(claims, 'base64url').includes('"seed":');
}
