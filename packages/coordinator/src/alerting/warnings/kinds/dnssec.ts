/** A zone's signatures expire soon, so its signer has stopped. All monitors of the zone share one warning. */
import { checkKindOf, DAY_MS, type Finding } from '@trustmonitor/protocol';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { lasting } from '../lasting.ts';
import { describeEnd, worstOfEach } from './certificate.ts';

/** Of the common signers, Knot renews latest: with a little more than a tenth of the lifetime left. */
const LIFETIME_SHARE = 1 / 10;
/** Notified again at these shares of the limit. */
const STAGES = [1 / 2, 1 / 7];

export const DNSSEC = lasting({
  name: 'dnssec',
  appliesTo: ({ check }) => checkKindOf(check).ownWarnings?.includes('dnssec') === true,
  opensAfterMs: 0,
  endsAfterRounds: 3,
  look: (seen) => {
    const answers = seen.results.filter(({ final, outcome }) => final && outcome === 'up');
    if (answers.length === 0) return undefined;
    return worstOfEach(
      answers.flatMap((result) =>
        (result.v === 1 ? [] : (result.findings ?? []))
          .filter(({ code }) => code === 'dnssec_validity')
          .flatMap((finding) => expiring(finding, result.region, seen)),
      ),
    );
  },
});

function expiring({ values, detail }: Finding, region: string, seen: SeenRound): WarningDetails[] {
  const { zone = [], from = [], until = [], cached_seconds: cached = [] } = values;
  const endsAtMs = Date.parse(until.join());
  const leftMs = endsAtMs - seen.round.closedAt;
  const shareMs = (endsAtMs - Date.parse(from.join())) * LIFETIME_SHARE;
  const isSet = seen.monitor.warnings?.dnssec !== undefined;
  const limitMs = isSet ? seen.limitMs : Math.min(seen.limitMs, shareMs);
  // The zone may have a newer signature than the resolver's cache.
  const cachedMs = Math.min(DAY_MS, Number(cached.join()) * 1_000);
  if (!(leftMs + cachedMs < limitMs)) return [];
  const end = new Date(endsAtMs).toISOString().slice(0, 16).replace('T', ' ');
  return [
    {
      subject: zone.join(),
      stage: STAGES.filter((share) => leftMs <= share * limitMs).length,
      summary: `A DNSSEC signature of ${zone.join()} ${describeEnd(leftMs, end)}`,
      reason: detail,
      advice: 'Sign the zone again, and check that its signer and its zone transfers work.',
      regions: [region],
    },
  ];
}
