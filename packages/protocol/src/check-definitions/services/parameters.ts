/** The parameters that the clients of databases take in a connection string. */
import { badField } from '../../parsing/bad-field.ts';

/** `optional` and `unverified` accept any certificate, and `optional` also a server without TLS. */
export type TlsMode = 'off' | 'optional' | 'unverified' | 'verified';

type Modes = Readonly<Record<string, TlsMode | null>>;

/** As libpq and MySQL's client read them: `require` encrypts, and does not verify. */
const SSL_MODES: Modes = {
  disable: 'off',
  disabled: 'off',
  allow: 'optional',
  prefer: 'optional',
  preferred: 'optional',
  require: 'unverified',
  required: 'unverified',
  'no-verify': 'unverified',
  'verify-full': 'verified',
  verify_identity: 'verified',
};
const SWITCH: Modes = {
  true: 'verified',
  false: 'off',
  '1': 'verified',
  '0': 'off',
  'skip-verify': 'unverified',
};
const INSECURE: Modes = { true: 'unverified', false: null };

const TLS_PARAMETERS = new Map<string, Modes>([
  ['sslmode', SSL_MODES],
  ['ssl-mode', SSL_MODES],
  ['ssl', SWITCH],
  ['tls', SWITCH],
  ['tlsinsecure', INSECURE],
  ['tlsallowinvalidcertificates', INSECURE],
]);

/** They tune a client that stays connected, and mean nothing to a check. */
const TUNING =
  /timeout|pool|^(?:app(?:lication_)?name|channel_binding|charset|collation|compressors|connection_?limit|heartbeat|journal|loc|maxidletimems|parsetime|pgbouncer|readconcernlevel|retryreads|retrywrites|schema|timezone|w)$/;

const FILE = /^(?:ssl|tls).*(?:cert|key|ca|file)$/;

/** Null if the address does not say. */
export function tlsModeIn(parameters: Readonly<Record<string, string>>): TlsMode | null {
  const modes = Object.entries(parameters).flatMap(([name, written]) => {
    const choices = TLS_PARAMETERS.get(name);
    if (choices === undefined) return [];
    const value = written.toLowerCase();
    if (Object.hasOwn(choices, value)) return choices[value] ?? [];
    throw badField('/url', `must have ${name} as one of ${Object.keys(choices).join(', ')}`);
  });
  const [first = null] = modes;
  return modes.includes('unverified') && !modes.includes('off') ? 'unverified' : first;
}

/** A parameter that was ignored could change the verdict, and one that is unknown could hold a secret. */
export function refuseUnknownParameters(
  type: string,
  names: readonly string[],
  own: readonly string[],
  takesTls: boolean,
): void {
  const isKnown = (name: string): boolean =>
    own.includes(name) || TUNING.test(name) || (takesTls && TLS_PARAMETERS.has(name));
  const unknown = names.find((name) => !isKnown(name));
  if (unknown === undefined) return;
  const advice =
    takesTls && FILE.test(unknown)
      ? `agents read no files, so give its content under \`${type}.tls\``
      : 'remove it';
  throw badField('/url', `has the parameter ${unknown}, which ${type} does not take: ${advice}`);
}
