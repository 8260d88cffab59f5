import type { HostAndPort } from '@trustmonitor/protocol';

/** Reads `host:port` as a server names another. Null if it is malformed. An IPv6 address may lack its brackets. */
export function parseNamedHost(text: string): HostAndPort | null {
  const [, host, digits] = /^\[?([\w.:-]{0,253})\]?:(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  return host === undefined || port < 1 || port > 65_535 ? null : { host, port };
}
