/** The monitor stays `partial` without an incident: too few regions fail for a quorum, or only some addresses do. Or a second opinion blames the own link. */
import { confirmedStateOf, isVetoed } from '@trustmonitor/quorum';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { lastingAcrossRestarts } from '../lasting.ts';
import { describeFailures, failedVotes } from './failures.ts';

export const REGION = lastingAcrossRestarts({
  name: 'region',
  look: (seen) => {
    const { state, round, open } = seen;
    if (round.verdict === 'up' || round.verdict === 'degraded') return [];
    // An incident says more, but does not show that the region has recovered.
    if (state.incident !== null) return open.length === 0 ? [] : undefined;
    if (isVetoed(round)) return [ownLink(seen)];
    // The confirmed state is `partial` only while the same group fails in every round.
    if (round.verdict !== 'partial' || confirmedStateOf(state) !== 'partial') return undefined;
    return problemsOf(seen);
  },
});

/** One warning for all monitors that fail from the same regions. */
function ownLink({ monitor, round, results }: SeenRound): WarningDetails {
  const failed = failedVotes(results);
  const regions = round.votes
    .flatMap(({ region, vote }) => (vote === 'down' ? [region] : []))
    .toSorted();
  const from = regions.join(', ');
  const isCut = round.second?.outcome === 'own_link';
  return {
    subject: `link of ${from}`,
    summary: isCut
      ? `The link of ${from} is down: neither targets nor borrowed places answer`
      : `The link of ${from} has a problem: borrowed places reach what fails from there`,
    reason: `${monitor.name} fails from ${describeFailures(failed)}`,
    advice: `Check the network, DNS and firewall of ${from}. These failures open no incident.`,
    regions,
  };
}

function problemsOf({ monitor, state, round, results }: SeenRound): WarningDetails[] | undefined {
  const lasts = round.members.filter(({ group }) => state.upheldBy.includes(group));
  const failed = failedVotes(results).filter((one) =>
    lasts.some(({ region }) => region === one.region),
  );
  if (failed.length === 0) return undefined;
  const regions = failed.map(({ region }) => region);
  const reason = describeFailures(failed);
  if (failed.every(({ outcome }) => outcome === 'up')) {
    return [{ summary: `${monitor.name} fails at some of its addresses`, reason, regions }];
  }
  const downs = round.votes.filter(({ vote }) => vote === 'down');
  const isScattered = new Set(downs.map(({ step }) => step)).size > 1;
  if (isScattered && round.votes.every(({ vote }) => vote !== 'up')) {
    const summary = `${monitor.name} fails from every region that votes, at different steps`;
    const advice =
      'An incident needs regions that fail at the same step. To open one for this too, set `partial: incident`.';
    return [{ summary, reason, advice, regions }];
  }
  const summary = `${monitor.name} fails from ${regions.join(', ')}`;
  const advice =
    'Other regions reach it. Check the DNS answers, CDN, firewall rules and routes for users in that region.';
  return [{ summary, reason, advice, regions }];
}
