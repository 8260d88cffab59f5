import { TrustMonitorError } from '@trustmonitor/protocol';

/** A client and its permissions. Anything not listed is denied. */
export interface NatsUser {
  /** Public NKey of a user: `U` and 55 base32 characters. */
  readonly nkey: string;
  /** Subjects (wildcards allowed) it may publish to; none when empty. */
  readonly publish: readonly string[];
  /** Subjects it may subscribe to (`"subject queue"` for a queue group); none when empty. */
  readonly subscribe: readonly string[];
  /** May answer each request it receives, once, whatever the reply subject. */
  readonly allowResponses?: boolean | undefined;
}

/** An operator and the accounts that it vouches for, as signed statements. */
export interface NatsTrust {
  readonly operatorJwt: string;
  /** The system account's public key. */
  readonly systemAccount: string;
  readonly accounts: readonly { readonly publicKey: string; readonly jwt: string }[];
}

/** Authenticates with a list of users, or with a trusted operator. */
export type NatsConfig = (
  | { readonly users: readonly NatsUser[] }
  | { readonly trust: NatsTrust }
) & {
  /** PEM files of its certificate; without them nothing is encrypted. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
  /** Largest message in bytes; 1 MiB when not given, which is the server's own default. */
  readonly maxPayloadBytes?: number | undefined;
};

/** Settings that are fixed for the server's lifetime. */
export interface NatsPlace {
  /** Defaults to `127.0.0.1`. */
  readonly host?: string | undefined;
  /** `-1` lets the server choose a free port, so that nothing can take it in between. */
  readonly port: number;
  /** The folder in which the server reports its port. */
  readonly portsFolder: string;
}

/** Clients on a busy machine need more than the default 2 s. */
const SIGN_IN_LIMIT_S = 30;

/* An empty allow-list would allow everything, so list an unused subject instead. */
const NOTHING = ['_TM.NOTHING'];

/**
 * Renders nats.conf, without JetStream. Throws `config.invalid` for a malformed key or subject, and
 * for an empty user list, which would disable authentication.
 */
export function renderNatsConfig(config: NatsConfig, place: NatsPlace): string {
  return [
    `host: ${quoted(place.host ?? '127.0.0.1')}`,
    `port: ${place.port}`,
    `ports_file_dir: ${quoted(place.portsFolder)}`,
    `max_payload: ${config.maxPayloadBytes ?? 1_048_576}`,
    // Detects a dead peer in 15 s; the default is 6 minutes.
    'ping_interval: "5s"',
    'ping_max: 2',
    ...(config.tls === undefined
      ? []
      : [
          `tls { cert_file: ${quoted(config.tls.certFile)}, key_file: ${quoted(config.tls.keyFile)} }`,
        ]),
    ...('trust' in config
      ? [...renderTrust(config.trust), `authorization { timeout: ${SIGN_IN_LIMIT_S} }`]
      : renderUsers(config.users)),
    '',
  ].join('\n');
}

/** The configuration that trusts an operator. Throws `config.invalid` for a bad JWT or key. */
export function renderTrust({ operatorJwt, systemAccount, accounts }: NatsTrust): string[] {
  return [
    `operator: ${statement(operatorJwt, 'operatorJwt')}`,
    `system_account: ${accountKey(systemAccount, 'systemAccount')}`,
    'resolver: MEMORY',
    'resolver_preload {',
    ...accounts.map(
      ({ publicKey, jwt }, i) =>
        `  ${accountKey(publicKey, `accounts[${i}]`)}: ${statement(jwt, `accounts[${i}].jwt`)}`,
    ),
    '}',
  ];
}

function statement(jwt: string, where: string): string {
  if (/^[\w-]+\.[\w-]+\.[\w-]+$/.test(jwt)) return jwt;
  throw new TrustMonitorError('config.invalid', 'not a JWT', { where });
}

function accountKey(key: string, where: string): string {
  if (/^A[A-Z2-7]{55}$/.test(key)) return key;
  throw new TrustMonitorError('config.invalid', `not an account's public NKey: ${key}`, { where });
}

function renderUsers(users: readonly NatsUser[]): string[] {
  if (users.length === 0) {
    throw new TrustMonitorError('config.invalid', 'a nats-server needs at least one user', {
      where: 'users',
    });
  }
  return [
    'authorization {',
    `  timeout: ${SIGN_IN_LIMIT_S}`,
    '  users: [',
    ...users.map((user, index) => renderUser(user, `users[${index}]`)),
    '  ]',
    '}',
  ];
}

function renderUser(user: NatsUser, where: string): string {
  if (!/^U[A-Z2-7]{55}$/.test(user.nkey)) {
    throw new TrustMonitorError('config.invalid', `not a user's public NKey: ${user.nkey}`, {
      where: `${where}.nkey`,
    });
  }
  const publish = allowList(user.publish, `${where}.publish`);
  const subscribe = allowList(user.subscribe, `${where}.subscribe`);
  const responses = user.allowResponses === true ? ', allow_responses: true' : '';
  return (
    `    { nkey: ${user.nkey}, permissions: ` +
    `{ publish: { allow: ${publish} }, subscribe: { allow: ${subscribe} }${responses} } }`
  );
}

function allowList(subjects: readonly string[], where: string): string {
  const bad = subjects.find((subject) => !/^[!-~]+( [!-~]+)?$/.test(subject));
  if (bad !== undefined) {
    const message = `not a NATS subject: ${JSON.stringify(bad)}`;
    throw new TrustMonitorError('config.invalid', message, { where });
  }
  return `[${(subjects.length === 0 ? NOTHING : subjects).map(quoted).join(', ')}]`;
}

function quoted(text: string): string {
  return JSON.stringify(text);
}
