/** Slack: `/api/v2.0.0/current`. */
import type { Impact } from './bulletin.ts';
import { listAt, textAt, valueAt, type State } from './feed.ts';
import type { Format } from './format.ts';

const STATES: Readonly<Record<string, State>> = {
  notice: 'operational',
  maintenance: 'maintenance',
  incident: 'degraded',
  outage: 'outage',
};
const NOT_OPEN = ['resolved', 'completed', 'cancelled', 'scheduled'];

/** The feed names a service only during its incident, so these are taken from the page. */
const SERVICES = [
  'Apps/Integrations/APIs',
  'Canvases',
  'Connectivity',
  'Files',
  'Huddles',
  'Login/SSO',
  'Messaging',
  'Notifications',
  'Search',
  'Workflows',
  'Workspace/Org Administration',
];

const toService = (name: string) => ({ name, aliases: name.split('/') });

export const readSlack: Format = async (get) => {
  const impacts = await get('api/v2.0.0/current', parseCurrent);
  const services = { known: SERVICES.map(toService) };
  return impacts && { name: 'Slack', impacts, services, regions: null };
};

function parseCurrent(json: unknown): Impact[] | null {
  const [status, incidents] = [textAt(json, 'status'), valueAt(json, 'active_incidents')];
  if (status === '' || !Array.isArray(incidents)) return null;
  if (status !== 'ok' && incidents.length === 0) {
    return [{ title: status, state: 'unknown', sinceMs: NaN, services: [], regions: [] }];
  }
  return incidents
    .filter((one) => !NOT_OPEN.includes(textAt(one, 'status')))
    .map((one) => ({
      title: textAt(one, 'title'),
      state: STATES[textAt(one, 'type')] ?? 'unknown',
      sinceMs: Date.parse(textAt(one, 'date_created')),
      services: listAt(one, 'services').map((name) => toService(textAt(name))),
      regions: [],
    }));
}
