/**
 * A stand-in for kube-apiserver with Services and Monitors, after "Kubernetes API Concepts": lists come in pages, a
 * watch sends every change after its version, and a version that is no longer kept gets an event with the code 410.
 */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import type { KubeObject } from '../../src/discovery/kubernetes/kinds.ts';
import { scratchFolder } from './harness.ts';

const TOKEN = 'of-the-discoverer';
const NAMESPACE = 'shop';
/** A server may return fewer objects than the limit. */
const PAGE_SIZE = 2;
const COLLECTION =
  /^\/(?:api\/v1(?=\/services)|apis\/discovery\.trustmonitor\/v1(?=\/monitors))\/(\w+)$/;
const STATUS =
  /^\/apis\/discovery\.trustmonitor\/v1\/namespaces\/shop\/monitors\/([\w-]+)\/status$/;

type Plural = 'services' | 'monitors';

interface Change {
  readonly plural: Plural;
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: KubeObject;
}

const lineOf = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;

export class KubeApi {
  /** Such as `list services`, `watch services from 3` and `patch web`. */
  readonly requests: string[] = [];
  readonly events: unknown[] = [];
  readonly objects: Record<Plural, Map<string, KubeObject>> = {
    services: new Map(),
    monitors: new Map(),
  };
  /** The version after a change is its place here, from 1. */
  readonly #changes: Change[] = [];
  readonly #watches = new Map<ServerResponse, Plural>();
  #oldestVersion = 0;

  /** Serves until the test ends. Returns the environment of a client. */
  async start(): Promise<{ KUBECONFIG: string }> {
    const server = createServer((request, response) => void this.#answer(request, response));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
    const config = {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token: TOKEN } }],
    };
    const file = join(await scratchFolder(), 'config');
    await writeFile(file, JSON.stringify(config));
    return { KUBECONFIG: file };
  }

  put(plural: Plural, name: string, fields: Pick<KubeObject, 'spec' | 'status'>): void {
    const before = this.objects[plural].get(name);
    const object = { ...before, ...fields, metadata: this.#nextMetadata(plural, name) };
    this.objects[plural].set(name, object);
    this.#announce({ plural, type: before === undefined ? 'ADDED' : 'MODIFIED', object });
  }

  delete(plural: Plural, name: string): void {
    const object = {
      ...this.objects[plural].get(name),
      metadata: this.#nextMetadata(plural, name),
    };
    this.objects[plural].delete(name);
    this.#announce({ plural, type: 'DELETED', object });
  }

  /** As at their `timeoutSeconds`, after a bookmark. */
  endWatches(): void {
    const metadata = { resourceVersion: String(this.#changes.length) };
    for (const watch of this.#watches.keys()) watch.end(lineOf('BOOKMARK', { metadata }));
    this.#watches.clear();
  }

  /** Forgets the changes so far. */
  compact(): void {
    this.#oldestVersion = this.#changes.length;
  }

  #nextMetadata(plural: Plural, name: string): KubeObject['metadata'] {
    const resourceVersion = String(this.#changes.length + 1);
    return { name, namespace: NAMESPACE, uid: `${plural}-${name}`, generation: 1, resourceVersion };
  }

  #announce(change: Change): void {
    this.#changes.push(change);
    for (const [watch, plural] of this.#watches)
      if (plural === change.plural) watch.write(lineOf(change.type, change.object));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<ServerResponse> {
    const { method, headers } = request;
    const { pathname, searchParams: query } = new URL(request.url!, 'http://cluster');
    const send = (code: number, body: unknown = { kind: 'Status', code }) =>
      response.writeHead(code).end(JSON.stringify(body));
    if (headers.authorization !== `Bearer ${TOKEN}`) return send(401);

    const plural = COLLECTION.exec(pathname)?.[1] as Plural | undefined;
    if (method === 'GET' && plural !== undefined) {
      if (query.get('watch') !== 'true')
        return send(200, this.#list(plural, Number(query.get('continue'))));
      return this.#watch(plural, Number(query.get('resourceVersion')), response);
    }
    if (method === 'POST' && pathname === `/api/v1/namespaces/${NAMESPACE}/events`) {
      this.events.push(await json(request));
      return send(201, this.events.at(-1));
    }
    const name = STATUS.exec(pathname)?.[1] ?? '';
    const monitor = this.objects.monitors.get(name);
    if (method !== 'PATCH' || monitor === undefined) return send(404);
    if (headers['content-type'] !== 'application/merge-patch+json') return send(415);
    const patch = (await json(request)) as { status: object };
    const fields = Object.entries({ ...(monitor.status as object), ...patch.status });
    this.requests.push(`patch ${name}`);
    this.put('monitors', name, {
      status: Object.fromEntries(fields.filter(([, value]) => value !== null)),
    });
    return send(200, this.objects.monitors.get(name));
  }

  #list(plural: Plural, from: number): object {
    if (from === 0) this.requests.push(`list ${plural}`);
    const [all, to] = [[...this.objects[plural].values()], from + PAGE_SIZE];
    const resourceVersion = String(this.#changes.length);
    const metadata = { resourceVersion, ...(to < all.length && { continue: String(to) }) };
    return { metadata, items: all.slice(from, to) };
  }

  #watch(plural: Plural, version: number, response: ServerResponse): ServerResponse {
    this.requests.push(`watch ${plural} from ${version}`);
    response.flushHeaders();
    if (version < this.#oldestVersion) {
      const status = { kind: 'Status', code: 410, message: 'too old resource version' };
      return response.end(lineOf('ERROR', status));
    }
    for (const change of this.#changes.slice(version))
      if (change.plural === plural) response.write(lineOf(change.type, change.object));
    this.#watches.set(response, plural);
    return response.on('close', () => this.#watches.delete(response));
  }
}
