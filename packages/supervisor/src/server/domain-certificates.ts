/**
 * Certificates for the custom domains of status pages. The coordinator lists the domains in a folder, and
 * serves what is put there: `DOMAIN.pem` holds key and chain, and `DOMAIN.failure` why an order failed.
 */
import { generateKeyPairSync } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { AcmeSettings } from './acme.ts';
import { RENEW_WITH_SHARE_LEFT, orderChain, shareLeft } from './api-certificate.ts';
import type { CertificateFiles } from './certificate.ts';
import { DOMAIN_LIST } from './domain-list.ts';

const DOMAIN = /^[a-z0-9][a-z0-9.-]+$/;

/**
 * Orders what is missing or due, and deletes what is no longer listed. Returns the failures as `DOMAIN: reason`.
 * Authorities limit failed attempts, so a failed order is repeated only with `isRetry`, and not while it is `resting`.
 */
export async function ensureDomainCertificates(
  files: CertificateFiles,
  acme: AcmeSettings,
  isRetry: boolean,
  resting: readonly string[] = [],
): Promise<string[]> {
  const listed = await readIfExists(join(files.domains, DOMAIN_LIST));
  if (listed === null) return [];
  const domains = listed.split('\n').filter((line) => DOMAIN.test(line));
  for (const name of await readdir(files.domains)) {
    const [, domain] = /^(.+)\.(?:pem|failure)$/.exec(name) ?? [];
    if (domain !== undefined && !domains.includes(domain)) await rm(join(files.domains, name));
  }
  const failures: string[] = [];
  for (const domain of domains) {
    const failureFile = join(files.domains, `${domain}.failure`);
    const mayRetry = isRetry && !resting.includes(domain);
    if (!mayRetry && (await readIfExists(failureFile)) !== null) continue;
    try {
      await ensureOne(files, domain, acme);
      await rm(failureFile, { force: true });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      await writeAtomically(failureFile, reason, 0o644);
      failures.push(`${domain}: ${reason}`);
    }
  }
  return failures;
}

/** Each has a key of its own: agents pin the server's. */
async function ensureOne(
  files: CertificateFiles,
  domain: string,
  acme: AcmeSettings,
): Promise<void> {
  const file = join(files.domains, `${domain}.pem`);
  const both = await readIfExists(file);
  if (both !== null && isFresh(both, domain)) return;
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  await writeAtomically(file, `${key}\n${await orderChain(files, domain, key, acme)}`, 0o600);
}

function isFresh(both: string, domain: string): boolean {
  try {
    return shareLeft(both, domain, both) > RENEW_WITH_SHARE_LEFT;
  } catch {
    // A damaged file is replaced.
    return false;
  }
}
