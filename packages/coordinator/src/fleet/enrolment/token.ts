/** Join tokens: `tmj_<secret>_<claims>_<checksum>`, so that a scanner can find one in a leak. */
import { hashToken, newSecret } from '../../platform/runtime/token.ts';
import type { JoinTokenClaims } from '@trustmonitor/protocol';

export function newJoinToken(claims: JoinTokenClaims): string {
  const body = `${newSecret()}_${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
  return `tmj_${body}_${joinTokenHash(body).slice(0, 8)}`;
}

/** The digest that is stored, and that the agent's request refers to. */
export const joinTokenHash = hashToken;
