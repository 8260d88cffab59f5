/** The outage on a time axis with the votes of each region, and the regions on a map. */
import type { Vote } from '@trustmonitor/protocol';
import { drawn, element, find } from '../dom.ts';
import { timeOf, type Story, type Witnessing } from '@trustmonitor/evidence';

const WIDTH = 720;
const LABELS = 150;
const ROW = 26;
const AXIS = 24;
/** Before the first vote and after the last, as a share of the time between. */
const MARGIN = 0.06;

export function lanesOf({ regions, openedAtMs, resolvedAtMs, recordedAtMs }: Story): Node {
  const endMs = resolvedAtMs ?? recordedAtMs;
  const times = [
    openedAtMs,
    endMs,
    ...regions.flatMap(({ votes }) => votes.map(({ atMs }) => atMs)),
  ];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const padMs = Math.max(500, (to - from) * MARGIN);
  const perMs = (WIDTH - LABELS) / (to - from + 2 * padMs);
  const x = (atMs: number): number => Math.round(LABELS + (atMs - from + padMs) * perMs);
  const height = regions.length * ROW;
  const lanes = regions.flatMap(({ region, votes }, i) => {
    const y = i * ROW + ROW / 2;
    return [
      drawn('text', { x: 0, y: y + 4 }, region),
      drawn('line', { x1: LABELS, x2: WIDTH, y1: y, y2: y, class: 'lane' }),
      ...votes.map(({ atMs, vote }) => voteAt(x(atMs), y, vote)),
    ];
  });
  const label = `From ${timeOf(openedAtMs)} to ${timeOf(endMs)} UTC; the table below says the same.`;
  return drawn(
    'svg',
    { viewBox: `0 0 ${WIDTH} ${height + AXIS}`, class: 'lanes', role: 'img', 'aria-label': label },
    drawn('rect', {
      x: x(openedAtMs),
      y: 0,
      width: Math.max(2, x(endMs) - x(openedAtMs)),
      height,
      class: 'outage',
    }),
    ...lanes,
    ...axis(x(openedAtMs), x(endMs), height + AXIS - 6, [openedAtMs, endMs]),
  );
}

/** Labels both ends of the outage, pointing outwards if they would overlap. */
function axis(
  start: number,
  end: number,
  y: number,
  [from, to]: readonly [number, number],
): Node[] {
  const at = (x: number, atMs: number, anchor: string): Node =>
    drawn('text', { x, y, 'text-anchor': anchor, class: 'time' }, timeOf(atMs));
  const isNarrow = end - start < 130;
  return [at(start, from, isNarrow ? 'end' : 'start'), at(end, to, isNarrow ? 'start' : 'end')];
}

/** Shapes that differ without their colours. */
function voteAt(x: number, y: number, vote: Vote): Node {
  return vote === 'down'
    ? drawn('rect', { x: x - 5, y: y - 5, width: 10, height: 10, class: vote })
    : drawn('circle', { cx: x, cy: y, r: vote === 'up' ? 5 : 4, class: vote });
}

/** In degrees, by region. Supplied by the server, and unsigned. */
export type Places = Readonly<
  Record<string, { readonly latitude: number; readonly longitude: number }>
>;

/** The page holds the world map, at two units per degree. Null if no region has a location. */
export function mapOf(regions: readonly Witnessing[], places: Places): Node | null {
  const spots = regions.flatMap(({ region, votes }) => {
    const place = Object.hasOwn(places, region) ? places[region] : undefined;
    if (place === undefined) return [];
    const x = (place.longitude + 180) * 2;
    const y = (77 - place.latitude) * 2;
    const vote = votes.some((one) => one.vote === 'down') ? 'down' : (votes[0]?.vote ?? 'abstain');
    return [drawn('g', {}, voteAt(x, y, vote), drawn('title', {}, region))];
  });
  if (spots.length === 0) return null;
  const map = find('world', HTMLTemplateElement).content.cloneNode(true);
  map.firstChild?.appendChild(drawn('g', {}, ...spots));
  return element(
    'figure',
    { class: 'map' },
    map,
    element('figcaption', {}, 'Locations as this site gives them.'),
  );
}
