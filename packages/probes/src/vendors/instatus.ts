/** Instatus: `/summary.json`, which has no components, and `/v2/components.json`. */
import { findWorst, listAt, readStatus, textAt, type Feed, type Notice } from './feed.ts';
import type { Format } from './format.ts';

export const readInstatus: Format = async (get, { components: chosen }) => {
  const summary = await get('summary.json', parseSummary);
  if (summary === null || chosen.length === 0) return summary;
  const components = (await get('v2/components.json', parseComponents)) ?? [];
  const affected = Map.groupBy(
    components.flatMap(({ id, titles }) => titles.map((title) => ({ id, title }))),
    ({ title }) => title,
  );
  const ids = new Map(affected.entries().map(([title, all]) => [title, all.map(({ id }) => id)]));
  const notices = summary.notices.map((one) => ({ ...one, components: ids.get(one.title) ?? [] }));
  return { ...summary, components, notices };
};

function parseSummary(json: unknown): Feed | null {
  const status = textAt(json, 'page', 'status');
  if (status === '') return null;
  const notices = parseNotices(json);
  const { state, words } = readStatus(status);
  // The page only "has issues": its incidents say how bad they are.
  const impacts = state === 'degraded' ? notices.map((one) => one.state) : [];
  const overall = { state: findWorst([state, ...impacts]), words };
  return { name: textAt(json, 'page', 'name'), overall, components: [], notices };
}

function parseNotices(json: unknown): Notice[] {
  const parse = (one: unknown, impact: string, start: string): Notice => ({
    title: textAt(one, 'name'),
    state: readStatus(impact).state,
    sinceMs: Date.parse(textAt(one, start)),
    components: [],
  });
  return [
    ...listAt(json, 'activeIncidents')
      .filter((one) => textAt(one, 'status') !== 'RESOLVED')
      .map((one) => parse(one, textAt(one, 'impact'), 'started')),
    ...listAt(json, 'activeMaintenances')
      .filter((one) => textAt(one, 'status') === 'INPROGRESS')
      .map((one) => parse(one, 'maintenance', 'start')),
  ];
}

/** A member either names its group, or is listed among its `children`. */
function parseComponents(json: unknown) {
  const parse = (one: unknown, group: string) => ({
    id: textAt(one, 'id'),
    name: textAt(one, 'name'),
    group,
    ...readStatus(textAt(one, 'status')),
    titles: parseNotices(one).map(({ title }) => title),
  });
  return [...listAt(json), ...listAt(json, 'components')].flatMap((one) => [
    parse(one, textAt(one, 'group', 'name')),
    ...listAt(one, 'children').map((child) => parse(child, textAt(one, 'name'))),
  ]);
}
