/** The target of a check type that has a host and a port. */

interface Endpoint {
  readonly type: string;
  readonly host: string;
  readonly port: number;
}

/** `tcp://db.example:5432` */
export function describeEndpoint({ type, host, port }: Endpoint): string {
  return `${type}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}
