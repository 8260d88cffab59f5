/** Better Stack: `/index.json`, a JSON:API document that also lists past and future reports. */
import { listAt, readStatus, textAt, valueAt } from './feed.ts';
import type { Format } from './format.ts';

export const readBetterStack: Format = async (get) => {
  const page = await get('index.json', parsePage);
  if (page === null) return null;
  const nowMs = Date.now();
  // A missing time is NaN, and rules nothing out.
  const notices = page.reports.filter((one) => !(one.sinceMs > nowMs || one.untilMs <= nowMs));
  return { ...page, notices };
};

function parsePage(json: unknown) {
  if (textAt(json, 'data', 'type') !== 'status_page') return null;
  const listIncluded = (type: string) =>
    listAt(json, 'included')
      .filter((one) => textAt(one, 'type') === type)
      .map((one) => [textAt(one, 'id'), valueAt(one, 'attributes')] as const);
  const sections = new Map(listIncluded('status_page_section'));
  return {
    name: textAt(json, 'data', 'attributes', 'company_name'),
    overall: readStatus(textAt(json, 'data', 'attributes', 'aggregate_state')),
    components: listIncluded('status_page_resource').map(([id, one]) => ({
      id,
      name: textAt(one, 'public_name'),
      group: textAt(sections.get(textAt(one, 'status_page_section_id')), 'name'),
      ...readStatus(textAt(one, 'status')),
    })),
    reports: listIncluded('status_report').flatMap(([, one]) => parseReport(one) ?? []),
  };
}

/** Null once it is resolved, which may leave it without an end. */
function parseReport(json: unknown) {
  const { state } = readStatus(textAt(json, 'aggregate_state'));
  if (state === 'operational' || state === 'unknown') return null;
  return {
    title: textAt(json, 'title'),
    state,
    sinceMs: Date.parse(textAt(json, 'starts_at')),
    untilMs: Date.parse(textAt(json, 'ends_at')),
    components: listAt(json, 'affected_resources')
      .filter((one) => textAt(one, 'status') !== 'resolved')
      .map((one) => textAt(one, 'status_page_resource_id')),
  };
}
