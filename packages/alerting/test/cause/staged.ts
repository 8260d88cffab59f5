/** Builds staged outages: three regions that fail alike, with overrides per case. */
import type { Neighbour, RegionFinding, Scene, Witness } from '@trustmonitor/alerting';
import type { Observation } from '@trustmonitor/protocol';

const REGIONS = ['ap', 'eu', 'us'] as const;
type Region = (typeof REGIONS)[number];

const FAILED_AT = Date.parse('2026-12-21T14:03:00Z');
export const OLD = { sha256: 'a'.repeat(64), notAfter: '2027-03-01T00:00:00.000Z' };

export function response(seen: Partial<Observation> = {}): Observation {
  return {
    address: '203.0.113.8',
    addresses: ['203.0.113.8'],
    family: 4,
    httpVersion: null,
    status: null,
    headers: {},
    bodyBytes: null,
    bodySha256: null,
    redirects: [],
    certificates: [OLD],
    tlsVersion: null,
    tlsCipher: null,
    tlsVerified: null,
    dns: null,
    icmp: null,
    failedAssertions: [],
    ...seen,
  };
}

/** How a region fails. */
export type Fails = Partial<Omit<Witness, 'region'>>;

export const fails = (
  failureClass: string,
  reason: string,
  seen: Partial<Observation> = {},
): Fails => ({
  vote: 'down',
  failureClass,
  reason,
  response: response(seen),
});
export const http = (status: number, words: string, seen: Partial<Observation> = {}): Fails =>
  fails(status < 500 ? 'client_error' : 'server_error', `HTTP ${status} ${words}`, {
    status,
    ...seen,
  });
export const UP: Fails = {
  vote: 'up',
  failureClass: null,
  reason: null,
  response: response({ status: 200 }),
};
export const SILENT: Fails = { vote: 'abstain', failureClass: null, reason: null, response: null };

type Values = Readonly<Record<string, readonly string[]>>;
/** `code`, and its values. */
export type Found = readonly [code: string, values: Values];

export const says = (...fields: string[]): Found => ['http_says', { path: ['/health'], fields }];
export const page = (title: string, ...lines: string[]): Found => [
  'http_page',
  { path: ['/'], title: [title], lines },
];
export const names = (authority: readonly string[], more: Values = {}): Found => [
  'names',
  { name: ['shop.example'], zone: ['example'], authority, ...more },
];
export const path = (last: string, reached = 'no', hops: readonly string[] = []): Found => [
  'path',
  { last: [last], reached: [reached], hops },
];

export interface Staged extends Partial<Record<Region, Fails>> {
  /** The default failure of a region. */
  readonly all?: Fails;
  /** Found by every region that is down, or by those that are named. */
  readonly found?: Found | Partial<Record<Region, Found>>;
  /** Seconds from the deployment to the first failure; negative for one that came after. */
  readonly deployed?: number;
  readonly maintenance?: string;
  readonly others?: readonly (readonly [
    name: string,
    shares: Neighbour['shares'],
    secondsLater?: number,
  ])[];
}

export function sceneOf(staged: Staged): Scene {
  const { all = UP, deployed, maintenance, others = [] } = staged;
  const witnesses = REGIONS.map((region): Witness => {
    const before = response({ status: 200 });
    return { region, ...(UP as Omit<Witness, 'region'>), before, ...(staged[region] ?? all) };
  });
  const deployedAtMs = FAILED_AT - (deployed ?? 0) * 1_000;
  return {
    failedAtMs: FAILED_AT,
    witnesses,
    findings: findingsOf(staged, witnesses),
    neighbours: others.map(([name, shares, later = 10]) => {
      const place = { dependency: null, address: '203.0.113.8' }[shares];
      return { name, shares, place, failedAtMs: FAILED_AT + later * 1_000, reason: 'HTTP 500' };
    }),
    deployments: deployed === undefined ? [] : [{ service: 'shop', version: '1.4', deployedAtMs }],
    maintenance:
      maintenance === undefined ? [] : [{ reason: maintenance, fromMs: FAILED_AT - 180_000 }],
  };
}

function findingsOf({ found }: Staged, witnesses: readonly Witness[]): RegionFinding[] {
  if (found === undefined) return [];
  return witnesses.flatMap(({ region, vote }) => {
    const isForAll = Array.isArray(found);
    const one = isForAll ? (found as Found) : (found as Partial<Record<string, Found>>)[region];
    if (one === undefined || (isForAll && vote !== 'down')) return [];
    const values = Object.fromEntries(
      Object.entries(one[1]).map(([name, all]) => [name, [...all]]),
    );
    return [{ region, code: one[0], detail: '', values }];
  });
}

export const refused = fails('connect_refused', 'the connection was refused');
export const moved = { address: '203.0.113.99', addresses: ['203.0.113.99'] };
export type Case = readonly [broken: string, staged: Staged, cause: string | null];
