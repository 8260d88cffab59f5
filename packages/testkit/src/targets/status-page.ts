/**
 * A vendor's status page. It has API and Dashboard, in the group Europe where the format has groups.
 *
 * The texts are ours. The shapes follow captures on GitHub: Statuspage and Better Stack in TeamStarWolf/intelligence-hub
 * (`tests/fixtures/status/documents/`), and incident.io in junxit/ai-status-archive (`raw/openai.json`). No capture has
 * an open incident of Instatus or Better Stack, so those follow their documentation.
 */
import { hash } from 'node:crypto';
import { createServer } from 'node:http';
import { listen } from './target.ts';

const STATES = ['operational', 'maintenance', 'degraded', 'outage'] as const;
type State = (typeof STATES)[number];
/** JSON by path. A string or a buffer is sent as it is, and a number is an HTTP status. */
type Files = Record<string, unknown>;

const TITLE = 'Elevated API errors';
const WORK = 'Database upgrade';
const SINCE = '2026-01-30T04:20:00.000+01:00';

const pick = (state: State, words: string) => words.split(' ')[STATES.indexOf(state)];
const isProblem = (state: State): boolean => state === 'degraded' || state === 'outage';

function summarise(state: State, outage: string) {
  const status = pick(state, `operational under_maintenance degraded_performance ${outage}`);
  const impact = pick(state, 'none maintenance minor major');
  const api = { id: 'a', name: 'API', status, group_id: 'g', group: false };
  const notice = { impact, created_at: SINCE, components: [api] };
  const stage = state === 'maintenance' ? 'in_progress' : 'scheduled';
  return {
    page: { id: 'p', name: 'Payments' },
    status: { indicator: impact, description: 'Overall status' },
    components: [
      { id: 'g', name: 'Europe', status, group_id: null, group: true, components: ['a', 'd'] },
      { ...api, id: 'd', name: 'Dashboard', status: 'operational' },
      api,
    ],
    incidents: isProblem(state) ? [{ ...notice, name: TITLE, status: 'investigating' }] : [],
    scheduled_maintenances: [{ ...notice, name: WORK, status: stage, scheduled_for: SINCE }],
  };
}

/** Its summary has only 25 components, and `incidents` only while one is open. Nothing has a group, and no incident a component. */
function incidentIo(state: State): Files {
  const { page, status, ...summary } = summarise(state, 'full_outage');
  const others = Array.from({ length: 24 }, (_, i) => ({ id: `o${i}`, name: `Other ${i}` }));
  const components = [
    ...summary.components.slice(1, 2),
    ...others.map((one) => ({ ...one, status: 'operational' })),
    ...summary.components.slice(2),
  ].map((one, position) => ({ id: one.id, name: one.name, status: one.status, position }));
  const incidents = summary.incidents.map(({ components: _named, ...one }) => one);
  const work = summary.scheduled_maintenances.map(({ components: _named, ...one }) => one);
  const past = { name: 'Earlier', status: 'resolved', impact: 'critical', created_at: SINCE };
  return {
    '/api/v2/summary.json': {
      page,
      status,
      components: components.slice(0, 25),
      ...(incidents.length > 0 && { incidents }),
      ...(state === 'maintenance' && { scheduled_maintenances: work }),
    },
    '/api/v2/components.json': { components },
    '/api/v2/incidents.json': { incidents: [past, ...incidents] },
  };
}

function instatus(state: State): Files {
  const status = pick(state, 'OPERATIONAL UNDERMAINTENANCE DEGRADEDPERFORMANCE MAJOROUTAGE');
  const started = 'Fri Jan 30 2026 03:20:00 GMT+0000 (Coordinated Universal Time)';
  const stage = state === 'maintenance' ? 'INPROGRESS' : 'NOTSTARTEDYET';
  const active = {
    ...(isProblem(state) && {
      activeIncidents: [{ name: TITLE, started, status: 'INVESTIGATING', impact: status }],
    }),
    activeMaintenances: [{ name: WORK, start: started, status: stage, duration: '60' }],
  };
  const page = { name: 'Payments', status: pick(state, 'UP UNDERMAINTENANCE HASISSUES HASISSUES') };
  const group = { id: 'g', name: 'Europe' };
  return {
    '/summary.json': { page, ...active },
    '/v2/components.json': {
      components: [
        { id: 'd', name: 'Dashboard', status: 'OPERATIONAL', group },
        { id: 'a', name: 'API', status, group, ...active },
      ],
    },
  };
}

const resource = (id: string, type: string, attributes: object) => ({ id, type, attributes });

function betterStack(state: State): Files {
  const status = pick(state, 'operational maintenance degraded downtime');
  const reported = state === 'operational' ? 'resolved' : status;
  const inSection = { status_page_section_id: 10, status: 'operational' };
  return {
    '*': '<!doctype html><title>Payments</title>',
    '/index.json': {
      data: resource('1', 'status_page', { company_name: 'Payments', aggregate_state: status }),
      included: [
        resource('10', 'status_page_section', { name: 'Europe' }),
        resource('3', 'status_page_resource', { ...inSection, public_name: 'Dashboard' }),
        resource('2', 'status_page_resource', { ...inSection, public_name: 'API', status }),
        resource('4', 'status_page_resource', {
          ...inSection,
          public_name: 'Backlog',
          status: 'not_monitored',
        }),
        resource('7', 'status_report', {
          title: state === 'maintenance' ? WORK : TITLE,
          report_type: state === 'maintenance' ? 'maintenance' : 'manual',
          starts_at: SINCE,
          ends_at: null,
          aggregate_state: reported,
          affected_resources: [{ status_page_resource_id: '2', status: reported }],
        }),
      ],
    },
  };
}

/** Each host's files while API is in that state. */
export const STATUS_FEEDS = {
  statuspage: (state: State) => ({ '/api/v2/summary.json': summarise(state, 'partial_outage') }),
  incidentIo,
  instatus,
  betterStack,
};

/** Assign to `files` to change it. `requests` has lines such as `304 /index.json`. */
export async function startStatusPage(files: Files) {
  const page = { files, requests: [] as string[] };
  const server = createServer(({ url = '', headers }, response) => {
    const file = page.files[url] ?? page.files['*'] ?? 404;
    const body = typeof file === 'string' || Buffer.isBuffer(file) ? file : JSON.stringify(file);
    const etag = `W/"${hash('sha256', body)}"`;
    const status = typeof file === 'number' ? file : headers['if-none-match'] === etag ? 304 : 200;
    page.requests.push(`${status} ${url}`);
    response.writeHead(status, { etag, 'content-type': 'application/json' }).end(body);
  });
  const listening = await listen(server);
  return Object.assign(page, {
    url: `http://127.0.0.1:${listening.port}`,
    close: () => listening.close(),
  });
}
