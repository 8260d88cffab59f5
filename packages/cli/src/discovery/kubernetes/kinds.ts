/** The kinds of objects that are read, and the routes of each. */
import { isHost, literalPath, USUAL_PORTS } from '../routes.ts';
import type { Deployed, Route } from '../source.ts';
import { readRule, soundsSecure } from '../traefik.ts';

export const PREFIX = 'trustmonitor/';

export interface KubeObject<Spec = unknown, Status = unknown> {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: Spec;
  readonly status?: Status;
}

/** Gateways, by `namespace/name`. */
export type Gateways = ReadonlyMap<string, KubeObject>;
type Described = Pick<Deployed, 'routes' | 'skipped' | 'spec'>;

export interface Kind {
  readonly name: string;
  readonly apiVersion: string;
  readonly plural: string;
  /** Roles written for earlier releases may not list it. */
  readonly mayBeForbidden?: boolean;
  /** Absent for a kind that gives no monitors. */
  describe?(object: KubeObject, gateways: Gateways): Described;
}

export const GATEWAY: Kind = {
  name: 'Gateway',
  apiVersion: 'gateway.networking.k8s.io/v1',
  plural: 'gateways',
};
export const MONITOR: Kind = {
  name: 'Monitor',
  apiVersion: 'discovery.trustmonitor/v1',
  plural: 'monitors',
  describe: ({ spec = {} }: KubeObject<Record<string, unknown>>) => ({
    routes: [],
    skipped: [],
    spec,
  }),
};
export const KINDS: readonly Kind[] = [
  { name: 'Ingress', apiVersion: 'networking.k8s.io/v1', plural: 'ingresses', describe: ofIngress },
  {
    name: 'HTTPRoute',
    apiVersion: GATEWAY.apiVersion,
    plural: 'httproutes',
    describe: ofHttpRoute,
  },
  {
    name: 'GRPCRoute',
    apiVersion: GATEWAY.apiVersion,
    plural: 'grpcroutes',
    mayBeForbidden: true,
    describe: describeGrpcRoute,
  },
  {
    name: 'IngressRoute',
    apiVersion: 'traefik.io/v1alpha1',
    plural: 'ingressroutes',
    mayBeForbidden: true,
    describe: describeIngressRoute,
  },
  { name: 'Service', apiVersion: 'v1', plural: 'services', describe: ofService },
  GATEWAY,
  MONITOR,
];

export function pathOf({ apiVersion, plural }: Kind, namespace: string | null): string {
  const scope = namespace === null ? '' : `/namespaces/${namespace}`;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${plural}`;
}

export const nameOf = ({ metadata }: KubeObject): string =>
  `${metadata.namespace}/${metadata.name}`;

type Origin = Omit<Route, 'path'>;

/** Every path on every host. With a `path` annotation, a host needs no path of its own. */
function combine({ metadata }: KubeObject, places: readonly Origin[], patterns: readonly string[]) {
  const found = { routes: [] as Route[], skipped: [] as string[] };
  const hasPath = metadata.annotations?.[`${PREFIX}path`] !== undefined;
  for (const place of places) {
    for (const pattern of hasPath ? ['/'] : patterns) {
      const path = literalPath(pattern);
      if (path !== null && isHost(place.host)) found.routes.push({ ...place, path });
      else found.skipped.push(`${place.host}${pattern} is not checked: it is a pattern`);
    }
  }
  return found;
}

interface IngressSpec {
  readonly tls?: readonly { readonly hosts?: readonly string[] }[];
  readonly rules?: readonly {
    readonly host?: string;
    readonly http?: { readonly paths?: readonly { readonly path?: string }[] };
  }[];
}

/** Annotations by which controllers end TLS without `spec.tls`: those of AWS, Google and Traefik. */
const ENDS_TLS =
  /\/(?:certificate-arn|managed-certificates|pre-shared-cert)=|\/router\.tls=true|\/router\.entrypoints=.*websecure|\/listen-ports=.*HTTPS/s;

function ofIngress(ingress: KubeObject<IngressSpec>): Described {
  const { annotations = {}, labels = {} } = ingress.metadata;
  // cert-manager makes these for the seconds of a challenge.
  if ('acme.cert-manager.io/http01-solver' in labels) return { routes: [], skipped: [] };
  const { tls = [], rules = [] } = ingress.spec ?? {};
  const endsTls = Object.entries(annotations).some((pair) => ENDS_TLS.test(pair.join('=')));
  const parts = rules.map(({ host = '*', http }) => {
    const names = [host, host.replace(/^[^.]+/, '*')];
    const isTls = tls.some(({ hosts }) => hosts?.some((name) => names.includes(name)) ?? true);
    const paths = (http?.paths ?? [{}]).map(({ path = '/' }) => path);
    return combine(ingress, [{ scheme: isTls || endsTls ? 'https' : 'http', host }], paths);
  });
  return {
    routes: parts.flatMap(({ routes }) => routes),
    skipped: parts.flatMap(({ skipped }) => skipped),
  };
}

interface IngressRouteSpec {
  readonly entryPoints?: readonly string[];
  readonly routes?: readonly { readonly match?: string }[];
  readonly tls?: object;
}

function describeIngressRoute({ spec = {} }: KubeObject<IngressRouteSpec>): Described {
  const scheme = spec.tls || spec.entryPoints?.some(soundsSecure) ? 'https' : 'http';
  const parts = (spec.routes ?? []).map(({ match = '' }, i) =>
    readRule(`route ${i + 1}`, match, scheme),
  );
  return {
    routes: parts.flatMap(({ routes }) => routes),
    skipped: parts.flatMap(({ skipped }) => skipped),
  };
}

interface Listener {
  readonly name?: string;
  readonly hostname?: string;
  readonly port?: number;
  readonly protocol: string;
}

interface Match {
  readonly path?: { readonly value?: string };
  readonly method?: string;
  readonly headers?: readonly unknown[];
  readonly queryParams?: readonly unknown[];
}

/** What the routes of the Gateway API share. */
interface RouteSpec<OwnMatch = unknown> {
  readonly parentRefs?: readonly {
    readonly kind?: string;
    readonly namespace?: string;
    readonly name: string;
    readonly sectionName?: string;
    readonly port?: number;
  }[];
  readonly hostnames?: readonly string[];
  readonly rules?: readonly { readonly matches?: readonly OwnMatch[] }[];
}

/** Traefik's chart gives listeners the ports of its pod, and publishes them as 80 and 443. */
const POD_PORTS: Readonly<Record<string, number>> = { HTTP: 8000, HTTPS: 8443 };

function listOrigins(route: KubeObject<RouteSpec>, gateways: Gateways): Origin[] {
  return listenersOf(route, gateways).flatMap(({ protocol, port, hostname = '*' }) =>
    hostsOn(hostname, route.spec?.hostnames ?? []).map((host): Origin => {
      const scheme = protocol === 'HTTP' ? 'http' : 'https';
      return { scheme, host, port: port === POD_PORTS[protocol] ? undefined : port };
    }),
  );
}

/** A rule without matches takes every request. */
const listMatches = <OwnMatch>({ spec }: KubeObject<RouteSpec<OwnMatch>>): Partial<OwnMatch>[] =>
  (spec?.rules ?? [{}]).flatMap(({ matches = [] }): readonly Partial<OwnMatch>[] =>
    matches.length > 0 ? matches : [{}],
  );

interface GrpcMatch {
  readonly method?: { readonly service?: string; readonly method?: string };
  readonly headers?: readonly unknown[];
}

const HEALTH = 'grpc.health.v1.Health';

function describeGrpcRoute(route: KubeObject<RouteSpec<GrpcMatch>>, gateways: Gateways): Described {
  const passesHealth = listMatches(route).some(
    ({ method: { service = HEALTH, method = 'Check' } = {}, headers = [] }) =>
      service === HEALTH && method === 'Check' && headers.length === 0,
  );
  if (!passesHealth) return { routes: [], skipped: [`is not checked: no rule matches ${HEALTH}`] };
  const places = listOrigins(route, gateways).map((place) => ({
    ...place,
    port: place.port ?? USUAL_PORTS[place.scheme] ?? undefined,
    isGrpc: true,
  }));
  return combine(route, places, ['/']);
}

function ofHttpRoute(route: KubeObject<RouteSpec<Match>>, gateways: Gateways): Described {
  const [places, matches] = [listOrigins(route, gateways), listMatches(route)];
  const plain = matches.filter(
    ({ method = 'GET', headers = [], queryParams = [] }) =>
      method === 'GET' && headers.length + queryParams.length === 0,
  );
  const found = combine(
    route,
    places,
    plain.map(({ path }) => path?.value ?? '/'),
  );
  if (plain.length < matches.length) {
    found.skipped.push('matches that need a method, a header or a query are not checked');
  }
  return found;
}

function listenersOf({ metadata, spec }: KubeObject<RouteSpec>, gateways: Gateways): Listener[] {
  return (spec?.parentRefs ?? []).flatMap((parent) => {
    const { kind = 'Gateway', namespace = metadata.namespace, name, sectionName, port } = parent;
    // A Service as parent is a route inside a mesh.
    if (kind === 'Service') return [];
    const gateway = kind === 'Gateway' ? gateways.get(`${namespace}/${name}`) : undefined;
    // It may be in a namespace that is not followed.
    if (gateway === undefined) return [{ protocol: 'HTTPS' }];
    const { listeners = [] } = (gateway.spec ?? {}) as { listeners?: readonly Listener[] };
    return listeners.filter(
      (one) =>
        /^HTTPS?$/.test(one.protocol) &&
        (sectionName ?? one.name) === one.name &&
        (port ?? one.port) === one.port,
    );
  });
}

/** The names that both a listener and a route accept. A wildcard stands for any number of labels. */
function hostsOn(listener: string, hostnames: readonly string[]): string[] {
  const covers = (pattern: string, host: string) =>
    pattern.startsWith('*') ? host.endsWith(pattern.slice(1)) : pattern === host;
  if (hostnames.length === 0) return [listener];
  return hostnames.flatMap((host) => {
    if (covers(listener, host)) return [host];
    return covers(host, listener) ? [listener] : [];
  });
}

interface ServiceSpec {
  readonly type?: string;
  readonly ports?: readonly { readonly port: number; readonly protocol?: string }[];
}

interface ServiceStatus {
  readonly loadBalancer?: {
    readonly ingress?: readonly { readonly hostname?: string; readonly ip?: string }[];
  };
}

/** Each TCP port. A port's name says too little about what its root answers, so HTTP is by request. */
function ofService(service: KubeObject<ServiceSpec, ServiceStatus>): Described {
  const { metadata, spec = {}, status } = service;
  const [balancer] = status?.loadBalancer?.ingress ?? [];
  const inside = `${metadata.name}.${metadata.namespace}.svc`;
  const host = spec.type === 'LoadBalancer' ? (balancer?.hostname ?? balancer?.ip) : inside;
  if (host === undefined) return { routes: [], skipped: ['its load balancer has no address yet'] };
  const all = (spec.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  const chosen = all.filter(({ port }) => `${port}` === metadata.annotations?.[`${PREFIX}port`]);
  const routes = (chosen.length > 0 ? chosen : all).map(({ port }): Route => {
    return { scheme: 'tcp', host, port, path: '', name: `${nameOf(service)}:${port}` };
  });
  return { routes, skipped: [] };
}
