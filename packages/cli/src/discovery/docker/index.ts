/** Containers, by the Docker Engine API. Its events only announce changes; each reading lists all. */
import { slugOf, TrustMonitorError } from '@trustmonitor/protocol';
import type { Environment } from '@trustmonitor/import/monitors-file';
import { hasStatus, type Endpoint } from '../endpoint.ts';
import type { Deployed, Snapshot, Source, Watcher } from '../source.ts';
import { caddyRoutes } from './caddy.ts';
import { dockerEndpoint } from './connection.ts';
import { traefikRoutes } from '../traefik.ts';

interface Container {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly State?: string;
  readonly Created?: number;
}

const EVENTS = { type: ['container'], event: ['create', 'start', 'die', 'destroy', 'rename'] };

export async function openDocker(env: Environment, watcher?: Watcher): Promise<Source> {
  return new Docker(await dockerEndpoint(env, watcher?.signal), watcher);
}

class Docker implements Source {
  readonly prefix = 'trustmonitor.';
  readonly #daemon: Endpoint;
  readonly #watcher: Watcher | undefined;
  #isWatching = false;

  constructor(daemon: Endpoint, watcher: Watcher | undefined) {
    this.#daemon = daemon;
    this.#watcher = watcher;
  }

  async defaultOwner(): Promise<string> {
    const info = await this.#daemon
      .json(`${await this.#version()}/info`)
      .catch((error: unknown) => {
        if (hasStatus(error, 403)) return {};
        throw error;
      });
    const { Name = 'host', ID } = (info ?? {}) as { Name?: string; ID?: string };
    if (ID) return `docker/${slugOf(Name)}-${slugOf(ID).replaceAll('-', '').slice(0, 8)}`;
    throw new TrustMonitorError('config.invalid', 'Docker does not tell which host it is', {
      hint: 'give --owner docker/NAME, with a name that no other host uses',
    });
  }

  async read(): Promise<Snapshot> {
    const version = await this.#version();
    // First, so that no change falls between the list and the events.
    await this.#watch(version);
    const listed = await this.#daemon.json(`${version}/containers/json?all=true`);
    if (!Array.isArray(listed)) throw this.#daemon.failure(new Error('the answer is not a list'));
    // Replicas and replaced containers share a name: the newest running one speaks for all.
    const ordered = (listed as Container[])
      .filter(({ Labels }) => Labels?.['com.docker.compose.oneoff'] !== 'True')
      .toSorted((a, b) => +isRunning(a) - +isRunning(b) || (a.Created ?? 0) - (b.Created ?? 0));
    const byName = new Map(ordered.map(describe).map((object) => [object.name, object]));
    return { objects: [...byName.values()], unserved: [] };
  }

  /** Daemons refuse versions that are too old or too new, and all have the fields that we read. */
  async #version(): Promise<string> {
    const { headers } = (await this.#daemon.open('/_ping')).destroy();
    const version = String(headers['api-version']);
    return /^\d+\.\d+$/.test(version) ? `/v${version}` : '';
  }

  async #watch(version: string): Promise<void> {
    const watcher = this.#watcher;
    if (watcher === undefined || this.#isWatching) return;
    const path = `${version}/events?filters=${encodeURIComponent(JSON.stringify(EVENTS))}`;
    const events = await this.#daemon.open(path).catch((error: unknown) => {
      if (!hasStatus(error, 403)) throw error;
      watcher.onTrouble('Docker refuses its events, so changes are seen only at each --interval');
      return null;
    });
    if (events === null) return;
    // A quiet host sends nothing for days.
    events.socket.setTimeout(0).setKeepAlive(true, 30_000);
    this.#isWatching = true;
    const relay = async () => {
      for await (const _event of this.#daemon.documents(events)) watcher.onChange();
    };
    // The next reading opens it again, or reports why it cannot.
    void relay()
      .catch(() => undefined)
      .finally(() => (this.#isWatching = false));
  }
}

const isRunning = ({ State = '' }: Container): boolean =>
  ['running', 'restarting', 'paused'].includes(State);

function describe(container: Container): Deployed {
  const labels = container.Labels ?? {};
  const project = labels['com.docker.compose.project'];
  const service = labels['com.docker.compose.service'];
  // Links add names with a second slash.
  const own = container.Names?.find((name) => name.lastIndexOf('/') <= 0)?.replace('/', '');
  const composed = project && service ? `${project}/${service}` : undefined;
  const proxies = [traefikRoutes(labels), caddyRoutes(labels)];
  return {
    kind: 'container',
    name: composed ?? labels['com.docker.swarm.service.name'] ?? own ?? container.Id.slice(0, 12),
    group: project || undefined,
    labels,
    routes: proxies.flatMap(({ routes }) => routes),
    skipped: proxies.flatMap(({ skipped }) => skipped),
    isStopped: !isRunning(container),
  };
}
