/** Collects the findings for an incident, and derives its likely cause. */
import {
  rolloutEndMs,
  causeOf,
  type RegionFinding,
  type Scene,
  type Witness,
} from '@trustmonitor/alerting';
import {
  checkKindOf,
  PAGE_LOG_FINDING,
  SCREENSHOT_FINDING,
  VALUE_FINDING,
  SERVICE_LABEL,
  failureSeen,
  explainsNothing,
  lastOriginOf,
  takesPings,
  uuid7Time,
  type IncidentFinding,
  type Monitor,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import { reasonIn } from '../../messages/reason.ts';
import { describeJobOutput } from '../../messages/server-says.ts';
import {
  selectLastDeployments,
  type StoredDeployment,
} from '../../history/deployments/deployments-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Explanation } from '../../platform/store/incidents.ts';
import { findReporting, usersFindings } from '../traffic/users.ts';
import type { GroupNeighbour } from './around-table.ts';
import { neighboursOf, plannedFor, type Around } from './around.ts';
import { selectFailedRounds, selectJobOutputs, selectWithFindings } from './findings-table.ts';

/** Deployments this recent are listed; the cause rules decide whether one is to blame. */
const DEPLOYED_WITHIN_MS = 30 * 60_000;
const MAX_DEPLOYMENTS = 20;
const MAX_FINDINGS = 64;
const MAX_NEIGHBOURS = 20;

export interface Opened {
  /** Id of the incident, and of the round that opened it. */
  readonly id: Uuid7;
  readonly monitor: Monitor;
  /** All members of that round. */
  readonly regions: readonly string[];
  readonly addresses?: Scene['addresses'];
  /** Its votes. */
  readonly votes: readonly Result[];
  /** What regions saw when the monitor was last up. */
  readonly good: readonly Result[];
  /** From its group, which it gets only after it has opened. */
  readonly neighbours?: readonly GroupNeighbour[];
  /** The rounds since it opened. */
  readonly later?: readonly Uuid7[];
}

/** By incident, for at most one of each monitor. Uses stored data only, so it can run in the opening transaction or later. */
export async function explain(
  db: Queryable,
  incidents: readonly Opened[],
  around: Around,
): Promise<Map<Uuid7, Explanation>> {
  const rounds = await selectFailedRounds(
    db,
    incidents.map(({ id, monitor, good }) => ({ monitor: monitor.id, last: id, good })),
  );
  for (const { monitor, later = [] } of incidents) rounds.get(monitor.id)?.push(...later);
  const results = await selectWithFindings(db, rounds);
  // All checks wait for the transaction that opens incidents, so a wide outage must not cost statements for each.
  const failures = incidents.map((opened) => {
    const failedAtMs = uuid7Time(rounds.get(opened.monitor.id)?.[0] ?? opened.id);
    // The end is exclusive.
    return {
      opened,
      failedAtMs,
      service: opened.monitor.labels[SERVICE_LABEL],
      to: new Date(failedAtMs + 1),
    };
  });
  const deployments = await selectLastDeployments(db, failures, MAX_DEPLOYMENTS);
  const reporting = await findReporting(
    db,
    failures.flatMap(({ service }) => service ?? []),
    failures.reduce((ms, { failedAtMs }) => Math.min(ms, failedAtMs), Infinity),
  );
  const jobs = incidents.flatMap(({ monitor }) => (takesPings(monitor.check) ? monitor.id : []));
  const outputs = await selectJobOutputs(db, jobs);
  const explanations = new Map<Uuid7, Explanation>();
  for (const [i, { opened, failedAtMs, service = '' }] of failures.entries()) {
    const { id, monitor } = opened;
    const found = {
      failedAtMs,
      findings: findingsIn(results.get(monitor.id) ?? []),
      deployments: listRecent(deployments[i] ?? [], failedAtMs),
    };
    const users = reporting.has(service) ? await usersFindings(db, monitor, failedAtMs, null) : [];
    explanations.set(
      id,
      explainOne(opened, found, [...describeJobOutput(outputs.get(monitor.id)), ...users], around),
    );
  }
  return explanations;
}

function explainOne(
  opened: Opened,
  found: Pick<Scene, 'failedAtMs' | 'findings' | 'deployments'>,
  others: Explanation['findings'],
  around: Around,
): Explanation {
  const { monitor, votes, regions } = opened;
  const { failedAtMs } = found;
  const addresses = listAddresses(votes);
  const scene: Scene = {
    ...found,
    addresses: opened.addresses,
    witnesses: regions.map((region) => witnessOf(region, opened)),
    neighbours: neighboursOf(monitor, opened.neighbours ?? [], around),
    maintenance: plannedFor(monitor, failedAtMs, around),
  };
  const findings = [...scene.findings, ...knownIn(scene), ...others];
  return { cause: causeOf(scene), findings, addresses, failedAtMs };
}

/** The addresses probed by the regions that voted down. */
function listAddresses(votes: readonly Result[]): string[] {
  const down = votes.filter(({ outcome }) => outcome === 'down');
  return [...new Set(down.flatMap(({ response }) => response?.address ?? []))];
}

function witnessOf(region: string, { monitor, votes, good }: Opened): Witness {
  const vote = votes.find((one) => one.region === region);
  const comparable = good.filter((one) => vote !== undefined && isSameServer(monitor, one, vote));
  const before = comparable.find((one) => one.region === region) ?? comparable[0];
  return {
    region,
    vote: vote?.outcome ?? 'abstain',
    failureClass: vote === undefined ? null : (failureSeen(vote)?.class ?? null),
    reason: vote === undefined ? null : reasonIn(vote),
    response: vote?.response ?? null,
    before: before?.response ?? null,
  };
}

/**
 * An edit, a redirect or another step may reach another host, whose address and certificate are not
 * comparable.
 */
function isSameServer({ check }: Monitor, before: Result, now: Result): boolean {
  if (before.check !== now.check) return false;
  if (checkKindOf(check).changesHost !== true) return true;
  const origin = lastOriginOf(check, now);
  return origin !== null && origin === lastOriginOf(check, before);
}

/** Deduplicated per region: a finding is repeated with the next vote. */
const EXPLAIN_NOTHING = new Set([SCREENSHOT_FINDING, PAGE_LOG_FINDING, VALUE_FINDING]);

function findingsIn(results: readonly Result[]): RegionFinding[] {
  const found = new Map<string, RegionFinding>();
  for (const result of results) {
    const { findings = [] } = result.v === 1 ? {} : result;
    for (const finding of findings) {
      if (explainsNothing(finding) || EXPLAIN_NOTHING.has(finding.code)) continue;
      found.set(JSON.stringify([result.region, finding]), { region: result.region, ...finding });
    }
  }
  return [...found.values()].slice(0, MAX_FINDINGS);
}

function listRecent(all: readonly StoredDeployment[], failedAtMs: number): Scene['deployments'] {
  return all.flatMap(({ service, version, outcome, deployedAt, finishedAt }) => {
    const deployedAtMs = deployedAt.getTime();
    const endMs = rolloutEndMs({ outcome, deployedAtMs, finishedAtMs: finishedAt?.getTime() });
    // A rollout that failed midway has changed the service too.
    const hasRun = outcome !== 'failed' || finishedAt !== null;
    const isRecent = endMs >= failedAtMs - DEPLOYED_WITHIN_MS;
    const isTakenBack = outcome === 'rolled_back' && finishedAt !== null && endMs <= failedAtMs;
    const named = isTakenBack ? `${version} (rolled back)` : version;
    return hasRun && isRecent ? { service, version: named, deployedAtMs, endMs } : [];
  });
}

/** The coordinator's own knowledge, as findings. */
function knownIn({ deployments, neighbours, maintenance }: Scene): IncidentFinding[] {
  return [
    ...deployments.map(({ service, version, deployedAtMs }) =>
      finding('deployment', `${service} ${version} was deployed`, deployedAtMs, {
        service,
        version,
      }),
    ),
    ...maintenance.map(({ reason, fromMs }) =>
      finding('maintenance', `maintenance began: ${reason}`, fromMs, { reason }),
    ),
    ...neighbours.slice(0, MAX_NEIGHBOURS).map(({ name, shares, place, reason, failedAtMs }) => {
      const where = shares === 'dependency' ? 'which this depends on,' : `at ${place}`;
      return finding('neighbour', `${name}, ${where} failed: ${reason}`, failedAtMs, {
        name,
        shares,
        ...(place === null ? {} : { place }),
      });
    }),
  ];
}

function finding(
  code: string,
  detail: string,
  atMs: number,
  values: Readonly<Record<string, string>>,
): IncidentFinding {
  const all = Object.entries({ ...values, at: new Date(atMs).toISOString() });
  return {
    region: null,
    code,
    detail: detail.slice(0, 500),
    values: Object.fromEntries(all.map(([name, value]) => [name, [value.slice(0, 300)]])),
  };
}
