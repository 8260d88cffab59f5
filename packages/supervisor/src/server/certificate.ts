/** Creates and renews the server's private CA and its certificate for the broker and the API. */
import { DAY_MS } from '@trustmonitor/protocol';
import {
  hasKeyIdentifiers,
  identityOf,
  makeAuthority,
  makeCertificate,
  reissueAuthority,
  type Identity,
} from '@trustmonitor/servers';
import { X509Certificate } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import {
  ensurePrivateFolder,
  readIfExists,
  writeAtomically,
} from '@trustmonitor/cli-base/data-folder/files';
import { addFormerName, formerNames } from './former-names.ts';

const LOOPBACK = ['localhost', '127.0.0.1', '::1'];
const LIFETIME_DAYS = 397;
const RENEW_BEFORE_DAYS = 60;
const AUTHORITY = 'TrustMonitor server authority';

export type CertificateFiles = ReturnType<typeof certificateFiles>;

export function certificateFiles(dataDirectory: string) {
  const at = (name: string): string => join(dataDirectory, 'tls', name);
  return {
    authority: at('ca.pem'),
    authorityKey: at('ca.key'),
    certificate: at('server.pem'),
    key: at('server.key'),
    /** Served by the API: a copy of `certificate` or `acmeCertificate`. */
    apiCertificate: at('api.pem'),
    formerNames: at('former-names.json'),
    /** `key` and `certificate` in one file, for the API; only while there are former names. */
    fallback: at('fallback.pem'),
    acmeCertificate: at('acme.pem'),
    acmeKey: at('acme-account.key'),
    /** The error of the last order; deleted after a successful one. */
    acmeFailure: at('acme-failure.txt'),
    /** The folder for the custom domains of status pages. */
    domains: at('domains'),
  };
}

/** Returns true if it issued a new certificate. The key is reused, because agents pin it.
 * When the host has changed, the old one becomes a former name, which certificates keep for a while. */
export async function ensureCertificate(files: CertificateFiles, host: string): Promise<boolean> {
  const authority = await ensureAuthority(files);
  const before = await load(files.certificate, files.key, host);
  const issuedTo =
    before && /^CN=(.+)$/m.exec(new X509Certificate(before.certificate).subject)?.[1];
  if (issuedTo && issuedTo !== host) await addFormerName(files.formerNames, issuedTo);
  const former = await formerNames(files.formerNames, host);
  const names = [...new Set([host, ...former, ...LOOPBACK])];
  if (before !== null && issuedTo === host && isGood(before.certificate, names)) return false;
  const made = makeCertificate({
    commonName: host,
    names,
    issuer: authority,
    validForDays: LIFETIME_DAYS,
    ...(before === null ? {} : { keyOf: before }),
  });
  if (former.length === 0) await rm(files.fallback, { force: true });
  else await writeAtomically(files.fallback, `${made.key}\n${made.certificate}`, 0o600);
  await save(files.certificate, files.key, made);
  return true;
}

/** The installer's copy, `server-ca.pem`, must stay as it is: join tokens name its digest, some for a year. */
async function ensureAuthority(files: CertificateFiles): Promise<Identity> {
  const stored = await load(files.authority, files.authorityKey, AUTHORITY);
  if (stored !== null && hasKeyIdentifiers(stored.certificate)) return stored;
  const made = stored === null ? makeAuthority(AUTHORITY) : reissueAuthority(stored);
  return save(files.authority, files.authorityKey, made);
}

/** Without the brackets of an IPv6 address. */
export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');

export function isFor(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
}

function isGood(pem: string, names: readonly string[]): boolean {
  const certificate = new X509Certificate(pem);
  const leftDays = (Date.parse(certificate.validTo) - Date.now()) / DAY_MS;
  // One that was issued while the clock was ahead is not valid yet.
  const hasBegun = Date.parse(certificate.validFrom) <= Date.now();
  const hasNames =
    names.every((name) => isFor(certificate, name)) &&
    certificate.subjectAltName?.split(', ').length === names.length;
  return hasNames && hasKeyIdentifiers(pem) && hasBegun && leftDays > RENEW_BEFORE_DAYS;
}

async function load(file: string, keyFile: string, name: string): Promise<Identity | null> {
  const [certificate, key] = await Promise.all([readIfExists(file), readIfExists(keyFile)]);
  return certificate === null || key === null ? null : identityOf(certificate, key, name);
}

/** The key first: a certificate without its key would never be replaced. */
async function save(file: string, keyFile: string, made: Identity): Promise<Identity> {
  await ensurePrivateFolder(dirname(keyFile));
  await writeAtomically(keyFile, made.key, 0o600);
  await writeAtomically(file, made.certificate, 0o644);
  return made;
}
