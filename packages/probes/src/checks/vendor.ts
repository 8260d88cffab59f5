/** `vendor`: reads a status page's feed. Only what the page reports is down, never a failure to read it. */
import {
  COMPONENTS_FINDING,
  LIST_COMPONENTS,
  readVendorPage,
  VENDOR_FINDING,
  type Finding,
  type PluginCheck,
} from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, ProbeFailure, toFailure, toProbeFailure } from '../failure.ts';
import type { Attempt, Probe } from '../probe.ts';
import { nameInGroup, type Feed } from '../vendors/feed.ts';
import { judgeFeed, type Reading } from '../vendors/judge.ts';
import { Visit } from './vendor/visit.ts';

/** The limits of a signed finding. */
const MAX_LISTS = 16;
const MAX_VALUES = 32;
const MAX_CHARS = 300;

export const probeVendor: Probe<PluginCheck> = async (check, context) => {
  const { url, components } = readVendorPage(check);
  const startedAtMs = Date.now();
  const visit = new Visit(url, check.timeoutMs, context);
  const isListing = components.length === 1 && components[0] === LIST_COMPONENTS;
  const reading = await visit
    .readFeed(components)
    .then((feed) => ({
      ...judgeFeed(feed, isListing ? [] : components),
      more: isListing ? [listComponents(feed)] : [],
    }))
    .catch(toProbeFailure);
  const last = visit.last ?? (await attempt(check, context, () => Promise.resolve()));
  const { durationMs, phases, timeoutMs } = last;
  // The page's certificate is not ours to renew, so nothing may warn of it.
  const response = last.response && { ...last.response, certificates: [] };
  const seen = { startedAtMs, durationMs, phases, timeoutMs, response };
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

/** The groups, then the components, in as many lists as they need. */
function listComponents({ components }: Feed): Finding {
  const groups = components.flatMap(({ group }) => group || []);
  const names = [...new Set([...groups, ...components.map(nameInGroup)])];
  const length = Math.min(MAX_LISTS, Math.ceil(names.length / MAX_VALUES));
  const lists = Array.from(
    { length },
    (_, i) => [`names${i + 1}`, bound(names.slice(i * MAX_VALUES))] as const,
  );
  return {
    code: COMPONENTS_FINDING,
    detail: `The page lists ${components.length} components`,
    values: Object.fromEntries(lists),
  };
}

const bound = (texts: readonly string[]): string[] =>
  texts.slice(0, MAX_VALUES).map((text) => excerpt(text, MAX_CHARS));
