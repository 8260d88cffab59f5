/**
 * The server's private certificate authority, which the join token names by its digest. It is trusted for the API
 * and the broker, never for monitored targets. A file in `NODE_EXTRA_CA_CERTS` takes its place.
 */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defaultAuthorities } from '@trustmonitor/outbound';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { writeDataFile } from '../data-directory.ts';
import { getUnverified, urlAt } from './api.ts';

const fileIn = (dataDirectory: string): string => join(dataDirectory, 'server-ca.pem');

/** Node.js reads this variable itself, and ignores it for a connection that names its authorities. */
const isOverridden = (): boolean => existsSync(process.env['NODE_EXTRA_CA_CERTS'] ?? '');

/** PEM; null if none is needed. Throws `join.refused` or `api.unreachable`. */
export async function fetchAuthority(
  apiUrl: string,
  digest: string | undefined,
): Promise<string | null> {
  if (digest === undefined || isOverridden()) return null;
  const url = urlAt(apiUrl, '/install/ca.pem');
  const pem = await getUnverified(url);
  if (hash('sha256', pem, 'base64url') === digest) return pem;
  throw new TrustMonitorError(
    'join.refused',
    `${url.origin} has another certificate authority than the token names`,
    {
      where: url.href,
      hint: 'The token was not sent. If the server’s authority has changed, create a new token.',
    },
  );
}

/** Throws `data.unwritable`. */
export async function writeAuthority(dataDirectory: string, pem: string | null): Promise<void> {
  await writeDataFile(fileIn(dataDirectory), pem);
}

/** The authorities trusted for the server; undefined for the defaults. */
export async function readAuthorities(dataDirectory: string): Promise<string | undefined> {
  const file = fileIn(dataDirectory);
  return existsSync(file) && !isOverridden()
    ? withDefaults(await readFile(file, 'utf8'))
    : undefined;
}

/** The API often has a public certificate where the broker has a private one. */
export function withDefaults(pem: string): string {
  return `${pem}\n${defaultAuthorities()}`;
}
