/** The words of the warning in `region.ts`. */
import { withoutRegions } from '@trustmonitor/protocol';
import { hasNeverReached } from '@trustmonitor/quorum';
import { nameRegions } from '../../../messages/regions.ts';
import { findFailingAddresses } from '../../../messages/sightings.ts';
import type { SeenRound, WarningDetails } from '../kind.ts';
import { describeFailingAddresses } from './address-words.ts';
import { describeFailures, failedVotes } from './failures.ts';

/** One warning for all monitors that fail from the same regions. */
export function describeOwnLink({ monitor, round, results }: SeenRound): WarningDetails {
  const failed = failedVotes(results);
  const regions = round.votes
    .flatMap(({ region, vote }) => (vote === 'down' ? [region] : []))
    .toSorted();
  const from = regions.join(', ');
  const isCut = round.second?.outcome === 'own_link';
  return {
    subject: `link of ${from}`,
    summary: isCut
      ? `The link of ${from} is down: neither targets nor external probes answer`
      : `The link of ${from} has a problem: external probes reach what fails from there`,
    reason: `${monitor.name} fails from ${describeFailures(failed)}`,
    advice: `Check the network, DNS and firewall of ${from}. These failures open no incident.`,
    regions,
  };
}

export function describeRefusal(seen: SeenRound, regions: readonly string[]): WarningDetails {
  return {
    summary: `${seen.monitor.name} has turned ${nameRegions(regions)} away since the first check`,
    reason: describeSeen(seen, regions),
    advice: `This counts as no outage. ${offerToLeaveOut(seen, regions)}`,
    regions,
  };
}

/** Without `affected` regions, only some addresses fail, or the regions of one group fail by turns. */
export function describePartial(
  seen: SeenRound,
  affected: readonly string[],
  isOutage: boolean,
): WarningDetails | undefined {
  const { monitor, state, round, results } = seen;
  const lasts = round.members.filter(({ group }) => state.upheldBy.includes(group));
  const failed = failedVotes(results).filter((one) =>
    lasts.some(({ region }) => region === one.region),
  );
  const regions = affected.length > 0 ? affected : failed.map(({ region }) => region);
  if (regions.length === 0) return undefined;
  const addresses = isOutage ? undefined : findFailingAddresses(seen.tallies);
  if (addresses !== undefined)
    return { ...describeFailingAddresses(monitor.name, addresses), regions };
  const reason = describeSeen(seen, regions);
  if (affected.length === 0 && failed.every(({ outcome }) => outcome === 'up')) {
    return { summary: `${monitor.name} fails at some of its addresses`, reason, regions };
  }
  const downs = round.votes.filter(({ vote }) => vote === 'down');
  const isScattered = new Set(downs.map(({ step }) => step)).size > 1;
  if (isScattered && round.votes.every(({ vote }) => vote !== 'up')) {
    const summary = `${monitor.name} fails from every region that votes, at different steps`;
    const advice =
      'An incident needs regions that fail at the same step. To open one for this too, set `partial: incident`.';
    return { summary, reason, advice, regions };
  }
  const summary = `${monitor.name} ${isOutage ? 'is down' : 'fails'} from ${nameRegions(regions)}`;
  const strangers = regions.filter((region) => hasNeverReached(state, region));
  const advice = [
    'Other regions reach it. Check the DNS answers, CDN, firewall rules and routes for users there.',
    ...(strangers.length === 0
      ? []
      : [
          `No check from ${nameRegions(strangers)} has ever passed.`,
          offerToLeaveOut(seen, strangers),
        ]),
  ];
  return { summary, reason, advice: advice.join(' '), regions };
}

function offerToLeaveOut({ monitor }: SeenRound, regions: readonly string[]): string {
  const patterns = withoutRegions(monitor.regions, regions).map((pattern) => `'${pattern}'`);
  return `If that is intended, as with a geo-block, write \`regions: [${patterns.join(', ')}]\`.`;
}

/** After a restart, a region that is far or not in turn has yet to give its reason. */
function describeSeen(
  { results, failures = [], open }: SeenRound,
  regions: readonly string[],
): string {
  const all = [...failedVotes(results), ...failures];
  const failed = regions.flatMap((region) => all.find((one) => one.region === region) ?? []);
  return describeFailures(failed) || (open[0]?.reason ?? 'its checks fail');
}
