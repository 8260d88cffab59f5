/** A certificate expires soon, is revoked, or has a key that browsers refuse. All monitors that see it share one warning. */
import { DAY_MS, targetOf, warningsOf, type Result } from '@trustmonitor/protocol';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { lasting } from '../lasting.ts';

/**
 * The share of its lifetime at which a certificate's renewal has failed. ACME clients renew when a third is left. Caddy
 * renews its intermediate of 7 days at 20 %, and Cloudflare its certificates of 14 and 30 days at 21 and 23 %.
 */
const LIFETIME_SHARES = { upToMonth: 1 / 7, longer: 1 / 4 };
const MONTH_MS = 32 * DAY_MS;
/** Notified again at these shares of the limit: 7 days, 3 days and 1 day of 21, and at expiry. */
const STAGES = [1 / 3, 1 / 7, 1 / 21, 0];
const REVOKED_STAGE = STAGES.length + 1;

interface Certificate {
  readonly sha256: string;
  readonly notAfterMs: number;
  /** Agents report these two in the last 21 days; those before 0.3.0 never do. */
  readonly notBeforeMs?: number;
  readonly name?: string;
  /** The monitor presents it to its target. */
  readonly isClient?: boolean;
  /** Those that serve it, with `addresses: all`. */
  readonly addresses: readonly string[];
}

export const CERTIFICATE = lasting({
  name: 'certificate',
  opensAfterMs: 0,
  opensAfterRounds: 1,
  endsAfterRounds: 3,
  isOfAnyAddress: true,
  isRolledOut: true,
  look: (seen) => {
    const answers = seen.results.filter(({ final, outcome }) => final && outcome === 'up');
    if (answers.length === 0) return undefined;
    const found = answers.flatMap((result) => [
      ...unsupported(result, seen),
      ...expiring(result, seen),
      ...revoked(result, seen),
    ]);
    return found.length === 0 ? found : worstOfEach(found);
  },
});

export function worstOfEach(found: readonly WarningDetails[]): WarningDetails[] {
  const ordered = found.toSorted((a, b) => (a.stage ?? 0) - (b.stage ?? 0));
  return [...new Map(ordered.map((one) => [one.subject, one])).values()].map((worst) => ({
    ...worst,
    regions: found.flatMap(({ subject, regions = [] }) =>
      subject === worst.subject ? regions : [],
    ),
  }));
}

function expiring(result: Result, seen: SeenRound): WarningDetails[] {
  const { monitor, round, open } = seen;
  return certificatesIn(result).flatMap((certificate) => {
    const { sha256, notAfterMs, name = targetOf(monitor.check), isClient = false } = certificate;
    const leftMs = notAfterMs - round.closedAt;
    if (!(leftMs < seen.limitMs) || isRenewedWithLeaf(certificate, result)) return [];
    const isOpen = open.some(({ subject }) => subject === sha256);
    const limitMs = limitFor(certificate, seen, isOpen || leftMs > LONGEST_SHORT_LIFE_MS);
    if (leftMs >= limitMs) return [];
    const until = new Date(notAfterMs).toISOString().slice(0, 16).replace('T', ' ');
    return {
      subject: sha256,
      stage: STAGES.filter((share) => leftMs <= share * limitMs).length,
      summary: `The ${isClient ? 'client ' : ''}certificate of ${name} ${describeEnd(leftMs, until)}`,
      reason: `It is valid until ${until} UTC (SHA-256 ${sha256.slice(0, 16)})${describeServers(certificate)}`,
      advice: isClient
        ? 'Renew it, and give the new one to the monitors that present it.'
        : 'Renew it, and reload the servers that use it.',
      regions: [result.region],
    };
  });
}

/** An intermediate that lasts only days is renewed automatically, and the leaf's next renewal brings the new one. */
function isRenewedWithLeaf(
  { sha256, notAfterMs, notBeforeMs = 0 }: Certificate,
  { response }: Result,
): boolean {
  const [leaf, ...issuers] = response?.certificates ?? [];
  if (leaf === undefined || !issuers.some((one) => one.sha256 === sha256)) return false;
  return notAfterMs - notBeforeMs <= MONTH_MS && Date.parse(leaf.notAfter) < notAfterMs;
}

const describeServers = ({ addresses }: Certificate): string =>
  addresses.length === 0 ? '' : `, and is served at ${addresses.join(', ')}`;

/** Public certificates last at most a week, or at least 45 days. */
const LONGEST_SHORT_LIFE_MS = 7 * DAY_MS;
const SHORTEST_LONG_LIFE_MS = 45 * DAY_MS;

/** A limit that the monitor sets is taken as it is. An unknown lifetime is the shortest possible. */
function limitFor(
  { notAfterMs, notBeforeMs }: Certificate,
  { monitor, limitMs }: SeenRound,
  isLongLived: boolean,
): number {
  if (monitor.warnings?.certificate !== undefined) return limitMs;
  const guessMs = isLongLived ? SHORTEST_LONG_LIFE_MS : 0;
  const lifetimeMs = notBeforeMs === undefined ? guessMs : notAfterMs - notBeforeMs;
  const share = lifetimeMs <= MONTH_MS ? LIFETIME_SHARES.upToMonth : LIFETIME_SHARES.longer;
  return Math.min(limitMs, lifetimeMs * share);
}

/** Checks fail once it has expired, and leave the words as they are. So the last ones name the time. */
export function describeEnd(leftMs: number, until: string): string {
  if (leftMs >= 2 * DAY_MS) return `expires in ${Math.floor(leftMs / DAY_MS)} days`;
  return leftMs > 0 ? `expires on ${until} UTC` : 'has expired';
}

/** Findings cover every connection of the attempt, and the response only the last. */
function certificatesIn(result: Result): Certificate[] {
  const findings = result.v === 1 ? [] : (result.findings ?? []);
  const described = findings
    .filter(({ code }) => code === 'cert_validity')
    .map(
      ({
        values: { sha256 = [], name = [], from = [], until = [], role = [], addresses = [] },
      }) => ({
        addresses,
        isClient: role.includes('client'),
        sha256: sha256.join(),
        notAfterMs: Date.parse(until.join()),
        notBeforeMs: Date.parse(from.join()) || 0,
        ...(name[0] ? { name: name[0] } : {}),
      }),
    );
  const steps = result.v === 1 ? [] : (result.steps ?? []);
  const addresses = steps.map(({ name }) => name).filter((one) => one === result.response?.address);
  const others = (result.response?.certificates ?? [])
    .filter(({ sha256 }) => !described.some((one) => one.sha256 === sha256))
    .map(({ sha256, notAfter }) => ({ sha256, notAfterMs: Date.parse(notAfter), addresses }));
  return [...described, ...others];
}

function unsupported(result: Result, { monitor }: SeenRound): WarningDetails[] {
  const warning = warningsOf(result).find(({ code }) => code === 'cert_key_unsupported');
  if (warning === undefined) return [];
  return [
    {
      subject: `key of ${result.response?.certificates[0]?.sha256 ?? monitor.id}`,
      summary: `Chrome and Edge refuse the certificate of ${targetOf(monitor.check)}`,
      reason: warning.detail,
      advice: 'Replace it with one whose key is ECDSA on P-256 or P-384, or RSA.',
      regions: [result.region],
    },
  ];
}

function revoked(result: Result, { monitor, open }: SeenRound): WarningDetails[] {
  const warning = warningsOf(result).find(({ code }) => code === 'cert_revoked');
  const leaf = result.response?.certificates[0]?.sha256;
  // An agent that has not got the issuer's list yet says nothing, and a revocation is final.
  if (warning === undefined) {
    return open.filter(({ subject, stage }) => stage === REVOKED_STAGE && subject === leaf);
  }
  return [
    {
      subject: leaf,
      stage: REVOKED_STAGE,
      summary: `The certificate of ${targetOf(monitor.check)} is revoked`,
      reason: warning.detail,
      advice: 'Replace it now: clients that check revocation refuse it.',
      regions: [result.region],
    },
  ];
}
