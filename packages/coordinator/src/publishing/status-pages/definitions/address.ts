/** The public URL of a page. */
import type { StatusPage } from '@trustmonitor/protocol';

/** Ends with a slash. */
export function addressOf(
  { id, domain }: Pick<StatusPage, 'id' | 'domain'>,
  publicUrl: string,
): string {
  if (domain !== undefined) return `https://${domain}/`;
  return `${publicUrl.replace(/\/$/, '')}/status/${id}/`;
}
