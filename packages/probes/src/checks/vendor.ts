/** `vendor`: reads a status page's feed. Only what the page reports is down, never a failure to read it. */
import { readVendorPage, VENDOR_FINDING, type PluginCheck } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, ProbeFailure, toFailure, toProbeFailure } from '../failure.ts';
import type { Attempt, Probe } from '../probe.ts';
import { judgeFeed, type Reading } from '../vendors/judge.ts';
import { Visit } from './vendor/visit.ts';

/** The limits of a signed finding. */
const MAX_VALUES = 32;
const MAX_CHARS = 300;

export const probeVendor: Probe<PluginCheck> = async (check, context) => {
  const { url, components } = readVendorPage(check);
  const startedAtMs = Date.now();
  const visit = new Visit(url, check.timeoutMs, context);
  const reading = await visit
    .readFeed(components)
    .then((feed) => judgeFeed(feed, components))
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
  { state, sentence, statuses }: Reading,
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
    findings: [{ code: VENDOR_FINDING, detail, values }],
  };
}

const bound = (texts: readonly string[]): string[] =>
  texts.slice(0, MAX_VALUES).map((text) => excerpt(text, MAX_CHARS));
