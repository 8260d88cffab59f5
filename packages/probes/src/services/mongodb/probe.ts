/**
 * `mongodb`: finds the server that clients would use, signs in, and runs a command.
 *
 * All hosts of the address are greeted at once, each in an attempt of its own, so a frozen member delays nothing. A
 * member that names a primary adds that host. The first that serves ends the others, and its attempt is the result.
 */
import { setMaxListeners } from 'node:events';
import type { HostAndPort, PluginCheck, Service } from '@trustmonitor/protocol';
import type { Attempt, ProbeContext } from '../../probe.ts';
import { visitService, withClient, type Visit } from '../frame.ts';
import { parseNamedHost } from '../named-host.ts';
import type { Bson } from './connection.ts';
import { greet, isDirect, requireServing, runCommand } from './member.ts';
import { withSeedList } from './seed-list.ts';

const MAX_MEMBERS = 16;

export const probeMongodb = withClient(
  () => import('bson'),
  (bson) => async (check, given) => {
    const context = { ...given, beganAt: performance.now() };
    const found: { service?: Service } = {};
    const lookUp = await visitService(
      { ...check, assertions: [] },
      { ...context, warn: [] },
      async ({ run, service, endpoint }) => {
        const hasList = service.scheme === 'mongodb+srv';
        found.service = hasList ? await withSeedList(run, service, endpoint.host) : service;
        return { text: '' };
      },
    );
    if (found.service === undefined) return lookUp;
    return (await new Search(bson, check, context, found.service).run()) ?? lookUp;
  },
);

interface Member {
  readonly stop: AbortController;
  readonly attempt: Promise<Attempt>;
}

const keyOf = ({ host, port }: HostAndPort): string => `${host.toLowerCase()}:${port}`;

class Search {
  readonly #bson: Bson;
  readonly #check: PluginCheck;
  readonly #context: ProbeContext;
  readonly #service: Service;
  readonly #members = new Map<string, Member>();
  /** The members whose attempts say most about the set, by what is known of them. */
  #serving: string | undefined;
  #named: string | undefined;
  #answering: string | undefined;

  constructor(bson: Bson, check: PluginCheck, context: ProbeContext, service: Service) {
    this.#bson = bson;
    this.#check = check;
    this.#context = context;
    this.#service = service;
  }

  async run(): Promise<Attempt | undefined> {
    const { signal } = this.#context;
    const stopAll = (): void => this.#stopOthers(null);
    setMaxListeners(0, signal);
    signal.addEventListener('abort', stopAll);
    for (const seed of this.#service.endpoints) this.#add(seed);
    const attempts = new Map<string | undefined, Attempt>();
    // Members that are added meanwhile are met too.
    for (const [key, { attempt }] of this.#members) attempts.set(key, await attempt);
    signal.removeEventListener('abort', stopAll);
    const all = [...attempts.values()];
    return (
      attempts.get(this.#serving ?? this.#named ?? this.#answering) ??
      // A member that this agent could not ask may be the one that serves.
      all.find(({ outcome }) => outcome === 'abstain') ??
      all[0]
    );
  }

  #add(place: HostAndPort): void {
    const key = keyOf(place);
    if (this.#members.has(key) || this.#members.size >= MAX_MEMBERS) return;
    const stop = new AbortController();
    if (this.#context.signal.aborted || this.#serving !== undefined) stop.abort('closed');
    const context = { ...this.#context, signal: stop.signal };
    const attempt = visitService(this.#check, context, (visit) =>
      this.#talk(key, {
        ...visit,
        service: this.#service,
        endpoint: { ...visit.endpoint, ...place },
      }),
    );
    this.#members.set(key, { stop, attempt });
  }

  async #talk(key: string, visit: Visit) {
    const { connection, hello } = await greet(this.#bson, visit);
    try {
      requireServing(visit, hello);
    } catch (error) {
      this.#answering ??= key;
      const { primary } = hello;
      const named = typeof primary === 'string' ? parseNamedHost(primary) : null;
      if (named !== null && named.host !== '' && !isDirect(this.#service)) {
        this.#add(named);
        if (this.#members.has(keyOf(named))) this.#named ??= keyOf(named);
      }
      throw error;
    }
    this.#serving ??= key;
    this.#stopOthers(this.#serving);
    return runCommand(connection, visit, hello);
  }

  #stopOthers(kept: string | null): void {
    for (const [key, { stop }] of this.#members) if (key !== kept) stop.abort('closed');
  }
}
