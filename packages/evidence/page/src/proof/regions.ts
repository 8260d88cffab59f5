/** Who checked, and where the operator says they are. */
import type { Grade, Story, Witnessing } from '@trustmonitor/evidence';
import { isPush } from '@trustmonitor/protocol';
import { drawn, element, find } from '../dom.ts';
import type { Places } from './source.ts';

export function regionsOf({ regions }: Story, { sharedMachines }: Grade, places: Places): Node[] {
  if (regions.every(isPush)) return [];
  const sharing = ({ agents }: Witnessing): string[] => {
    const together = sharedMachines.filter((one) => agents.some((own) => one.includes(own)));
    return [...new Set(together.flat())].filter((agent) => !agents.includes(agent));
  };
  const rows = regions.map((one) => {
    const others = sharing(one);
    const note = `shares its machine with ${others.length === 1 ? others.join() : `${others.length} other agents`}`;
    return element(
      'tr',
      {},
      element('th', { scope: 'row' }, one.region),
      element('td', {}, one.group),
      element(
        'td',
        {},
        one.agents.join(', ') || 'none voted',
        ...(others.length === 0 ? [] : [element('span', { class: 'shared' }, ` ${note}`)]),
      ),
    );
  });
  const head = ['Region', 'Voting group', 'Agent'].map((text) =>
    element('th', { scope: 'col' }, text),
  );
  // One machine is in one place, whatever its regions are called.
  const apart = regions.filter((one) => sharing(one).length === 0);
  const statement =
    'The names of regions and voting groups are the operator’s statement. No signature proves where an agent runs, or who runs it.';
  return [
    element(
      'section',
      { id: 'regions' },
      element('h2', {}, 'Regions'),
      element('p', { class: 'aside' }, statement),
      element(
        'table',
        {},
        element('thead', {}, element('tr', {}, ...head)),
        element('tbody', {}, ...rows),
      ),
      ...mapOf(apart, places),
    ),
  ];
}

/** The page holds the world map, at two units per degree. Pins are hollow, since nobody signed them. */
function mapOf(regions: readonly Witnessing[], places: Places): Node[] {
  const pins = regions.flatMap(({ region }) => {
    const place = Object.hasOwn(places, region) ? places[region] : undefined;
    if (place === undefined) return [];
    const [x, y] = [(place.longitude + 180) * 2, (77 - place.latitude) * 2];
    const side = x > 600 ? { x: x - 11, 'text-anchor': 'end' } : { x: x + 11 };
    return [
      drawn('circle', { cx: x, cy: y, r: 6, class: 'pin' }),
      drawn('text', { ...side, y: y + 4 }, region),
    ];
  });
  if (pins.length === 0) return [];
  const map = find('world', HTMLTemplateElement).content.cloneNode(true);
  map.firstChild?.appendChild(drawn('g', {}, ...pins));
  const caption = 'Where the operator says the regions are. Not signed.';
  return [element('figure', { class: 'map' }, map, element('figcaption', {}, caption))];
}
