/** The one line that installs an agent, and what it pins. */
import { X509Certificate, createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { JoinTokenClaims } from '@trustmonitor/protocol';
import type { CoordinatorConfig } from '../../config.ts';

export type InstallerSettings = Pick<CoordinatorConfig, 'publicUrl' | 'tls' | 'authoritiesFile'>;

/**
 * `sha256//...` as curl takes it: the key of the API's certificate, where an authority of one's own has
 * signed it. Null where a public one has: then the name is enough.
 */
export async function pinOf({ tls, authoritiesFile }: InstallerSettings): Promise<string | null> {
  if (!tls || !authoritiesFile) return null;
  const chain = await certificatesIn(tls.certFile);
  const authorities = await certificatesIn(authoritiesFile);
  const [certificate] = chain;
  const isPrivate = chain.some((link) =>
    authorities.some((authority) => link.checkIssued(authority)),
  );
  if (certificate === undefined || !isPrivate) return null;
  const key = certificate.publicKey.export({ type: 'spki', format: 'der' });
  return `sha256//${createHash('sha256').update(key).digest('base64')}`;
}

/** What `/install/ca.pem` serves. */
export async function authoritiesOf({ authoritiesFile }: InstallerSettings): Promise<string> {
  return (await certificatesIn(authoritiesFile)).map(String).join('');
}

export async function claimsFor(
  settings: InstallerSettings,
  region: string,
): Promise<JoinTokenClaims> {
  const authorities = await authoritiesOf(settings);
  const ca = createHash('sha256').update(authorities).digest('base64url');
  return { url: new URL(settings.publicUrl).origin, region, ...(authorities !== '' && { ca }) };
}

/** Nothing else of a PEM file, which may hold a private key, too. */
async function certificatesIn(file: string | null | undefined): Promise<X509Certificate[]> {
  // Node goes on without a file of authorities that is missing.
  const text = file ? await readFile(file, 'utf8').catch(() => '') : '';
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/**
 * The token goes through a pipe, from a command that is part of the shell: it is on no command line, which
 * every user of the machine can read.
 */
export async function installLine(settings: InstallerSettings, token: string): Promise<string> {
  const pin = await pinOf(settings);
  const curl = pin === null ? 'curl -fsS' : `curl -fsSk --pinnedpubkey '${pin}'`;
  return `(${curl} ${settings.publicUrl}/install && echo join ${token}) | sudo sh`;
}
