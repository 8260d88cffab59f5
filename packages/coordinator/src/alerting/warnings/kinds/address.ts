/**
 * Some addresses of a name fail, and the monitor is up at the others. All monitors of the host and port share one warning.
 *
 *     none -- they fail again, after enough failures and time without a success --> open
 *     open -- each has passed in some region, or has left the DNS -----------------> none
 */
import { hasFailed, type Tally } from '@trustmonitor/alerting';
import { confirmedStateOf } from '@trustmonitor/quorum';
import { readEndpoint } from '../../../core/rounds/pacing/endpoint.ts';
import { findFailingAddresses, tallyResults } from '../../../messages/sightings.ts';
import { warningKind, type SeenRound } from '../kind.ts';
import { describeFailingAddresses, isLasting } from './address-words.ts';

interface Memory {
  readonly tallies: readonly Tally[];
  /** Those that the open warning names. */
  readonly warned: readonly string[];
}

export const ADDRESS = warningKind<Memory>({
  name: 'address',
  // The kind `region` reports the verdict `partial`, which such a monitor has.
  appliesTo: ({ check }) => check.addresses !== 'all',
  stored: keepWarned,
  judge(seen, before) {
    const { monitor, state, round, results, open, limitMs } = seen;
    // An outage says nothing about one address.
    if (state.incident !== null) return { memory: keepWarned(before) };
    const known = before?.tallies.filter((one) => isMember(one, seen));
    const tallies = tallyResults(known, results, monitor.check);
    if (tallies === undefined) return { problems: [] };
    const warned = (before?.warned ?? []).filter((address) => isFailing(address, tallies));
    const culprit = findFailingAddresses(tallies);
    const hasFailedNow = tallies.some((one) => hasFailed(one) && one.round === round.id);
    const isReported = state.intermittent?.on === true || confirmedStateOf(state) === 'partial';
    const isNews =
      culprit !== undefined &&
      hasFailedNow &&
      isLasting(culprit) &&
      (open.length > 0 || (!isReported && round.closedAt - culprit.sinceMs >= limitMs));
    if (!isNews)
      return { memory: { tallies, warned }, ...(warned.length === 0 && { problems: [] }) };
    const { host = monitor.name, port = '' } = readEndpoint(monitor.check) ?? {};
    const name = /^\d+$/.test(port) ? `${host}:${port}` : host;
    const problem = { ...describeFailingAddresses(name, culprit), subject: `${host} ${port}` };
    return { memory: { tallies, warned: culprit.failing }, problems: [problem] };
  },
});

const isMember = ({ region }: Tally, { round }: SeenRound): boolean =>
  round.members.some((member) => member.region === region);

function isFailing(address: string, tallies: readonly Tally[]): boolean {
  const own = tallies.filter((one) => one.address === address);
  return own.length > 0 && own.every(hasFailed);
}

/** Only what keeps the warning open, in a form that does not change with each round. */
function keepWarned(memory: Memory | undefined): Memory | undefined {
  if (memory === undefined || memory.warned.length === 0) return undefined;
  const tallies = memory.tallies
    .filter(({ address }) => memory.warned.includes(address))
    .map((one) => ({ ...one, offered: [], failure: '', round: '', rounds: 1, staleness: 0 }))
    .toSorted((a, b) => `${a.region} ${a.address}`.localeCompare(`${b.region} ${b.address}`));
  return { tallies, warned: memory.warned };
}
