/** What a feed says about the chosen components. */
import { excerpt, ProbeFailure } from '../failure.ts';
import {
  findComponents,
  findWorst,
  nameInGroup,
  type Feed,
  type Notice,
  type State,
} from './feed.ts';

export interface Reading {
  readonly state: State;
  /** `Payments reports: Elevated API errors, since 2026-01-30 03:20 UTC`. */
  readonly sentence: string;
  /** `API: partial outage`. */
  readonly statuses: readonly string[];
}

const MAX_NAME = 60;
const MAX_TITLE = 160;

const isProblem = (state: State): boolean => state === 'degraded' || state === 'outage';

/** Throws `feed_unreadable` if the feed does not tell. */
export function judgeFeed(feed: Feed, chosen: readonly string[]): Reading {
  const components = [...new Set(chosen.flatMap((name) => findComponents(feed.components, name)))];
  const isWhole = chosen.length === 0;
  const parts = isWhole
    ? [feed.overall]
    : components.map((one) => ({ ...one, words: `${nameInGroup(one)}: ${one.words}` }));
  const ids = new Set(components.map(({ id }) => id));
  const own = feed.notices.filter((one) => isWhole || one.components.some((id) => ids.has(id)));
  // Vendors often post an incident and leave the component green.
  const posted = own.some((one) => isProblem(one.state)) ? 'degraded' : 'operational';
  const state = findWorst([posted, ...parts.map((one) => one.state)]);
  // A component that was renamed must not hide the outage of another.
  if (state !== 'outage') requireComponents(feed, chosen);
  const words = parts.flatMap((one) => (one.state === state ? one.words : [])).join(', ');
  if (state === 'unknown') {
    throw new ProbeFailure('feed_unreadable', `the page gives no known status (${words})`);
  }
  const general = feed.notices.filter((one) => one.components.length === 0);
  const notice = chooseNotice(own, state) ?? chooseNotice(general, state);
  const isAside = notice !== undefined && !own.includes(notice);
  return {
    state,
    sentence: `${excerpt(feed.name, MAX_NAME)} ${describe(state, notice, words, isAside)}`,
    statuses: parts.map((one) => one.words),
  };
}

function requireComponents({ components }: Feed, chosen: readonly string[]): void {
  const absent = chosen.find((name) => findComponents(components, name).length === 0);
  if (absent === undefined) return;
  const names = [...new Set(components.map(({ name }) => name))].join(', ');
  const advice =
    names === '' ? 'It lists none: remove `components`' : `Write one of these: ${names}`;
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

/** `isAside`: the notice names no component, so it may be about others. */
function describe(state: State, notice: Notice | undefined, words: string, isAside: boolean) {
  const what = excerpt(notice?.title ?? words, MAX_TITLE) + describeStart(notice?.sinceMs ?? NaN);
  if (state === 'maintenance') return `reports maintenance${notice ? `: ${what}` : ''}`;
  if (state !== 'operational') return `reports: ${what}`;
  if (notice === undefined) return 'reports no problem';
  return isAside ? `reports, possibly for other components: ${what}` : `reports: ${what}`;
}

function describeStart(sinceMs: number): string {
  if (Number.isNaN(sinceMs)) return '';
  return `, since ${new Date(sinceMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
