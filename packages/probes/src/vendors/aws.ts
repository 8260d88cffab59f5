/** The AWS Health Dashboard: `/public/currentevents`, in UTF-16, and a list of each service in each region. */
import { listDistinct, type Impact, type Named } from './bulletin.ts';
import { listAt, textAt, valueAt, type State } from './feed.ts';
import type { Format } from './format.ts';

const STATES: Readonly<Record<string, State>> = {
  0: 'operational',
  1: 'degraded',
  2: 'degraded',
  3: 'outage',
};
/** A key is `ec2-us-east-1`, or `cloudfront` for a service without regions. */
const KEY = /^(.*?)(?:-([a-z]{2}(?:-gov)?-[a-z]+-\d+))?$/s;
const SEVERAL = 'multipleservices';
const ANY_NAME = /./;

/** `catalogue`: where the list is. It is in S3, so it may fail just when it is needed. */
export const readAws =
  (catalogue: string): Format =>
  async (get, { components, regions }) => {
    const impacts = await get('public/currentevents', parseEvents);
    if (impacts === null) return null;
    const isWhole = components.length + regions.length === 0;
    const names = isWhole ? null : await get(catalogue, parseCatalogue, { isStable: true });
    const known = new Map(names?.services.toReversed().map((one) => [one.name, one]));
    const withAliases = (service: Named): Named => known.get(service.name) ?? service;
    return {
      name: 'AWS',
      isCloud: true,
      impacts: impacts.map((one) => ({
        ...one,
        services: [...one.services, ...one.services.map(withAliases)],
      })),
      services: names ? { known: names.services } : { known: [], pattern: ANY_NAME },
      regions: names ? { known: names.regions } : { known: [], pattern: ANY_NAME },
    };
  };

function parseEvents(json: unknown): Impact[] | null {
  const isFeed = Array.isArray(json) && json.every((one) => textAt(one, 'arn') !== '');
  return isFeed ? json.filter(isOpen).flatMap(parseEvent) : null;
}

/** A resolved event stays in the feed for some hours. */
const isOpen = (event: unknown): boolean =>
  textAt(event, 'status') !== '0' &&
  textAt(event, 'end_time') === '' &&
  !textAt(event, 'summary').startsWith('[RESOLVED]');

/** Each service of an event has its own status, and may recover before the others. */
function parseEvent(event: unknown): Impact[] {
  const key = textAt(event, 'service');
  const [, , home] = KEY.exec(key) ?? [];
  const listed = valueAt(event, 'impacted_services') ?? {};
  const own = { service_name: textAt(event, 'service_name'), current: textAt(event, 'status') };
  const entries = Object.entries({ [key]: own, ...listed });
  return entries.flatMap(([one, entry]): Impact[] => {
    const [, service = '', region] = KEY.exec(one) ?? [];
    const [name, place] = [textAt(entry, 'service_name'), region ?? home];
    const state = STATES[textAt(entry, 'current')] ?? 'unknown';
    const impact = {
      title: `${name}: ${textAt(event, 'summary')}`,
      state,
      sinceMs: Number(textAt(event, 'date') || NaN) * 1_000,
      services: service === SEVERAL && entries.length === 1 ? [] : [{ name, aliases: [service] }],
      regions: place
        ? [{ name: place, aliases: place === home ? [textAt(event, 'region_name')] : [] }]
        : [],
      isGlobal: region === undefined,
    };
    return state === 'operational' ? [] : [impact];
  });
}

function parseCatalogue(json: unknown) {
  const rows = listAt(json).filter((row) => textAt(row, 'service_name') !== '');
  if (rows.length === 0) return null;
  const services = rows.map((row) => ({
    name: textAt(row, 'service_name'),
    aliases: [
      KEY.exec(textAt(row, 'service'))?.[1] ?? '',
      textAt(row, 'event_type_code').replace(/^AWS_|_OPERATIONAL_ISSUE$/g, ''),
    ],
  }));
  const regions = rows
    .map((row) => ({ name: textAt(row, 'region_id'), aliases: [textAt(row, 'region_name')] }))
    .filter(({ name }) => name !== '');
  return { services: listDistinct(services), regions: listDistinct(regions) };
}
