/** The objects of a cluster, or of some of its namespaces. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { hash } from 'node:crypto';
import type { Environment } from '@trustmonitor/import/monitors-file';
import { hasStatus, type Endpoint } from '../endpoint.ts';
import type { Deployed, Outcome, Snapshot, Source, Watcher } from '../source.ts';
import { Collection } from './collection.ts';
import { GATEWAY, KINDS, nameOf, pathOf, PREFIX, type Kind, type KubeObject } from './kinds.ts';
import { clusterEndpoint } from './kubeconfig.ts';
import { Reporter } from './report.ts';
import { DEFAULT_SECRET, SecretReader } from './secrets.ts';

export interface ClusterOptions {
  readonly context?: string;
  /** All, if absent. */
  readonly namespace?: readonly string[];
  /** The names of the Secrets that Monitor objects may refer to. */
  readonly secret?: readonly string[];
}

export async function openKubernetes(
  env: Environment,
  { context, namespace = [], secret = [DEFAULT_SECRET] }: ClusterOptions,
  watcher?: Watcher,
): Promise<Source> {
  const cluster = await clusterEndpoint(env, context, watcher?.signal);
  return new Kubernetes(cluster, [...new Set(namespace)].toSorted(), secret, watcher);
}

class Kubernetes implements Source {
  readonly prefix = PREFIX;
  readonly #cluster: Endpoint;
  readonly #namespaces: readonly string[];
  readonly #secrets: readonly string[];
  readonly #collections: readonly (readonly [Kind, Collection])[];
  readonly #reporter: Reporter;
  readonly #origins = new WeakMap<Deployed, { kind: Kind; object: KubeObject }>();

  constructor(
    cluster: Endpoint,
    namespaces: readonly string[],
    secrets: readonly string[],
    watcher: Watcher | undefined,
  ) {
    this.#cluster = cluster;
    this.#namespaces = namespaces;
    this.#secrets = secrets;
    this.#reporter = new Reporter(cluster);
    const scopes = namespaces.length === 0 ? [null] : namespaces;
    this.#collections = KINDS.flatMap((kind) =>
      scopes.map((scope) => [kind, new Collection(cluster, pathOf(kind, scope), watcher)] as const),
    );
  }

  /** A cluster has no name, but the uid of this namespace lasts as long as it does. */
  async defaultOwner(): Promise<string> {
    const path = '/api/v1/namespaces/kube-system';
    const { metadata } = (await this.#cluster.json(path).catch((cause: unknown) => {
      if (!hasStatus(cause, 403)) throw cause;
      throw new TrustMonitorError('config.invalid', 'this user may not ask which cluster it is', {
        hint: 'give --owner kubernetes/NAME, with a name that no other discoverer uses',
        cause,
      });
    })) as KubeObject;
    const scope = this.#namespaces.join('.');
    const short = scope.length > 63 ? hash('sha256', scope) : scope;
    return ['kubernetes', metadata.uid.slice(0, 8), short].filter(Boolean).join('/');
  }

  async read(isFresh: boolean): Promise<Snapshot> {
    const forbidden = new Set<Kind>();
    const list = (kind: Kind, collection: Collection) =>
      collection.read(isFresh).catch(async (error: unknown) => {
        if (kind.mayBeForbidden !== true || !hasStatus(error, 403)) throw error;
        // A cluster also forbids what it does not have.
        if (await this.#cluster.json(`/apis/${kind.apiVersion}`).catch(() => null))
          forbidden.add(kind);
        return null;
      });
    // All must end, or the next reading would list a collection twice at once.
    const results = await Promise.allSettled(
      this.#collections.map(async ([kind, one]) => ({ kind, objects: await list(kind, one) })),
    );
    const lists = results.map((result) => {
      if (result.status === 'rejected') throw result.reason as Error;
      return result.value;
    });
    const unserved = lists.flatMap(({ kind, objects }) => (objects === null ? kind.name : []));
    if (unserved.includes('Service')) throw this.#cluster.failure(new Error('it has no Services'));
    const all = lists.flatMap(({ kind, objects }) =>
      (objects ?? []).map((object) => ({ kind, object })),
    );
    const objects = await this.#describe(all);
    return { objects: [...objects, ...[...forbidden].map(describeForbidden)], unserved };
  }

  async #describe(all: readonly { kind: Kind; object: KubeObject }[]): Promise<Deployed[]> {
    const gateways = new Map(
      all.filter(({ kind }) => kind === GATEWAY).map(({ object }) => [nameOf(object), object]),
    );
    const secrets = new SecretReader(this.#cluster, this.#secrets);
    const objects: Deployed[] = [];
    for (const { kind, object } of all) {
      const described = kind.describe?.(object, gateways);
      if (described === undefined) continue;
      const { namespace: group, annotations: labels = {} } = object.metadata;
      const deployed = {
        kind: kind.name,
        name: nameOf(object),
        group,
        labels,
        misplaced: Object.keys(object.metadata.labels ?? {}),
        ...described,
        ...(described.spec && (await secrets.resolve(described.spec, group))),
      };
      this.#origins.set(deployed, { kind, object });
      objects.push(deployed);
    }
    return objects;
  }

  report(outcomes: readonly Outcome[]): Promise<string[]> {
    const placed = outcomes.flatMap((outcome) => {
      const origin = this.#origins.get(outcome.object);
      return origin === undefined ? [] : [{ ...outcome, ...origin }];
    });
    return this.#reporter.report(placed);
  }
}

const describeForbidden = ({ name, plural }: Kind): Deployed => ({
  kind: name,
  name: '*',
  labels: {},
  routes: [],
  skipped: [`is not read: allow this user to list and watch ${plural}`],
  isUnread: true,
});
