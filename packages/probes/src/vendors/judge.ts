/** What a feed with a status for each component says about the chosen ones. */
import type { VendorChoice } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import {
  findComponents,
  findWorst,
  isProblem,
  nameInGroup,
  NOT_MONITORED,
  type Component,
  type Feed,
  type Notice,
  type State,
} from './feed.ts';
import { describeNotice, describeReport, refuseRegions, type Reading } from './reading.ts';

const ASIDE = 'without saying for which components';

/** Throws `feed_unreadable` if the feed does not tell. */
export function judgeFeed(feed: Feed, choice: VendorChoice): Reading {
  const { components: chosen } = choice;
  const components = [...new Set(chosen.flatMap((name) => findComponents(feed.components, name)))];
  const isWhole = chosen.length === 0;
  const judged = new Set(chosen.flatMap((name) => findJudged(feed.components, name)));
  const parts = isWhole
    ? [feed.overall]
    : [...judged].map((one) => ({ ...one, words: `${nameInGroup(one)}: ${one.words}` }));
  const ids = new Set(components.map(({ id }) => id));
  const own = feed.notices.filter((one) => isWhole || one.components.some((id) => ids.has(id)));
  // Vendors often post an incident and leave the component green.
  const posted = own.some((one) => isProblem(one.state)) ? 'degraded' : 'operational';
  const state = findWorst([posted, ...parts.map((one) => one.state)]);
  refuseRegions(choice);
  // A component that was renamed must not hide the outage of another.
  if (state !== 'outage') requireComponents(feed, chosen);
  const words = parts.flatMap((one) => (one.state === state ? one.words : [])).join(', ');
  if (state === 'unknown') {
    throw new ProbeFailure('feed_unreadable', `the page gives no known status (${words})`);
  }
  const general = feed.notices.filter((one) => one.components.length === 0);
  const notice = chooseNotice(own, state) ?? chooseNotice(general, state);
  const untitled = isProblem(state) ? describeNotice(words) : undefined;
  const what = notice ? describeNotice(notice.title, notice.sinceMs) : untitled;
  const aside = notice !== undefined && !own.includes(notice) ? ASIDE : undefined;
  return {
    state,
    sentence: describeReport(feed.name, state, what, aside),
    statuses: parts.map((one) => one.words),
  };
}

/** A member that nobody monitors counts only if no other has a status. */
function findJudged(all: readonly Component[], name: string): Component[] {
  const members = findComponents(all, name);
  const monitored = members.filter(({ words }) => words !== NOT_MONITORED);
  return monitored.length > 0 ? monitored : members;
}

function requireComponents({ components, lacksGroups }: Feed, chosen: readonly string[]): void {
  const absent = chosen.find((name) => findComponents(components, name).length === 0);
  if (absent === undefined) return;
  const names = [...new Set(components.map(({ name }) => name))].join(', ');
  const groups = lacksGroups ? 'Its feed has no groups, even if the page shows some. ' : '';
  const advice =
    names === '' ? 'It lists none: remove `components`' : `${groups}Write one of these: ${names}`;
  throw new ProbeFailure('feed_unreadable', `the page has no component "${absent}". ${advice}`);
}

/** The gravest. Maintenance explains no problem, and an incident no maintenance. */
function chooseNotice(notices: readonly Notice[], state: State): Notice | undefined {
  const fitting = notices.filter(
    (one) => one.title !== '' && (one.state === 'maintenance') === (state === 'maintenance'),
  );
  const worst = findWorst(fitting.map((one) => one.state));
  return fitting.find((one) => one.state === worst);
}
