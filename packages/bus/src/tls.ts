/** TLS to a broker given by IP address, whose certificate the client would check against `localhost`. */
import type { TlsOptions } from '@nats-io/transport-node';
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';

/** The name that `tls.connect` assumes when it gets a socket and no server name. */
const NO_NAME = 'localhost';

/** `urls` is comma-separated. The client passes these options to `tls.connect`. */
export function tlsOptionsFor(
  urls: string,
): TlsOptions & Pick<ConnectionOptions, 'checkServerIdentity'> {
  const addresses = urls.split(',').flatMap(addressOf);
  if (addresses.length === 0) return {};
  return {
    checkServerIdentity(name, certificate) {
      if (name !== NO_NAME) return checkServerIdentity(name, certificate);
      // A certificate for any of the configured servers is accepted.
      const problems = addresses.map((address) => checkServerIdentity(address, certificate));
      return problems.includes(undefined) ? undefined : problems[0];
    },
  };
}

function addressOf(url: string): string[] {
  const host = URL.canParse(url.trim()) ? new URL(url.trim()).hostname.replace(/^\[|\]$/g, '') : '';
  return isIP(host) === 0 ? [] : [host];
}
