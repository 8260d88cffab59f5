/** Maps paths to pages. The coordinator serves the same paths (`routes/console/routes.ts`). */
export type Route =
  | { readonly page: (typeof TOP_LEVEL)[number] | 'overview' | 'nowhere' }
  | {
      readonly page: 'monitor' | 'incident' | 'evidence' | 'slo' | 'private-page';
      readonly id: string;
    }
  | { readonly page: 'editor' | 'status-page'; readonly id: string | null };

/** Pages whose path is their name. */
const TOP_LEVEL = [
  'incidents',
  'check',
  'regions',
  'slos',
  'deployments',
  'notifications',
  'maintenance',
  'transparency',
  'settings',
  'status-pages',
  'import',
  'wall',
] as const;

export function routeOf(path: string): Route {
  const parts = path.split('/').filter(Boolean).map(decoded);
  if (parts.length === 0) return { page: 'overview' };
  if (parts.length === 1) return { page: TOP_LEVEL.find((page) => page === parts[0]) ?? 'nowhere' };
  return routeWithId(parts) ?? { page: 'nowhere' };
}

function routeWithId([kind, id, view, ...rest]: readonly string[]): Route | null {
  if (id === undefined || rest.length > 0) return null;
  if (kind === 'monitors' && view === undefined) {
    return id === 'new' ? { page: 'editor', id: null } : { page: 'monitor', id };
  }
  if (kind === 'monitors' && view === 'edit') return { page: 'editor', id };
  if (kind === 'incidents' && view === undefined) return { page: 'incident', id };
  if (kind === 'incidents' && view === 'evidence') return { page: 'evidence', id };
  if (kind === 'slos' && view === undefined) return { page: 'slo', id };
  return kind === 'status-pages' ? routeOfStatusPage(id, view) : null;
}

function routeOfStatusPage(id: string, view: string | undefined): Route | null {
  if (view === undefined) return { page: 'status-page', id: id === 'new' ? null : id };
  return view === 'view' ? { page: 'private-page', id } : null;
}

const TITLES: Readonly<Record<Route['page'], string>> = {
  overview: 'Overview',
  monitor: 'Monitor',
  editor: 'Edit',
  incidents: 'Incidents',
  incident: 'Incident',
  evidence: 'Evidence',
  check: 'Run a check',
  regions: 'Regions',
  slos: 'SLOs',
  deployments: 'Deployments',
  slo: 'SLO',
  notifications: 'Notifications',
  maintenance: 'Maintenance',
  transparency: 'Transparency log',
  settings: 'Settings',
  'status-page': 'Status page',
  'status-pages': 'Status pages',
  'private-page': 'Status page',
  import: 'Import monitors',
  wall: 'Wall view',
  nowhere: 'Page not found',
};

/** The document title. Opaque ids are abbreviated. */
export function titleOf(route: Route): string {
  if (route.page === 'editor' && route.id === null) return 'Add monitor';
  if (route.page === 'status-page' && route.id === null) return 'New status page';
  const title = TITLES[route.page];
  return 'id' in route && route.id !== null ? `${title} ${shortId(route.id)}` : title;
}

const shortId = (id: string): string => (UUID.test(id) ? `${id.slice(0, 13)}…` : id);
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;

/** A malformed path segment matches nothing. */
function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return '\0';
  }
}

export const paths = {
  overview: '/',
  monitor: (id: string) => `/monitors/${encodeURIComponent(id)}`,
  edit: (id: string) => `/monitors/${encodeURIComponent(id)}/edit`,
  clone: (id: string) => `/monitors/new?from=${encodeURIComponent(id)}`,
  newMonitor: '/monitors/new',
  incidents: '/incidents',
  incident: (id: string) => `/incidents/${id}`,
  evidence: (id: string) => `/incidents/${id}/evidence`,
  check: '/check',
  regions: '/regions',
  slos: '/slos',
  deployments: '/deployments',
  slo: (id: string) => `/slos/${encodeURIComponent(id)}`,
  notifications: '/notifications',
  maintenance: '/maintenance',
  transparency: '/transparency',
  settings: '/settings',
  statusPage: (id: string) => `/status-pages/${encodeURIComponent(id)}`,
  statusPages: '/status-pages',
  import: '/import',
  wall: '/wall',
  newStatusPage: '/status-pages/new',
} as const;
