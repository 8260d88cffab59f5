/** Google's dashboards: `incidents.json`, which also has the past ones, and `products.json`. */
import { listDistinct, type Impact, type Named } from './bulletin.ts';
import { listAt, textAt, type State } from './feed.ts';
import type { Format } from './format.ts';

const STATES: Readonly<Record<string, State>> = {
  AVAILABLE: 'operational',
  SERVICE_INFORMATION: 'degraded',
  SERVICE_DISRUPTION: 'degraded',
  SERVICE_OUTAGE: 'outage',
};

/** The feed names a region only once it has had an incident. These are the forms of regions and multi-regions. */
const REGION =
  /^(?:(?:africa|asia|australia|europe|me|northamerica|southamerica|us)(?:-(?:central|north|south|(?:north|south)?(?:east|west))\d{1,2})?|eu|(?:nam-eur-asia|nam|eur|asia)\d{1,2})$/i;

/** The worldwide outage of 2025-06-12 named 37 to 61 locations. */
const WORLDWIDE_REGIONS = 30;

export const readGoogle =
  (name: string, { hasRegions }: { readonly hasRegions: boolean }): Format =>
  async (get, { components }) => {
    const feed = await get('incidents.json', parseIncidents);
    if (feed === null) return null;
    // An empty list could be anybody's.
    const needsProducts = components.length > 0 || feed.isEmpty;
    const products = needsProducts
      ? await get('products.json', parseProducts, { isStable: true })
      : null;
    if (feed.isEmpty && products === null) return null;
    return {
      name,
      isCloud: true,
      impacts: feed.impacts,
      services: products ? { known: products } : { known: [], pattern: /./ },
      regions: hasRegions ? { known: feed.regions, pattern: REGION, example: 'us-central1' } : null,
    };
  };

function parseIncidents(json: unknown) {
  const isFeed = Array.isArray(json) && json.every((one) => textAt(one, 'status_impact') !== '');
  if (!isFeed) return null;
  const regions = json.flatMap((one) => [
    ...parseRegions(one, 'currently'),
    ...parseRegions(one, 'previously'),
  ]);
  return {
    isEmpty: json.length === 0,
    impacts: json.filter((one) => textAt(one, 'end') === '').flatMap(parseIncident),
    regions: listDistinct(regions),
  };
}

/** `status_impact` is the worst that it has been, so the latest update decides. */
function parseIncident(json: unknown): Impact[] {
  const status = textAt(json, 'most_recent_update', 'status') || textAt(json, 'status_impact');
  const state = STATES[status] ?? 'unknown';
  const current = parseRegions(json, 'currently');
  const regions = current.length > 0 ? current : parseRegions(json, 'previously');
  const impact = {
    title: findTitle(textAt(json, 'external_desc')),
    state,
    sinceMs: Date.parse(textAt(json, 'begin')),
    services: listAt(json, 'affected_products').map(parseProduct),
    regions: regions.filter(({ name }) => name !== 'global'),
  };
  if (state === 'operational') return [];
  const named = impact.regions.length;
  if (named === 0 || named === regions.length) return [impact];
  if (named >= WORLDWIDE_REGIONS) return [{ ...impact, regions: [] }];
  // Google also lists `global` beside the outage of a single region.
  return [impact, { ...impact, state: state === 'outage' ? 'degraded' : state, regions: [] }];
}

/** Workspace writes a whole report in Markdown, which begins with a heading such as `**Summary:**`. */
const findTitle = (text: string): string =>
  text
    .split('\n')
    .map((line) => line.replace(/^\*\*(?:summary|title|description):?\*\*:?/i, '').trim())
    .find((line) => line !== '') ?? '';

/** A title is such as `London (europe-west2)`. */
const parseRegions = (json: unknown, when: 'currently' | 'previously'): Named[] =>
  listAt(json, `${when}_affected_locations`).map((one) => ({
    name: textAt(one, 'id'),
    aliases: [textAt(one, 'title')],
  }));

/** A product that was renamed keeps its `title`. */
const parseProduct = (json: unknown): Named => ({
  name: textAt(json, 'current_title') || textAt(json, 'title'),
  aliases: [textAt(json, 'title')],
});

function parseProducts(json: unknown): Named[] | null {
  const products = listAt(json, 'products').filter((one) => textAt(one, 'title') !== '');
  return products.length > 0 ? products.map(parseProduct) : null;
}
