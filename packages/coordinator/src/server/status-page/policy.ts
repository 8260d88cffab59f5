/** The content security policy of a page: only its own files and its logo. */
import type { StatusPage } from '@trustmonitor/protocol';
import { ownLogoOf } from './logo.ts';

/** For the document's meta tag, so that it applies on any host. */
export function policyOf({ logo }: Pick<StatusPage, 'logo'>): string {
  const isElsewhere = logo !== undefined && ownLogoOf({ logo }) === null;
  const images = isElsewhere ? ` ${new URL(logo).origin}` : '';
  return (
    `default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; ` +
    `img-src 'self'${images}; base-uri 'none'; form-action 'none'`
  );
}

/** For the response header, which can also forbid framing. */
export const servedPolicyOf = (page: Pick<StatusPage, 'logo'>): string =>
  `${policyOf(page)}; frame-ancestors 'none'`;
