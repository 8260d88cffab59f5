/** The parts from which a check type says who receives its secrets. */
import type { TlsSettings } from './common.ts';

/** All fields that determine who receives a request, or can read it, by their place in the input. */
export type Destination = Readonly<Record<string, unknown>>;

export interface SecretPlace {
  /** Where the secret's reference stands in the definition. */
  readonly pointer: string;
  /** A URL's origin, by the parser that agents use. */
  readonly originOf: (url: string) => string;
}

/** The prefix of a field for each further origin that may get the secret. Dropping one is safe. */
export const ALSO_REACHED = 'steps that reach ';

interface Endpoint {
  readonly type: string;
  readonly host: string;
  readonly port: number;
}

export const endpointOf = ({ host, port }: Endpoint): Destination => ({ host, port });

/** `tcp://db.example:5432` */
export function describeEndpoint({ type, host, port }: Endpoint): string {
  return `${type}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** This header selects the recipient on a shared address. */
export function virtualHost(block: string, headers: Destination): Destination {
  return { [`${block}/headers/host`]: headers['host'] };
}

/** The settings that authenticate the server. */
export function serverIdentity(at: string, tls: TlsSettings | null): Destination {
  if (tls === null) return { [at]: 'none' };
  const { verify, serverName, ca } = tls;
  return { [`${at}/verify`]: verify, [`${at}/serverName`]: serverName, [`${at}/ca`]: ca };
}
