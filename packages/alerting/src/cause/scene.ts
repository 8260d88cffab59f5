/** The input of cause analysis: the regions' results and findings, and related events. */
import type { Finding, Observation } from '@trustmonitor/protocol';
import type { FailingAddresses } from './culprit.ts';

/** A region in a round that failed. */
export interface Witness {
  readonly region: string;
  readonly vote: 'up' | 'down' | 'abstain';
  /** Class of its failure; null where it saw none. */
  readonly failureClass: string | null;
  /** The failure in words: `HTTP 503 Service Unavailable`. */
  readonly reason: string | null;
  readonly response: Observation | null;
  /** Its last response while the monitor was up, or else another region's. */
  readonly before: Observation | null;
}

export interface RegionFinding extends Finding {
  readonly region: string;
}

/** Another member of the incident's group. */
export interface Neighbour {
  readonly name: string;
  /** A dependency of this monitor, or at the same address. */
  readonly shares: 'dependency' | 'address';
  /** The shared address; null for a dependency. */
  readonly place: string | null;
  readonly failedAtMs: number;
  readonly reason: string;
}

export interface DeployedBefore {
  readonly service: string;
  readonly version: string;
  /** The start of its rollout, and the end if that is later. */
  readonly deployedAtMs: number;
  readonly endMs?: number;
}

export interface PlannedWork {
  readonly reason: string;
  readonly fromMs: number;
}

export interface Scene {
  /** When the first round that failed began. */
  readonly failedAtMs: number;
  /** Each region once. */
  readonly witnesses: readonly Witness[];
  /** Present if addresses separate the failures from the successes. */
  readonly addresses?: FailingAddresses | undefined;
  readonly findings: readonly RegionFinding[];
  readonly neighbours: readonly Neighbour[];
  readonly deployments: readonly DeployedBefore[];
  /** Maintenance of this monitor and its dependencies. */
  readonly maintenance: readonly PlannedWork[];
}

export function findingOf(
  { findings }: Scene,
  { region }: Pick<Witness, 'region'>,
  code: string,
): RegionFinding | null {
  return findings.find((one) => one.region === region && one.code === code) ?? null;
}

export const clockOf = (ms: number): string => `${new Date(ms).toISOString().slice(11, 16)} UTC`;

/** Who a response is quoted from. A bare `/` does not read as a name. */
export const nameSpeaker = ([path = '/']: readonly string[] = []): string =>
  path === '/' ? 'the answer' : path;
