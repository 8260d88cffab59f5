/** The file in which the coordinator lists the custom domains of status pages. */
import { watch } from 'node:fs';
import { ensurePrivateFolder } from '@trustmonitor/cli-base/data-folder/files';
import type { CertificateFiles } from './certificate.ts';

export const DOMAIN_LIST = 'domains.txt';

/** Calls `onChange` whenever the coordinator has changed the list. */
export async function watchDomains(
  { domains }: CertificateFiles,
  onChange: () => void,
  signal: AbortSignal,
): Promise<void> {
  await ensurePrivateFolder(domains);
  watch(domains, { signal, persistent: false }, (_event, name) => {
    if (name === DOMAIN_LIST) onChange();
    // The hourly renewal reads the list too.
  }).on('error', () => undefined);
}
