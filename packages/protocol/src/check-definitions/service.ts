/** What the check of a database, broker, device or container says, from its address and its block together. */
import type { IpFamily, SecretRef, SentText, TlsSettings } from './common.ts';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

export interface Service {
  /** In lower case. */
  readonly scheme: string;
  /** Several only for a cluster, and none for a container on the agent's machine. */
  readonly endpoints: readonly HostAndPort[];
  /** Decoded, without its first slash: a database, a topic, a container. */
  readonly path: string;
  /** Those of the address, by their names in lower case. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly username: string | null;
  readonly password: SecretRef | null;
  /** Null for a plain connection. */
  readonly tls: TlsSettings | null;
  /** TLS is used only if the server offers it. */
  readonly isTlsOptional: boolean;
  /** The certificate's chain is verified, and its name is not. */
  readonly acceptsAnyName: boolean;
  readonly ipFamily: IpFamily;
  /** The type's own fields, such as `query`. */
  readonly options: Readonly<Record<string, SentText | boolean>>;
}
