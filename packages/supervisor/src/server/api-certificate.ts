/**
 * The API's certificate: from ACME if that is configured and works, otherwise self-issued. Both
 * certify the same key, so switching between them does not break agents' pins.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { AcmeSettings } from './acme.ts';
import { isFor, type CertificateFiles } from './certificate.ts';

/** A share rather than a fixed time, because CAs keep shortening lifetimes. */
export const RENEW_WITH_SHARE_LEFT = 1 / 3;

/** Returns the error of a failed order, which is also saved for `doctor`, or null. While `isResting`, it orders nothing. */
export async function ensureApiCertificate(
  files: CertificateFiles,
  host: string,
  acme: AcmeSettings | null,
  isResting = false,
): Promise<string | null> {
  const key = await readFile(files.key, 'utf8');
  const ordered = acme === null ? null : await readIfExists(files.acmeCertificate);
  const left = ordered === null ? 0 : shareLeft(ordered, host, key);
  await serve(
    files,
    ordered !== null && left > 0 ? ordered : await readFile(files.certificate, 'utf8'),
  );
  if (acme !== null && left <= RENEW_WITH_SHARE_LEFT) {
    if (isResting) return null;
    try {
      await writeAtomically(files.acmeFailure, 'the order is in progress', 0o644);
      const chain = await orderChain(files, host, key, acme);
      await writeAtomically(files.acmeCertificate, chain, 0o644);
      await serve(files, chain);
    } catch (error) {
      const reason = `${acme.directoryUrl}: ${error instanceof Error ? error.message : String(error)}`;
      await writeAtomically(files.acmeFailure, reason, 0o644);
      return reason;
    }
  }
  await rm(files.acmeFailure, { force: true });
  return null;
}

/** Rejects with the authority's error. */
export async function orderChain(
  files: CertificateFiles,
  host: string,
  key: string,
  acme: AcmeSettings,
): Promise<string> {
  const { orderCertificate } = await import('./acme.ts');
  const chain = await orderCertificate({ ...acme, host, key, accountKeyFile: files.acmeKey });
  if (shareLeft(chain, host, key) <= 0) throw new Error(`its certificate is not valid for ${host}`);
  return chain;
}

async function serve({ apiCertificate }: CertificateFiles, chain: string): Promise<void> {
  if ((await readIfExists(apiCertificate)) !== chain)
    await writeAtomically(apiCertificate, chain, 0o644);
}

/** The remaining share of its lifetime; 0 or less if it is unusable. */
export function shareLeft(chain: string, host: string, key: string): number {
  const certificate = new X509Certificate(chain);
  if (!isFor(certificate, host) || !certificate.checkPrivateKey(createPrivateKey(key))) return 0;
  const endMs = Date.parse(certificate.validTo);
  return (endMs - Date.now()) / (endMs - Date.parse(certificate.validFrom));
}
