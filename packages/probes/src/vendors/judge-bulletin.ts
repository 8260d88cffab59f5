/** What a list of open problems says about the chosen services and regions. */
import type { VendorChoice } from '@trustmonitor/protocol';
import { excerpt, ProbeFailure } from '../failure.ts';
import {
  isNamed,
  mentions,
  withoutBrand,
  type Bulletin,
  type Catalogue,
  type Impact,
} from './bulletin.ts';
import { findWorst, foldName, isProblem } from './feed.ts';
import { describeNotice, describeReport, refuseRegions, type Reading } from './reading.ts';

const MAX_TITLE = 120;
const MAX_REGIONS = 3;

/** Throws `feed_unreadable` if the feed does not tell. */
export function judgeBulletin(bulletin: Bulletin, choice: VendorChoice): Reading {
  const own = bulletin.impacts.flatMap((impact) => applyChoice(bulletin, impact, choice) ?? []);
  const state = findWorst(own.map((one) => one.state));
  // A name that is misspelt must not hide the outage of another.
  if (state !== 'outage') requireNames(bulletin, choice);
  const worst = own.find((one) => one.state === state);
  if (state === 'unknown') {
    throw new ProbeFailure('feed_unreadable', `the page gives no known status (${worst?.title})`);
  }
  const shown = worst ?? bulletin.impacts.find((one) => isProblem(one.state));
  const what = shown && describeNotice(placeTitle(shown), shown.sinceMs);
  const aside = worst === undefined ? 'only for other services or regions' : undefined;
  return {
    state,
    sentence: describeReport(bulletin.name, state, what, aside),
    statuses: [...new Set(own.map((one) => `${placeTitle(one)}: ${one.state}`))],
  };
}

/** The impact as it counts for this monitor; null if it does not. */
function applyChoice(
  { services, isCloud = false }: Bulletin,
  impact: Impact,
  { components, regions }: VendorChoice,
): Impact | null {
  const matches = services === 'words' ? mentions : isNamed;
  const isChosen = impact.services.some((one) => components.some((name) => matches(one, name)));
  const isOfOthers = components.length > 0 && !isChosen;
  if (isOfOthers && impact.services.length > 0) return null;
  const isEverywhere = impact.regions.length === 0 || (isChosen && impact.isGlobal === true);
  const here = impact.regions.filter((one) => regions.some((name) => isNamed(one, name)));
  if (!isEverywhere && regions.length > 0 && here.length === 0) return null;
  // Down means that users cannot use it, which is not known of an outage that may be elsewhere.
  const mayBeElsewhere = isOfOthers || (isCloud && !isEverywhere && regions.length === 0);
  return {
    ...impact,
    state: mayBeElsewhere && impact.state === 'outage' ? 'degraded' : impact.state,
    regions: here.length > 0 ? here : impact.regions,
  };
}

function placeTitle({ title, regions }: Impact): string {
  const names = regions.slice(0, MAX_REGIONS).map(({ name }) => name);
  const more = regions.length > MAX_REGIONS ? ` and ${regions.length - MAX_REGIONS} more` : '';
  return (
    excerpt(title || 'an incident', MAX_TITLE) +
    (names.length === 0 ? '' : ` (${names.join(', ')}${more})`)
  );
}

function requireNames({ services, regions, impacts }: Bulletin, choice: VendorChoice): void {
  const form = regions?.example === undefined ? undefined : regions.pattern;
  const isRegion = (name: string) =>
    regions !== null && (isListed(regions, name) || form?.test(name));
  const misplaced = choice.components.find(isRegion);
  if (misplaced !== undefined) {
    const detail = `"${misplaced}" is a region. Write it under \`vendorRegions\``;
    throw new ProbeFailure('feed_unreadable', detail);
  }
  if (services !== 'words') {
    const known = [...services.known, ...impacts.flatMap((one) => one.services)];
    requireListed('service', { ...services, known }, choice.components);
  }
  if (regions === null) {
    refuseRegions(choice);
    return;
  }
  const known = [...regions.known, ...impacts.flatMap((one) => one.regions)];
  requireListed('region', { ...regions, known }, choice.regions);
}

const isListed = ({ known }: Catalogue, name: string): boolean =>
  known.some((one) => isNamed(one, name));

function requireListed(what: string, catalogue: Catalogue, chosen: readonly string[]): void {
  const { known, pattern, example } = catalogue;
  const absent = chosen.find((name) => !isListed(catalogue, name) && pattern?.test(name) !== true);
  if (absent === undefined) return;
  // The message has room for a few of several hundred names.
  const start = foldName(withoutBrand(absent)).slice(0, 3);
  const isAlike = (name: string) => Number(foldName(name).includes(start));
  const names = [...new Set(known.map(({ name }) => name))].sort((a, b) => isAlike(b) - isAlike(a));
  const advice = example ? `Write it like ${example}` : `Write one of these: ${names.join(', ')}`;
  throw new ProbeFailure('feed_unreadable', `the page has no ${what} "${absent}". ${advice}`);
}
