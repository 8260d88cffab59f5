/** The one-line commands that install an agent or fetch a download, and their certificate pin. */
import { hash, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { JoinTokenClaims, JoinTokenResource } from '@trustmonitor/protocol';
import { SETTINGS } from '../../platform/settings-and-defaults.ts';

export interface InstallerSettings {
  readonly publicUrl: string;
  readonly tls?: { readonly certFile: string } | null;
  readonly authoritiesFile?: string | null;
  readonly containerImage?: string | undefined;
  /** Where downloads are kept once they are packed. */
  readonly cacheFolder: string;
  /** Null for nodejs.org. */
  readonly nodeMirror: string | null;
  readonly natsAdvertise: string;
  readonly natsAccountSeed: string | null;
}

/**
 * The API's public key pin for curl (`sha256//...`) if a private CA signed its certificate. Null
 * for a public CA, where the host name suffices.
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
  return `sha256//${hash('sha256', key, 'base64')}`;
}

/** The content of `/install/ca.pem`. */
export async function authoritiesOf({ authoritiesFile }: InstallerSettings): Promise<string> {
  return (await certificatesIn(authoritiesFile)).map(String).join('');
}

export async function claimsFor(
  settings: InstallerSettings,
  region: string,
): Promise<JoinTokenClaims> {
  const authorities = await authoritiesOf(settings);
  const ca = hash('sha256', authorities, 'base64url');
  return {
    url: settings.publicUrl,
    region,
    ...(authorities !== '' && { ca }),
    ...(settings.natsAccountSeed !== null && { broker: settings.natsAdvertise }),
  };
}

/** Only the certificates: a PEM file may also hold a private key. */
async function certificatesIn(file: string | null | undefined): Promise<X509Certificate[]> {
  // Node ignores a missing CA file too.
  const text = file ? await readFile(file, 'utf8').catch(() => '') : '';
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/**
 * `flags` are curl's short options, and `pinnedFlags` those for each of the two tries with a pin. The first try has
 * no pin, because a proxy in front of the server has another key, and a certificate that the machine trusts.
 */
export function writeCurl(
  url: string,
  pin: string | null,
  flags = '',
  pinnedFlags = flags,
): string {
  if (pin === null) return `curl -fsS${flags} ${url}`;
  return `curl -fs${pinnedFlags} ${url} || curl -fsSk${pinnedFlags} --pinnedpubkey '${pin}' ${url}`;
}

/** `sudo` drops the environment, so the proxy is passed to the script. */
const PROXY = `"'\${https_proxy:-\${HTTPS_PROXY-}}'"`;

/**
 * The token is piped from a shell builtin, so that it never appears in the process list. A pipeline has
 * the status of its last command, so a failed download must become that shell's `exit 1`.
 */
export async function installLine(settings: InstallerSettings, token: string): Promise<string> {
  const download = writeCurl(`${settings.publicUrl}/install`, await pinOf(settings), 'm8', 'm4');
  return `(${download} && echo join ${token} ${PROXY} || echo exit 1) | sudo sh`;
}

type Invited = Pick<JoinTokenResource, 'region' | 'agent' | 'limit'>;

/** Host names repeat, a container's says nothing, and a region may have several agents. */
const nameAgent = (token: string, { region, agent }: Invited): string =>
  agent ?? `${region.slice(0, 58)}-${hash('sha256', token).slice(0, 4)}`;

/** The server names the agents of a reusable token. */
export function writeJoinCommand(
  { publicUrl }: InstallerSettings,
  token: string,
  invited: Invited,
): string {
  const name = invited.limit === undefined ? ` --name ${nameAgent(token, invited)}` : '';
  return `trustmonitor agent join --url ${publicUrl}${name}`;
}

/** A one-time token joins in a container that is then removed, so that none keeps it. Every target of the image runs the line. */
export function writeContainerLine(
  { containerImage = SETTINGS.TM_CONTAINER_IMAGE.fallback }: InstallerSettings,
  token: string,
  invited: Invited,
): string {
  const { region, agent, limit } = invited;
  if (limit !== undefined) {
    return `TM_JOIN_TOKEN=${token} docker run -d --restart unless-stopped -e TM_JOIN_TOKEN ${containerImage} agent --data /var/lib/trustmonitor`;
  }
  const name = `trustmonitor-${agent ?? region}`;
  const run = `-v ${name}:/var/lib/trustmonitor ${containerImage} agent --data /var/lib/trustmonitor`;
  return (
    `echo ${token} | docker run --rm -i ${run} join --name ${nameAgent(token, invited)} && ` +
    `docker run -d --name ${name} --restart unless-stopped ${run}`
  );
}
