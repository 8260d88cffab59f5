/** `vendor`: reads a status page's feed. Only what the page reports is down, never a failure to read it. */
import {
  COMPONENTS_FINDING,
  decodeAs,
  LIST_COMPONENTS,
  REGIONS_FINDING,
  VENDOR_FINDING,
  type Finding,
  type PluginCheck,
} from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, ProbeFailure, toFailure, toProbeFailure } from '../failure.ts';
import type { Attempt, Probe } from '../probe.ts';
import { withinTime } from '../time-limit.ts';
import { boundsOf, timesWithin } from '../timing.ts';
import type { Bulletin, Catalogue } from '../vendors/bulletin.ts';
import { nameInGroup, type Feed } from '../vendors/feed.ts';
import { judgeBulletin } from '../vendors/judge-bulletin.ts';
import { judgeFeed } from '../vendors/judge.ts';
import type { Reading } from '../vendors/reading.ts';
import { Visit } from './vendor/visit.ts';

/** The limits of a signed finding. */
const MAX_LISTS = 16;
const MAX_VALUES = 32;
const MAX_CHARS = 300;

const MAX_JUDGING_MS = 1_000;

export const probeVendor: Probe<PluginCheck> = async (check, context) => {
  const { url, components, regions } = decodeAs('vendor', check).vendor;
  const startedAtMs = Date.now();
  const visit = new Visit(url, check.timeoutMs, context);
  const isListing = components.length === 1 && components[0] === LIST_COMPONENTS;
  const choice = { components: isListing ? [] : components, regions };
  const judge = (feed: Feed | Bulletin) => ({
    ...('impacts' in feed ? judgeBulletin(feed, choice) : judgeFeed(feed, choice)),
    more: isListing ? listChoices(feed) : [],
  });
  const reading = await visit
    .readFeed({ components, regions })
    .then((feed) => withinTime('judging the feed', () => judge(feed), MAX_JUDGING_MS))
    .catch(toProbeFailure);
  const last = visit.last ?? (await attempt(check, context, () => Promise.resolve()));
  // The page's certificate is not ours to renew, so nothing may warn of it.
  const response = last.response && { ...last.response, certificates: [] };
  const seen = { startedAtMs, ...timesWithin(boundsOf(last)), timeoutMs: last.timeoutMs, response };
  if (!(reading instanceof ProbeFailure)) return { ...seen, ...castVote(reading, visit) };
  const failure = last.failure?.attribution === 'self' ? last.failure : toFailure(reading);
  return { ...seen, outcome: 'abstain', failure, warnings: [] };
};

function castVote(
  { state, sentence, statuses, more }: Reading & { readonly more: readonly Finding[] },
  { digests }: Visit,
): Pick<Attempt, 'outcome' | 'failure' | 'warnings' | 'findings'> {
  const detail = excerpt(sentence, MAX_CHARS);
  const values = {
    state: [state],
    statuses: bound(statuses),
    feeds: bound([...digests.keys()]),
    digests: bound([...digests.values()]),
  };
  const isDown = state === 'outage';
  return {
    outcome: isDown ? 'down' : 'up',
    failure: isDown ? toFailure(new ProbeFailure('vendor_outage', detail)) : null,
    warnings: state === 'degraded' ? [{ code: 'plugin_warning', detail }] : [],
    findings: [{ code: VENDOR_FINDING, detail, values }, ...more],
  };
}

/** What a monitor can choose: the groups, then the components, and the regions if the feed has any. */
function listChoices(feed: Feed | Bulletin): Finding[] {
  if (!('impacts' in feed)) {
    const groups = feed.components.flatMap(({ group }) => group || []);
    return [listNames(COMPONENTS_FINDING, [...groups, ...feed.components.map(nameInGroup)])];
  }
  const namesIn = ({ known }: Catalogue) => known.map(({ name }) => name).sort();
  const { services, regions } = feed;
  return [
    listNames(COMPONENTS_FINDING, services === 'words' ? [] : namesIn(services)),
    ...(regions === null ? [] : [listNames(REGIONS_FINDING, namesIn(regions))]),
  ];
}

/** In as many lists as they need. */
function listNames(code: string, all: readonly string[]): Finding {
  const names = [...new Set(all)];
  const length = Math.min(MAX_LISTS, Math.ceil(names.length / MAX_VALUES));
  const lists = Array.from(
    { length },
    (_, i) => [`names${i + 1}`, bound(names.slice(i * MAX_VALUES))] as const,
  );
  const what = code === REGIONS_FINDING ? 'regions' : 'components';
  return {
    code,
    detail: `The page lists ${names.length} ${what}`,
    values: Object.fromEntries(lists),
  };
}

const bound = (texts: readonly string[]): string[] =>
  texts.slice(0, MAX_VALUES).map((text) => excerpt(text, MAX_CHARS));
