/**
 * A ping goes on losing packets. One check sends too few to tell, so the losses above a tolerated share are summed
 * (a CUSUM test): for each region, and for all together, because regions take turns.
 *
 *     none      -- a packet is lost ---------------------------------> suspected
 *     suspected -- enough are lost, and for long enough -------------> open
 *     any       -- the sum is back at zero, or many in a row return -> none
 *
 * A check without any reply is a failure, which incidents and other kinds report.
 */
import { checkKindOf, type Result } from '@trustmonitor/protocol';
import { warningKind, type SeenRound, type WarningDetails } from '../kind.ts';

const TOLERATED_SHARE = 0.1;
/** In packets. The ceiling lets a long loss end as soon as a short one. */
const EXCESS = { opens: 4, ceiling: 8 };
const ENDS_AFTER_PACKETS = 30;
const LEAST_LOSSY_CHECKS = 3;
const ALL_REGIONS = '*';

interface Tally {
  readonly sinceMs: number;
  readonly sent: number;
  readonly lost: number;
  readonly lossyChecks: number;
  readonly excess: number;
  /** Packets since the last loss. */
  readonly returned: number;
  /** Those that have lost one. */
  readonly regions: readonly string[];
  readonly isOpen: boolean;
}

const EMPTY = {
  sent: 0,
  lost: 0,
  lossyChecks: 0,
  excess: 0,
  returned: 0,
  regions: [],
  isOpen: false,
};

export const LOSS = warningKind<ReadonlyMap<string, Tally>>({
  name: 'loss',
  // A `warn` line about loss sets the monitor's own limit.
  appliesTo: ({ check, warn = [] }) =>
    checkKindOf(check).ownWarnings?.includes('loss') === true &&
    !warn.some(({ subject }) => subject === 'loss'),
  judge: (seen, before) => {
    const isAsked = (key: string): boolean =>
      key === ALL_REGIONS || seen.round.members.some(({ region }) => region === key);
    const tallies = new Map([...(before ?? restore(seen))].filter(([key]) => isAsked(key)));
    for (const result of seen.results.filter(({ final, outcome }) => final && outcome === 'up')) {
      for (const key of [result.region, ALL_REGIONS]) {
        const tally = add(tallies.get(key), result, seen);
        if (tally === undefined) tallies.delete(key);
        else tallies.set(key, tally);
      }
    }
    return { memory: tallies.size === 0 ? undefined : tallies, problems: describe(tallies, seen) };
  },
});

/** After a restart, an open warning waits for its regions to answer. */
function restore({ open, round }: SeenRound): [string, Tally][] {
  const tally = { ...EMPTY, sinceMs: round.openedAt, excess: EXCESS.opens, isOpen: true };
  return open
    .flatMap(({ regions = [] }) => regions)
    .map((region) => [region, { ...tally, regions: [region] }]);
}

function add(
  known: Tally | undefined,
  { region, response }: Result,
  { round, limitMs }: SeenRound,
): Tally | undefined {
  if (!response?.icmp) return known;
  const { sent, received } = response.icmp;
  const lost = sent - received;
  const before: Tally = known ?? { ...EMPTY, sinceMs: round.openedAt };
  const excess = Math.min(EXCESS.ceiling, before.excess + lost - sent * TOLERATED_SHARE);
  const returned = lost > 0 ? 0 : before.returned + sent;
  if (excess <= 0 || returned >= ENDS_AFTER_PACKETS) return undefined;
  const tally = { ...before, sent: before.sent + sent, excess, returned };
  if (lost <= 0) return tally;
  const lossyChecks = before.lossyChecks + 1;
  const hasLasted = round.closedAt - before.sinceMs >= limitMs && lossyChecks >= LEAST_LOSSY_CHECKS;
  return {
    ...tally,
    lost: before.lost + lost,
    lossyChecks,
    regions: [...new Set([...before.regions, region])].toSorted(),
    isOpen: before.isOpen || (hasLasted && excess >= EXCESS.opens),
  };
}

/** Undefined while the stored words say more than the few packets since a restart. */
function describe(
  tallies: ReadonlyMap<string, Tally>,
  { monitor }: SeenRound,
): WarningDetails[] | undefined {
  const open = [...tallies.values()].filter(({ isOpen }) => isOpen);
  const [worst] = open
    .filter(({ lossyChecks }) => lossyChecks >= LEAST_LOSSY_CHECKS)
    .toSorted((a, b) => b.lost / b.sent - a.lost / a.sent);
  if (worst === undefined) return open.length === 0 ? [] : undefined;
  const { lost, sent, regions } = worst;
  return [
    {
      summary: `${monitor.name} loses ${Math.round((lost / sent) * 100)}% of its packets`,
      reason: `${lost} of ${sent} echo requests got no reply, from ${regions.join(', ')}`,
      advice:
        'Run `mtr` from there to see where they are lost. If the host only limits pings, write `warnings: { loss: off }`.',
      regions: [...new Set(open.flatMap((tally) => tally.regions))].toSorted(),
    },
  ];
}
