/** What the top of a page says: what is wrong, since when, and what works. Pure. */
import { isDeclared, listAffectedNow, storiesOf, timeStory, type Story } from './stories.ts';
import { listComponents, type ComponentView, type PageView } from './view.ts';

export interface Headline {
  /** The one incident that explains the page's state. Its title is then the headline. */
  readonly lead: Story | null;
  /** The other open incidents, without announcements. */
  readonly others: readonly Story[];
  /** The rows that are in the page's state, unless all is well. */
  readonly troubled: readonly ComponentView[];
  /** When the first incident of that state began; null without one. */
  readonly sinceMs: number | null;
  readonly working: readonly ComponentView[];
}

export function composeHeadline(view: PageView): Headline {
  const { state, atMs } = view;
  const open = storiesOf(view).filter((one) => one.resolvedAtMs === null && one.impact !== 'none');
  if (state === 'operational')
    return { lead: null, others: open, troubled: [], sinceMs: null, working: [] };
  const rows = listComponents(view);
  const troubled = rows.filter((one) => one.state === state);
  const worst = open.filter(
    ({ impact, outages }) =>
      impact === state || outages.some((one) => one.resolvedAtMs === null && one.kind === state),
  );
  const explained = collectAffected(worst);
  const isExplained = worst.length === 1 && troubled.every(({ id }) => explained.has(id));
  const lead = isExplained ? (worst[0] ?? null) : null;
  const startsMs = worst.map((one) => timeStory(one, atMs).beganAtMs);
  return {
    lead,
    others: open.filter((one) => one !== lead),
    troubled,
    sinceMs: worst.length === 0 ? null : Math.min(...startsMs),
    working: listWorking(rows, open),
  };
}

const collectAffected = (stories: readonly Story[]): Set<string> =>
  new Set(stories.flatMap(listAffectedNow).map(({ id }) => id));

/** None while an incident concerns the whole page: its checks may pass while customers cannot use it. */
function listWorking(rows: readonly ComponentView[], open: readonly Story[]): ComponentView[] {
  if (open.some(({ source, components }) => isDeclared(source) && components.length === 0))
    return [];
  const affected = collectAffected(open);
  return rows.filter(
    ({ id, state, isUnobserved }) =>
      state === 'operational' && isUnobserved !== true && !affected.has(id),
  );
}

/** A declared partial outage says nothing about regions. */
export function headlineOf({ state, isDeclared, groups, words }: PageView): string {
  const rows = groups.flatMap(({ components }) => components);
  if (rows.length > 0 && rows.every((one) => one.state === 'down')) return words.page.allDown;
  return isDeclared && state === 'partial' ? words.page.partialOutage : words.headlines[state];
}
