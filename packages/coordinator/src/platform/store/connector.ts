/**
 * Chooses the host and the password of each new connection, as libpq does.
 *
 *     the current host accepts it                -> that host stays current
 *     it cannot be reached, or is the wrong kind -> the URL's file is read again, and the first untried host is current
 *     it refuses the login, or all were tried    -> `postgres.unavailable`, with each host's reason
 *
 * A pool stands for one session of libpq, so it stays with its host. Otherwise each new connection would wait for a
 * dead primary, and the pool would write to two servers once that is back. For the same reason, a search begins with
 * the host that any pool of this coordinator has found last.
 */
import { readFile } from 'node:fs/promises';
import { RacingSocket } from '@trustmonitor/outbound';
import { trustMachineAuthorities } from '@trustmonitor/outbound';
import { TrustMonitorError, decodeText } from '@trustmonitor/protocol';
import pg from 'pg';
import { errorText } from '../runtime/errors.ts';
import { listHosts, type Host, type HostList, type SessionKind } from './database-url.ts';
import { listDriverUrls } from './driver-urls.ts';
import { asFault, hintFor } from './faults.ts';
import type { DatabaseSockets } from './sockets.ts';
import { TlsFallback } from './tls-fallback.ts';

export interface DatabaseAddress {
  readonly url: string;
  /** The file that `url` was read from. */
  readonly urlFile?: string | null | undefined;
  /** Shared by those that should find the same server. */
  readonly lastHost?: LastHost | undefined;
  readonly sockets?: DatabaseSockets | undefined;
}

/** Plain data, so that a thread can get a copy. */
export interface LastHost {
  name: string | null;
}

type Destination = Pick<pg.ClientConfig, 'connectionString' | 'connectionTimeoutMillis'>;

interface Session {
  readonly isReadOnly: boolean;
  readonly isStandby: boolean;
}

interface Choice extends Host {
  readonly kind: Exclude<SessionKind, 'prefer-standby'>;
}

const CANNOT_CONNECT_NOW = '57P03';

const IS_KIND: Readonly<Record<Exclude<Choice['kind'], 'any'>, (session: Session) => boolean>> = {
  'read-write': ({ isReadOnly }) => !isReadOnly,
  'read-only': ({ isReadOnly }) => isReadOnly,
  primary: ({ isStandby }) => !isStandby,
  standby: ({ isStandby }) => isStandby,
};

export class Connector {
  readonly #address: DatabaseAddress;
  readonly #options: string;
  #list: HostList;
  /** Null while no host is known to work. */
  #current: (Choice & { readonly tls: TlsFallback; hasWorked: boolean }) | null = null;

  /** `options` are added to those of a URL that has any. Throws `config.invalid`. */
  constructor(address: DatabaseAddress, options = '') {
    this.#address = address;
    this.#options = options;
    this.#list = listHosts(address.url, 'DATABASE_URL', process.env);
  }

  /** For the driver's option `stream`. */
  readonly createSocket = (): RacingSocket => this.#address.sockets?.create() ?? new RacingSocket();

  /** `open` must call `requireKind` on a new connection. Throws what `asFault` returns. */
  async connect<T>(open: (destination: Destination) => Promise<T>): Promise<T> {
    const failures = new Map<string, unknown>();
    const tried = new Set<string>();
    const { lastHost } = this.#address;
    let fileProblem: string | null = null;
    for (;;) {
      const { hosts, timeoutMs } = this.#list;
      const isRefused = hosts.some(({ url }) => isRefusal(failures.get(url)));
      // Another caller may have found a host meanwhile.
      const next = [this.#current ?? [], listChoices(this.#list, lastHost?.name)]
        .flat()
        .find(({ kind, url }) => !tried.has(`${kind} ${url}`));
      if (next === undefined || isRefused)
        throw explain(
          hosts.filter(({ url }) => failures.has(url)),
          failures,
          fileProblem,
        );
      const { kind, url } = next;
      if (this.#current === null || this.#current !== next)
        this.#current = {
          ...next,
          hasWorked: false,
          tls: new TlsFallback(listDriverUrls(url, process.env, this.#options)),
        };
      const chosen = this.#current;
      tried.add(`${kind} ${url}`);
      try {
        const opened = await chosen.tls.connect((connectionString) => {
          if (connectionString.includes('sslmode=verify-full')) trustMachineAuthorities();
          return open({
            connectionString,
            ...(timeoutMs !== null && { connectionTimeoutMillis: timeoutMs }),
          });
        });
        // Only once: a pool also hands out idle connections to a host that has vanished since.
        if (lastHost !== undefined && !chosen.hasWorked) lastHost.name = chosen.name;
        chosen.hasWorked = true;
        return opened;
      } catch (error) {
        failures.set(url, error);
      }
      if (this.#current === chosen) this.#current = null;
      fileProblem = await this.#readAgain();
    }
  }

  /** A connection outside any pool. If it breaks, its next statement reports that. */
  openClient(config: pg.ClientConfig): Promise<pg.Client> {
    return this.connect(async (destination) => {
      const client = new pg.Client({ stream: this.createSocket, ...config, ...destination });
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

  /** Throws unless the session is of the kind that `target_session_attrs` names. */
  async requireKind(client: pg.ClientBase): Promise<void> {
    const { wanted } = this.#list;
    const kind = wanted === 'prefer-standby' ? (this.#current?.kind ?? 'any') : (wanted ?? 'any');
    if (kind === 'any') return;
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
      this.#list = listHosts(url, 'DATABASE_URL_FILE', process.env);
      return null;
    } catch (error) {
      return errorText(error);
    }
  }
}

/** For `prefer-standby`, all hosts are tried twice. */
function listChoices({ hosts, wanted, isRandom }: HostList, first?: string | null): Choice[] {
  const ordered = hosts
    .map((host) => ({ host, place: host.name === first ? -1 : isRandom ? Math.random() : 0 }))
    .toSorted((a, b) => a.place - b.place);
  const kinds: Choice['kind'][] =
    wanted === 'prefer-standby' ? ['standby', 'any'] : [wanted ?? 'any'];
  return kinds.flatMap((kind) => ordered.map(({ host }) => ({ ...host, kind })));
}

/** A server's answer ends the search, unless it is only starting or stopping. */
const isRefusal = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code !== CANNOT_CONNECT_NOW;

function explain(
  hosts: readonly Host[],
  failures: ReadonlyMap<string, unknown>,
  fileProblem: string | null,
): unknown {
  const errors = hosts.map(({ url }) => failures.get(url));
  // A server's answer says more than a host that is down.
  const cause =
    errors.find(isRefusal) ??
    errors.find((error) => error instanceof pg.DatabaseError) ??
    errors[0];
  if (hosts.length === 1 && fileProblem === null) return asFault(cause);
  const reasons = hosts.map(({ name }, i) => `${name}: ${errorText(errors[i])}`);
  if (fileProblem !== null) reasons.push(`DATABASE_URL_FILE cannot be read again: ${fileProblem}`);
  const message = `PostgreSQL cannot be used: ${reasons.join('; ')}`;
  return new TrustMonitorError('postgres.unavailable', message, { hint: hintFor(cause), cause });
}
