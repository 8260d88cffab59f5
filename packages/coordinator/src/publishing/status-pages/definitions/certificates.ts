/**
 * The coordinator's side of `TM_TLS_DOMAINS_DIR`: it lists the custom domains that need a certificate, and
 * reports what the server's ACME client has made of them. The TLS listener serves the certificates.
 */
import { X509Certificate } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DomainCertificate, StatusPage } from '@trustmonitor/protocol';

const readIfThere = (file: string): Promise<string | null> =>
  readFile(file, 'utf8').catch(() => null);

/** Returns a function that writes the list when it has changed. */
export function domainListIn(folder: string): (domains: readonly string[]) => Promise<void> {
  const file = join(folder, 'domains.txt');
  let written: string | null = null;
  let queue = Promise.resolve();
  const write = async (text: string): Promise<void> => {
    if (text === written) return;
    await writeFile(`${file}.${process.pid}`, text);
    await rename(`${file}.${process.pid}`, file);
    written = text;
  };
  return (domains) => {
    const text = domains
      .toSorted()
      .map((domain) => `${domain}\n`)
      .join('');
    queue = queue.catch(() => undefined).then(() => write(text));
    return queue;
  };
}

export async function readCertificate(
  { domain, draft }: StatusPage,
  folder: string | undefined,
  nowMs: number,
): Promise<DomainCertificate> {
  if (folder === undefined || domain === undefined || draft === true) {
    return { state: 'unmanaged', expiresAt: null, error: null };
  }
  const pem = await readIfThere(join(folder, `${domain}.pem`));
  const error = await readIfThere(join(folder, `${domain}.failure`));
  const endMs = pem === null ? null : Date.parse(new X509Certificate(pem).validTo);
  const expiresAt = endMs === null ? null : new Date(endMs).toISOString();
  if (endMs !== null && endMs > nowMs) return { state: 'issued', expiresAt, error };
  return { state: error === null ? 'pending' : 'failed', expiresAt, error };
}
