/** Atlassian Statuspage's `/api/v2`, which incident.io and our own pages also serve. */
import {
  findComponents,
  listAt,
  readStatus,
  textAt,
  valueAt,
  type Component,
  type Notice,
  type Status,
} from './feed.ts';
import type { Format } from './format.ts';

const MAX_SUMMARISED = 25;
const OPEN = ['investigating', 'identified', 'monitoring'];
const IN_PROGRESS = ['in_progress', 'verifying', 'maintenance_in_progress'];

/** incident.io's summary has no groups, at most 25 components, and `incidents` only while one is open. */
export const readStatuspage: Format = async (get, { components: chosen }) => {
  const summary = await get('api/v2/summary.json', parseSummary);
  if (summary === null) return null;
  const isComplete = chosen.every(
    (name) =>
      !summary.lacksGroups &&
      !summary.mayBeCut &&
      findComponents(summary.components, name).length > 0,
  );
  const all = isComplete ? null : await get('api/v2/components.json', parseComponents);
  const lacksTitles = !summary.hasIncidents && summary.overall.state !== 'operational';
  // The status is known by now, and must not be lost for want of a title.
  const more = lacksTitles
    ? await get('api/v2/incidents.json', parseNotices).catch(() => null)
    : null;
  return {
    ...summary,
    components: all?.length ? all : summary.components,
    notices: [...summary.notices, ...(more ?? [])],
  };
};

function parseSummary(json: unknown) {
  const status = valueAt(json, 'status');
  if (textAt(status, 'indicator') === '') return null;
  const { state, words } = parseStatus(status, 'indicator');
  const components = listAt(json, 'components');
  return {
    name: textAt(json, 'page', 'name'),
    overall: { state, words: textAt(status, 'description') || words },
    components: parseComponents(json),
    notices: parseNotices(json),
    lacksGroups: components.some((one) => valueAt(one, 'group') === undefined),
    mayBeCut: components.length === MAX_SUMMARISED,
    hasIncidents: Array.isArray(valueAt(json, 'incidents')),
  };
}

/** The format has no word for missing data, so our own pages mark it. */
const parseStatus = (json: unknown, field: string): Status =>
  readStatus(valueAt(json, 'unknown') === true ? 'no recent data' : textAt(json, field));

function parseComponents(json: unknown): Component[] {
  const all = listAt(json, 'components');
  const groups = new Map(
    all
      .filter((one) => valueAt(one, 'group') === true)
      .map((one) => [textAt(one, 'id'), textAt(one, 'name')]),
  );
  return all.map((one) => ({
    id: textAt(one, 'id'),
    name: textAt(one, 'name'),
    group: groups.get(textAt(one, 'group_id')) ?? '',
    ...parseStatus(one, 'status'),
  }));
}

function parseNotices(json: unknown): Notice[] {
  return [...listAt(json, 'incidents'), ...listAt(json, 'scheduled_maintenances')].flatMap(
    (one) => {
      const isMaintenance = IN_PROGRESS.includes(textAt(one, 'status'));
      if (!isMaintenance && !OPEN.includes(textAt(one, 'status'))) return [];
      return {
        title: textAt(one, 'name'),
        state: isMaintenance ? 'maintenance' : readStatus(textAt(one, 'impact')).state,
        sinceMs: Date.parse(
          textAt(one, 'scheduled_for') || textAt(one, 'started_at') || textAt(one, 'created_at'),
        ),
        components: listAt(one, 'components').map((component) => textAt(component, 'id')),
      };
    },
  );
}
