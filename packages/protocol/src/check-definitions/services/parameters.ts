/** The parameters that the clients of databases take in a connection string. */
import { badField } from '../../parsing/bad-field.ts';

/** `optional` and `unverified` accept any certificate, and `optional` also a server without TLS. `chain` accepts any name. */
export type TlsMode = 'off' | 'optional' | 'unverified' | 'chain' | 'verified';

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
  'verify-ca': 'chain',
  verify_ca: 'chain',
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
/** As mysql2 takes them. */
const SSL_OBJECTS: Modes = {
  '{"rejectunauthorized":true}': 'verified',
  '{"rejectunauthorized":false}': 'unverified',
};
const INSECURE: Modes = { true: 'unverified', false: null };

/** As Python's `ssl` reads them: to a client, `optional` is the same as `required`. */
const CERT_REQS: Modes = {
  required: 'verified',
  optional: 'verified',
  none: 'unverified',
  cert_required: 'verified',
  cert_optional: 'verified',
  cert_none: 'unverified',
};

/** They are only about the certificate, so they prevail over a mode such as `sslmode=require`. */
const CERTIFICATE_PARAMETERS = new Map<string, Modes>([
  ['sslaccept', { strict: 'verified', accept_invalid_certs: 'unverified' }],
  ['sslrootcert', { system: 'verified' }],
  ['ssl_cert_reqs', CERT_REQS],
]);

const TLS_PARAMETERS = new Map<string, Modes>([
  ['sslmode', SSL_MODES],
  ['ssl-mode', SSL_MODES],
  ['ssl', { ...SWITCH, ...SSL_OBJECTS }],
  ['tls', SWITCH],
  ['tlsinsecure', INSECURE],
  ['tlsallowinvalidcertificates', INSECURE],
  ...CERTIFICATE_PARAMETERS,
]);

/** They tune a client that stays connected, and mean nothing to a check. */
const TUNING =
  /timeout|pool|^(?:app(?:lication_)?name|channel_binding|charset|collation|compressors|connection_?limit|heartbeat|journal|loc|maxidletimems|parsetime|pgbouncer|readconcernlevel|reconnect|retryreads|retrywrites|schema|supa|timezone|w)$/;

const FILE = /^(?!.*verif)(?:ssl|tls).*(?:certs?|key|ca|file)$/;
const ABOUT_TLS = /ssl|tls|cert|verif|secur|encrypt|trust|unauthorized/;

type Parameters = Readonly<Record<string, string>>;

/** Any other value of `sslrootcert` than `system` is a path. */
const namesFile = (name: string, value: string): boolean =>
  FILE.test(name) && !(name === 'sslrootcert' && value === 'system');

/** Null if the address does not say. */
export function tlsModeIn(parameters: Parameters): TlsMode | null {
  const asked = Object.entries(parameters).flatMap(([name, written]) => {
    const choices = TLS_PARAMETERS.get(name);
    if (choices === undefined || namesFile(name, written)) return [];
    const value = written.toLowerCase().replace(/(?<=[{:]) +| +(?=\})/g, '');
    if (Object.hasOwn(choices, value)) return { name, mode: choices[value] ?? null };
    throw badField('/url', `must have ${name} as one of ${Object.keys(choices).join(', ')}`);
  });
  const modes = asked.flatMap(({ mode }) => mode ?? []);
  const strict = asked.find(
    ({ name, mode }) => mode === 'verified' && CERTIFICATE_PARAMETERS.has(name),
  );
  if (strict !== undefined) {
    if (!modes.includes('off')) return 'verified';
    throw badField('/url', `turns TLS off, and has ${strict.name}: keep one of them`);
  }
  const [first = null] = modes;
  return modes.includes('unverified') && !modes.includes('off') ? 'unverified' : first;
}

/** What stands for a value about TLS that 0.7.0 refuses, and never verifies less. Null for any other. */
export const asEarlierParameter = (name: string, value: string): string | null =>
  TLS_PARAMETERS.has(name) && /^(?:verify.ca$|\{)/i.test(value)
    ? `sslmode=${tlsModeIn({ [name]: value }) === 'unverified' ? 'require' : 'verify-full'}`
    : null;

/** A parameter that was ignored could change the verdict, and one that is unknown could hold a secret. */
export function refuseUnknownParameters(
  type: string,
  parameters: Parameters,
  own: readonly string[],
  takesTls: boolean,
): void {
  const isKnown = (name: string, value: string): boolean =>
    own.includes(name) ||
    TUNING.test(name) ||
    (name === 'family' && value === '0') ||
    (takesTls && TLS_PARAMETERS.has(name) && !namesFile(name, value));
  const [unknown] = Object.entries(parameters).find((one) => !isKnown(...one)) ?? [];
  if (unknown === undefined) return;
  const advice = adviceFor(type, unknown, takesTls);
  throw badField('/url', `has the parameter ${unknown}, which ${type} does not take: ${advice}`);
}

/** A parameter about TLS is replaced, because a check without it could stop verifying. */
function adviceFor(type: string, name: string, takesTls: boolean): string {
  if (name === 'family') return 'write `ipFamily: ipv4` or `ipFamily: ipv6` in its place';
  if (/^(?:host|hostaddr|port|dbname|database|db)$/.test(name)) {
    return `write it into the address itself, as in ${type}://host:port/database`;
  }
  if (!takesTls || !ABOUT_TLS.test(name)) return 'remove it';
  return FILE.test(name)
    ? `agents read no files, so give its content under \`${type}.tls\``
    : `in its place, write a \`${type}.tls\` block with \`verify: true\` or \`verify: false\`, or tls=false for no TLS`;
}
