/** Maps paths to pages. The coordinator serves the same paths (`api/routes/console/routes.ts`). */

/** `:id` matches any segment. The first match wins, so `new` comes before it. */
const PAGES = {
  overview: { path: '/', title: 'Monitors' },
  'new-monitor': { path: '/monitors/new', title: 'Add monitor' },
  monitor: { path: '/monitors/:id', title: 'Monitor' },
  editor: { path: '/monitors/:id/edit', title: 'Edit' },
  'monitor-group': { path: '/groups/:id', title: 'Group' },
  clients: { path: '/clients', title: 'Clients' },
  client: { path: '/clients/:id', title: 'Client' },
  incidents: { path: '/incidents', title: 'Incidents' },
  declare: { path: '/incidents/declare', title: 'Declare incident' },
  declared: { path: '/incidents/declared/:id', title: 'Declared incident' },
  incident: { path: '/incidents/:id', title: 'Incident' },
  group: { path: '/incidents/:id/group', title: 'Incident group' },
  evidence: { path: '/incidents/:id/evidence', title: 'Evidence' },
  alerts: { path: '/alerts', title: 'Alerts' },
  'past-alerts': { path: '/alerts/past', title: 'Past alerts' },
  review: { path: '/alerts/review', title: 'Review' },
  alert: { path: '/alert/:id', title: 'Alert' },
  warning: { path: '/warnings/:id', title: 'Alert details' },
  check: { path: '/check', title: 'Run a check' },
  regions: { path: '/regions', title: 'Regions' },
  slos: { path: '/slos', title: 'SLOs' },
  slo: { path: '/slos/:id', title: 'SLO' },
  reports: { path: '/reports', title: 'Reports' },
  proofs: { path: '/proofs', title: 'Evidence' },
  deployments: { path: '/deployments', title: 'Deployments' },
  traffic: { path: '/traffic', title: 'Traffic' },
  notifications: { path: '/notifications', title: 'Channels' },
  sources: { path: '/sources', title: 'Alert sources' },
  maintenance: { path: '/maintenance', title: 'Maintenance' },
  transparency: { path: '/transparency', title: 'Transparency log' },
  'on-call': { path: '/on-call', title: 'On call' },
  people: { path: '/people', title: 'People' },
  account: { path: '/account', title: 'Your account' },
  login: { path: '/login/:id', title: 'Command line' },
  settings: { path: '/settings', title: 'Settings' },
  downloads: { path: '/downloads', title: 'Downloads' },
  diagnostics: { path: '/diagnostics', title: 'Diagnostics' },
  recovery: { path: '/recovery', title: 'Recovery' },
  audit: { path: '/audit', title: 'Change history' },
  'status-pages': { path: '/status-pages', title: 'Status pages' },
  'new-status-page': { path: '/status-pages/new', title: 'New status page' },
  'status-page': { path: '/status-pages/:id', title: 'Status page' },
  'private-page': { path: '/status-pages/:id/view', title: 'Status page' },
  import: { path: '/import', title: 'Import monitors' },
  wall: { path: '/wall', title: 'Wall view' },
} as const;

export interface Route {
  readonly page: keyof typeof PAGES | 'nowhere';
  /** Empty if the page's path has none. */
  readonly id: string;
}

const segmentsOf = (path: string): string[] => path.split('/').filter(Boolean);

export function routeOf(path: string): Route {
  const segments = segmentsOf(path === '/warnings' ? paths.alerts : path).map(decoded);
  for (const page of Object.keys(PAGES) as (keyof typeof PAGES)[]) {
    const pattern = segmentsOf(PAGES[page].path);
    if (pattern.length !== segments.length) continue;
    if (pattern.every((part, i) => part === ':id' || part === segments[i])) {
      return { page, id: segments[pattern.indexOf(':id')] ?? '' };
    }
  }
  return { page: 'nowhere', id: '' };
}

/** The document title. Opaque ids are left out. */
export function titleOf({ page, id }: Route): string {
  if (page === 'nowhere') return 'Page not found';
  const { title } = PAGES[page];
  return id === '' || page === 'login' || UUID.test(id) ? title : `${title} ${id}`;
}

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
  deletedMonitors: '/?is=deleted',
  monitor: (id: string) => `/monitors/${encodeURIComponent(id)}`,
  edit: (id: string) => `/monitors/${encodeURIComponent(id)}/edit`,
  clone: (id: string) => `/monitors/new?from=${encodeURIComponent(id)}`,
  newMonitor: '/monitors/new',
  monitorGroup: (name: string) => `/groups/${encodeURIComponent(name)}`,
  clients: '/clients',
  client: (id: string) => `/clients/${id}`,
  clientReport: (id: string) => `/reports?client=${id}`,
  incidents: '/incidents',
  incident: (id: string) => `/incidents/${id}`,
  /** By any of its incidents. */
  group: (id: string) => `/incidents/${id}/group`,
  declare: '/incidents/declare',
  declared: (id: string) => `/incidents/declared/${id}`,
  evidence: (id: string) => `/incidents/${id}/evidence`,
  alerts: '/alerts',
  pastAlerts: '/alerts/past',
  review: '/alerts/review',
  alert: (id: string) => `/alert/${id}`,
  warning: (id: string) => `/warnings/${id}`,
  check: '/check',
  regions: '/regions',
  slos: '/slos',
  newSlo: '/slos?new',
  reports: '/reports',
  proofs: '/proofs',
  deployments: '/deployments',
  traffic: '/traffic',
  slo: (id: string) => `/slos/${encodeURIComponent(id)}`,
  notifications: '/notifications',
  newChannel: '/notifications?form=channel',
  editRouting: '/notifications?form=routing',
  sources: '/sources',
  maintenance: '/maintenance',
  transparency: '/transparency',
  onCall: '/on-call',
  people: '/people',
  account: '/account',
  settings: '/settings',
  downloads: '/downloads',
  diagnostics: '/diagnostics',
  recovery: '/recovery',
  audit: '/audit',
  statusPage: (id: string) => `/status-pages/${encodeURIComponent(id)}`,
  statusPages: '/status-pages',
  import: '/import',
  wall: '/wall',
  newStatusPage: '/status-pages/new',
} as const;

/** The pages that work within a team. The others need a role for everything. */
export const TEAM_PAGES: readonly Route['page'][] = [
  'overview',
  'new-monitor',
  'monitor',
  'editor',
  'monitor-group',
  'incidents',
  'incident',
  'group',
  'evidence',
  'alerts',
  'past-alerts',
  'review',
  'alert',
  'warning',
  'slos',
  'slo',
  'check',
  'maintenance',
  'reports',
  'proofs',
  'status-pages',
  'new-status-page',
  'status-page',
  'private-page',
  'declare',
  'declared',
  'wall',
  'on-call',
  'people',
  'account',
  'downloads',
  'login',
  'nowhere',
];
