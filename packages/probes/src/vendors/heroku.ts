/** Heroku's own page, `/api/v4/current-status`, and Salesforce Trust, which is replacing it. */
import { isNamed, listDistinct, withoutBrand, type Impact, type Named } from './bulletin.ts';
import { findWorst, listAt, textAt, valueAt, type State } from './feed.ts';
import type { Format } from './format.ts';

const COLOURS: Readonly<Record<string, State>> = {
  green: 'operational',
  blue: 'maintenance',
  yellow: 'degraded',
  red: 'outage',
};
const REGIONS: readonly Named[] = [
  { name: 'NA', aliases: ['US'] },
  { name: 'EMEA', aliases: ['EU'] },
  { name: 'APAC' },
];

const findRegions = (tags: readonly unknown[]): Named[] =>
  REGIONS.filter((region) => tags.some((tag) => isNamed(region, textAt(tag))));

export const readHeroku: Format = (get) => get('api/v4/current-status', parseStatus);

/** `scheduled` is not read: it keeps maintenance as upcoming long after its end. */
function parseStatus(json: unknown) {
  const systems = listAt(json, 'status').map((one) => ({
    name: textAt(one, 'system'),
    state: COLOURS[textAt(one, 'status')] ?? 'unknown',
  }));
  if (systems.length === 0 || systems.some(({ name }) => name === '')) return null;
  const posted = listAt(json, 'incidents')
    .filter((one) => valueAt(one, 'resolved') !== true)
    .flatMap((one) => parseIncident(one, systems));
  const unexplained = systems.flatMap(({ name, state }): Impact[] => {
    const own = posted.filter(({ services }) => services.some((one) => one.name === name));
    if (findWorst([state, ...own.map((one) => one.state)]) !== state) return [];
    if (state === 'operational' || own.some((one) => one.state === state)) return [];
    const [{ title, sinceMs } = { title: `${name}: ${state}`, sinceMs: NaN }] =
      own.length > 0 ? own : posted.filter(({ services }) => services.length === 0);
    return [{ title, state, sinceMs, services: [{ name }], regions: [] }];
  });
  return {
    name: 'Heroku',
    impacts: [...posted, ...unexplained],
    services: { known: systems.map(({ name }) => ({ name })) },
    regions: { known: REGIONS },
  };
}

/** An open incident is at least a degradation. It is an outage only while the page shows its system as red. */
function parseIncident(json: unknown, systems: readonly (Named & { state: State })[]): Impact[] {
  const common = {
    title: textAt(json, 'title'),
    sinceMs: Date.parse(textAt(json, 'created_at')),
    regions: findRegions(listAt(json, 'tags')),
  };
  const own = listAt(json, 'systems').map((one): Impact => {
    const [name, state] = [textAt(one, 'name'), COLOURS[textAt(one, 'status')]];
    const isRed = systems.some((system) => system.name === name && system.state === 'outage');
    const lesser = state === 'maintenance' ? state : 'degraded';
    return { ...common, state: isRed && state === 'outage' ? state : lesser, services: [{ name }] };
  });
  return own.length > 0 ? own : [{ ...common, state: 'degraded', services: [] }];
}

const SEVERITIES: Readonly<Record<string, State>> = {
  maintenance: 'maintenance',
  minor: 'degraded',
  major: 'outage',
};

/** Trust lists the incidents of all of Salesforce's products together. Heroku's are those of its instances. */
export const readSalesforceTrust: Format = async (get) => {
  const instances = await get('v1/instances?products=Heroku', parseInstances, { isStable: true });
  const incidents = instances && (await get('v1/incidents/active', parseActive));
  if (instances === null || incidents === null) return null;
  const regionOf = new Map(instances.map(({ key, region }) => [key, region]));
  const impacts = incidents.flatMap(({ keys, ...impact }) => {
    const regions = [...new Set(keys)].flatMap((key) => regionOf.get(textAt(key)) ?? []);
    return regions.length === 0 ? [] : { ...impact, regions };
  });
  return {
    name: 'Heroku',
    impacts,
    services: { known: listDistinct(instances.flatMap(({ services }) => services)) },
    regions: { known: instances.map(({ region }) => region) },
  };
};

/** Heroku's own page calls all but `Apps` and `Data` its `Tools`. */
function toService(key: string): Named {
  const name = withoutBrand(key);
  return { name, aliases: /^(?:apps|data)$/i.test(name) ? [] : ['Tools'] };
}

function parseInstances(json: unknown) {
  const instances = listAt(json).map((one) => ({
    key: textAt(one, 'key'),
    region: {
      name: withoutBrand(textAt(one, 'key')),
      aliases: findRegions([textAt(one, 'location')]).flatMap(({ name, aliases = [] }) => [
        name,
        ...aliases,
      ]),
    },
    services: listAt(one, 'Services').map((service) => toService(textAt(service, 'key'))),
  }));
  return instances.length > 0 && instances.every(({ key }) => key !== '') ? instances : null;
}

function parseActive(json: unknown) {
  if (!Array.isArray(json) || !json.every((one) => Array.isArray(valueAt(one, 'instanceKeys'))))
    return null;
  return json.flatMap((one) => {
    const all = listAt(one, 'IncidentImpacts');
    const open = all.filter((impact) => textAt(impact, 'endTime') === '');
    if (open.length === 0 && all.length > 0) return [];
    const states = open.map((impact) => SEVERITIES[textAt(impact, 'severity')] ?? 'degraded');
    const services = listAt(one, 'serviceKeys').map((key) => toService(textAt(key)));
    return {
      title: [textAt(one, 'type') || 'Incident', ...services.map(({ name }) => name)].join(', '),
      state: open.length === 0 ? 'degraded' : findWorst(states),
      sinceMs: Date.parse(textAt(open[0], 'startTime') || textAt(one, 'createdAt')),
      services,
      keys: listAt(one, 'instanceKeys'),
    };
  });
}
