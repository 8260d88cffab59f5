/**
 * Chooses the host and the password of each new connection.
 *
 *     the current host accepts it         -> that host stays current
 *     it fails, or is of the wrong kind   -> the URL's file is read again, and the first untried host is current
 *     all have been tried                 -> `postgres.unavailable`, with each host's reason
 *
 * libpq starts at the first host every time. In a pool, each new connection would then wait for a dead primary.
 */
import { readFile } from 'node:fs/promises';
import { TrustMonitorError, decodeText } from '@trustmonitor/protocol';
import pg from 'pg';
import { errorText } from '../runtime/errors.ts';
import { driverUrl } from './connection.ts';
import { listHosts, type Host, type HostList, type SessionKind } from './database-url.ts';
import { asFault, hintFor } from './faults.ts';

export interface DatabaseAddress {
  readonly url: string;
  /** The file that `url` was read from. */
  readonly urlFile?: string | null | undefined;
  /** Of several hosts, a standby is wanted. */
  readonly isReplica?: boolean;
}

type Destination = Pick<pg.ClientConfig, 'connectionString' | 'connectionTimeoutMillis'>;

interface Session {
  readonly isReadOnly: boolean;
  readonly isStandby: boolean;
}

const IS_KIND: Readonly<Record<Exclude<SessionKind, 'any'>, (session: Session) => boolean>> = {
  'read-write': ({ isReadOnly }) => !isReadOnly,
  'read-only': ({ isReadOnly }) => isReadOnly,
  primary: ({ isStandby }) => !isStandby,
  standby: ({ isStandby }) => isStandby,
  // A replica needs no second choice, because its reader falls back on the primary.
  'prefer-standby': ({ isStandby }) => isStandby,
};

export class Connector {
  readonly #address: DatabaseAddress;
  readonly #env: Readonly<NodeJS.ProcessEnv>;
  #list: HostList;
  #current: Host;

  /** Throws `config.invalid`. */
  constructor(address: DatabaseAddress, env: Readonly<NodeJS.ProcessEnv> = process.env) {
    this.#address = address;
    this.#env = env;
    this.#list = listHosts(address.url);
    [this.#current] = this.#list.hosts;
  }

  /** `open` must call `requireKind` on a new connection. Throws what `asFault` returns. */
  async connect<T>(open: (destination: Destination) => Promise<T>): Promise<T> {
    const failures = new Map<string, unknown>();
    for (;;) {
      const [{ url }, { timeoutMs }] = [this.#current, this.#list];
      try {
        return await open({
          connectionString: driverUrl(url, this.#env),
          ...(timeoutMs !== null && { connectionTimeoutMillis: timeoutMs }),
        });
      } catch (error) {
        failures.set(url, error);
      }
      const fileProblem = await this.#readAgain();
      // Another caller may have found a host meanwhile.
      const next = [this.#current, ...this.#list.hosts].find((host) => !failures.has(host.url));
      if (next === undefined) throw explain(this.#list.hosts, failures, fileProblem);
      this.#current = next;
    }
  }

  /** A connection outside any pool. If it breaks, its next statement reports that. */
  openClient(config: pg.ClientConfig): Promise<pg.Client> {
    return this.connect(async (destination) => {
      const client = new pg.Client({ ...config, ...destination });
      client.on('error', () => undefined);
      try {
        await client.connect();
        await this.requireKind(client);
        return client;
      } catch (error) {
        client.end().catch(() => undefined);
        throw error;
      }
    });
  }

  /** Throws unless the session is of the kind that `target_session_attrs` names, or else of the kind that we can use. */
  async requireKind(client: pg.ClientBase): Promise<void> {
    const { wanted } = this.#list;
    if (wanted === null) return;
    const usable = this.#address.isReplica === true ? 'standby' : 'read-write';
    const kind = wanted === 'any' ? usable : wanted;
    const { rows } = await client.query<Session>(
      `select current_setting('transaction_read_only')::boolean as "isReadOnly", pg_is_in_recovery() as "isStandby"`,
    );
    if (!rows.some(IS_KIND[kind])) throw new Error(`the session is not ${kind}`);
  }

  /** Returns what is wrong with the file. The last good URL then stays. */
  async #readAgain(): Promise<string | null> {
    const { urlFile = null } = this.#address;
    if (urlFile === null) return null;
    try {
      const url = decodeText(await readFile(urlFile)).trim();
      if (url === '') return 'it is empty';
      this.#list = listHosts(url);
      return null;
    } catch (error) {
      return errorText(error);
    }
  }
}

function explain(
  hosts: readonly Host[],
  failures: ReadonlyMap<string, unknown>,
  fileProblem: string | null,
): unknown {
  const errors = hosts.map(({ url }) => failures.get(url));
  // A server's answer says more than a host that is down.
  const cause = errors.find((error) => error instanceof pg.DatabaseError) ?? errors[0];
  if (hosts.length === 1 && fileProblem === null) return asFault(cause);
  const reasons = hosts.map(({ name }, i) => `${name}: ${errorText(errors[i])}`);
  if (fileProblem !== null) reasons.push(`DATABASE_URL_FILE cannot be read again: ${fileProblem}`);
  const message = `PostgreSQL cannot be used: ${reasons.join('; ')}`;
  return new TrustMonitorError('postgres.unavailable', message, { hint: hintFor(cause), cause });
}
