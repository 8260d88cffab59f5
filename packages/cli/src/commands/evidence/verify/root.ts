/**
 * Loads the trusted root from a file or from `dns:example.com`. The DNS record has the root's
 * fingerprint and URL, so the download itself need not be trusted.
 */
import type { Path } from '@trustmonitor/client';
import { Resolver } from 'node:dns/promises';
import { existsSync } from 'node:fs';
import { isFingerprint, rootFingerprint, rootNamedBy } from '@trustmonitor/evidence';
import { decodeText, parserOf, RootFile, TrustMonitorError } from '@trustmonitor/protocol';
import { readRootFile } from '@trustmonitor/cli-base/input/files';
import { fetchFrom } from './fetch.ts';

const DNS = 'dns:';
const TIMEOUT_MS = 5_000;
const VERSION = 'v=trustmonitor1';
const parser = parserOf(RootFile, 'input.malformed');

/** In zone file syntax. */
export function dnsRecordOf(root: RootFile, url: string): string {
  return `_trustmonitor TXT "${VERSION}; root=${rootFingerprint(root)}; url=${url}"`;
}

/** Throws `input.malformed` for an invalid root, or `config.invalid` for a bad DNS record. */
export function readRoot(
  source: string,
  resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 2 }),
): Promise<RootFile> {
  return source.startsWith(DNS)
    ? rootOfDomain(source.slice(DNS.length), resolver)
    : readRootFile(source);
}

/**
 * Like `readRoot`, and also takes a fingerprint. That is never read as a path, because the sender could supply a file
 * of that name.
 */
export async function readKnownRoot(source: string): Promise<RootFile | string> {
  // Word processors and PDFs have hyphens and spaces of their own.
  const letters = source.replaceAll(/[\s\p{Pd}\p{Cf}]/gu, '');
  if (!/^[a-z\d]{16,}$/i.test(letters)) return readRoot(source);
  if (isFingerprint(letters)) return letters;
  if (existsSync(source)) return readRoot(source);
  throw new TrustMonitorError('config.invalid', `${source} is neither a file nor a fingerprint`, {
    where: '--root',
    hint: `a fingerprint has 32 letters and digits, and this has ${letters.length}`,
  });
}

async function rootOfDomain(domain: string, resolver: Resolver): Promise<RootFile> {
  const name = `_trustmonitor.${domain}`;
  const { fingerprint, url } = published(name, await recordsOf(name, resolver));
  const path = '/v1/keys/root' satisfies Path;
  const bytes = await fetchFrom({ url, token: null })({ method: 'GET', path });
  const root = parser.parseJson(decodeText(bytes), `the root file of ${url}`);
  const named = rootNamedBy(fingerprint, root);
  if (named !== null) return named;
  throw new TrustMonitorError(
    'config.invalid',
    `${url} has the root ${rootFingerprint(root)}, and ${name} names ${fingerprint}`,
    { where: '--root', hint: 'one of them was changed: ask the operator before you trust either' },
  );
}

async function recordsOf(name: string, resolver: Resolver): Promise<string[]> {
  try {
    return (await resolver.resolveTxt(name)).map((parts) => parts.join(''));
  } catch (cause) {
    const reason = cause instanceof Error && 'code' in cause ? String(cause.code) : String(cause);
    throw new TrustMonitorError('config.invalid', `${name} has no TXT record (${reason})`, {
      where: '--root',
      hint: 'the operator publishes what `trustmonitor keys root --dns` prints; or name a root file',
      cause,
    });
  }
}

function published(name: string, records: readonly string[]): { fingerprint: string; url: string } {
  for (const record of records) {
    const [version, ...fields] = record.split(';').map((field) => field.trim());
    if (version !== VERSION) continue;
    const valueOf = (key: string): string =>
      fields.find((field) => field.startsWith(`${key}=`))?.slice(key.length + 1) ?? '';
    const [fingerprint, url] = [valueOf('root'), valueOf('url')];
    if (isFingerprint(fingerprint) && URL.canParse(url)) return { fingerprint, url };
  }
  throw new TrustMonitorError(
    'config.invalid',
    `${name} has no record "${VERSION}; root=FINGERPRINT; url=https://..."`,
    { where: '--root', hint: '`trustmonitor keys root --dns` prints it for the operator' },
  );
}
