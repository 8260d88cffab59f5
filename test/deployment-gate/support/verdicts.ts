/** What the server makes of an agent's sums, with the default limits. */
import {
  DEFAULT_STAGES,
  conclude,
  findErrorLimitPpm,
  judge,
  type PolicyFacts,
} from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS, type GateFacts } from '@trustmonitor/protocol';
import { expect } from 'vitest';
import type { Sums } from '../../../packages/agent/src/traffic/sums.ts';
import type { TrafficRow } from '../../../packages/coordinator/src/alerting/traffic/traffic-table.ts';
import { judgeUsers } from '../../../packages/coordinator/src/alerting/traffic/users.ts';
import { weighRequests } from '../../../packages/coordinator/src/publishing/deploy-gate/requests.ts';

export const HEALTHY: GateFacts = {
  service: 'shop',
  stage: 'canary',
  version: null,
  logSize: null,
  at: '2026-01-31T12:00:00.000Z',
  monitors: [{ monitor: 'shop', verdict: 'up', decidedMsAgo: 1_000, staleAfterMs: 90_000 }],
  disabledMonitors: [],
  incidents: [],
  incidentsHeld: false,
  latency: null,
  objectives: [],
};

const CANARY = DEFAULT_STAGES['canary']!;
const LIMITS = { ...CANARY, maxErrorsPpm: findErrorLimitPpm('canary', CANARY) };

export const takeRows = (sums: Sums): TrafficRow[] =>
  sums
    .take()
    .map(({ details, at, ...sum }) => ({ ...sum, ...details, at: new Date(at), steps: 1 }));

interface Watch {
  /** Its `--min-time`. */
  readonly leastSteps?: number;
  /** What the monitors say after so many steps. */
  readonly readMonitors?: (steps: number) => Partial<PolicyFacts>;
}

/** Asks after each step, as `deployments run` does, and resolves with the gate's last answer. */
export async function rollOut(
  steps: number,
  serve: (step: number) => readonly TrafficRow[] | Promise<readonly TrafficRow[]>,
  { leastSteps = 6, readMonitors }: Watch = {},
) {
  const rows: TrafficRow[] = [];
  for (let step = 1; ; step += 1) {
    rows.push(...(await serve(step - 1)));
    const toMs = (rows.at(-1)?.at.getTime() ?? 0) + TRAFFIC_STEP_MS;
    const window = {
      ...LIMITS,
      stage: 'canary',
      windowMs: step * TRAFFIC_STEP_MS,
      toMs,
      gap: null,
      watch: { isDue: step >= leastSteps },
    };
    const { requests, progress } = weighRequests(rows, window);
    const answer = conclude(judge({ ...HEALTHY, ...readMonitors?.(step), requests }, LIMITS));
    const isShown =
      answer.outcome === 'allowed' && progress?.isConclusive === true && step >= leastSteps;
    if (isShown || answer.outcome === 'refused' || step === steps) return { ...answer, step };
  }
}

/** By the clients themselves. */
export interface ClientCount {
  readonly sent: number;
  readonly served: number;
}

/** The sentence about a failure that began after `before`. It throws if a figure differs from the clients' count. */
export function describeUsers(
  before: readonly TrafficRow[],
  during: readonly TrafficRow[],
  count?: ClientCount,
): string {
  const last = during.at(-1)!;
  const untilMs = last.at.getTime() + TRAFFIC_STEP_MS;
  const rows = [...before, ...during, { ...last, at: new Date(untilMs) }];
  const sentence =
    judgeUsers(rows, { failedAtMs: during[0]!.at.getTime(), untilMs, isUnread: false })?.detail ??
    '';
  if (count === undefined) return sentence;
  const { sent, served } = count;
  const share = (part: number): string =>
    `${Number(((100 * part) / sent).toPrecision(2))} % of ${sent} requests`;
  const truths = [
    `${served} of ${sent} `,
    `${share(sent - served)} failed`,
    `${share(served)} were served`,
    `${served} requests arrive`,
  ];
  expect(sentence).toMatch(new RegExp(`: (?:${truths.join('|')})`));
  return sentence;
}
