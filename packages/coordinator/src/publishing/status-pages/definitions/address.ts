/** The public URL of a page. */
import { pagePath, type StatusPage } from '@trustmonitor/protocol';

/** Ends with a slash. */
export function addressOf(
  { domain, ...page }: Pick<StatusPage, 'id' | 'domain' | 'access' | 'listed' | 'linkKey'>,
  publicUrl: string,
): string {
  if (domain !== undefined) return `https://${domain}/`;
  return publicUrl.replace(/\/$/, '') + pagePath(page);
}
