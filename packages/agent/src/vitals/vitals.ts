/** Whether the agent is healthy enough to vote. */
import type { Attempt } from '@trustmonitor/probes';
import type {
  CheckDefinition,
  Failure,
  FailureClass,
  SelfCheck,
  SelfTest,
  Step,
} from '@trustmonitor/protocol';
import type { CanaryQuery } from './canaries.ts';
import type { LoopDelay } from './loop-delay.ts';
import type { OwnFault, Part, SelfTests } from './self-tests.ts';
import { tolerableDelayMs } from './tolerable-delay.ts';
import { Site } from './site.ts';
import { listSuspects, suspectsOnWayTo } from './suspects.ts';
import { OwnNetwork } from './own-network.ts';

/** The self-check attached to every result, and the reason to abstain, if any. */
export interface Fitness {
  readonly selfCheck: SelfCheck;
  readonly unfit: Failure | null;
  /** The event loop was too late for the probe's times to be of use. */
  readonly isStalled?: true;
  /** Replaces the steps of an attempt that is up at only some addresses. */
  readonly steps?: readonly Step[];
}

/** The facts about a finished probe that show whether the agent caused its failure. */
export interface Probed {
  /** By the monotonic clock. */
  readonly beganAt: number;
  readonly check: CheckDefinition;
  readonly last: Attempt | undefined;
  /** The timeout, if the probe hit it. */
  readonly timeoutMs: number | null;
  /** Ignore canary results from before the probe began. */
  readonly recheckCanaries: boolean;
  /** The agent is cut off. */
  readonly isRepeated?: boolean;
}

export type Vitals = ReturnType<typeof createVitals>;

export interface VitalsOptions {
  readonly selfTests: Pick<SelfTests, 'findFault'>;
  readonly loopDelay: Pick<LoopDelay, 'worstUs'>;
  readonly loopDelayLimitMs: number;
  readonly queued: () => number;
  readonly isPrivate: () => boolean;
}

/** Only `agent_offline` leads to quarantine: with any other fault, the agent's remaining votes are good. */
const CLASSES: Readonly<Record<SelfTest, FailureClass>> = {
  resolver: 'agent_dns_failed',
  ipv4: 'agent_route_failed',
  ipv6: 'agent_route_failed',
  uplink: 'agent_offline',
};

const UNANSWERED: ReadonlySet<string | undefined> = new Set<FailureClass>([
  'connect_timeout',
  'connect_unreachable',
  'read_timeout',
  'dns_timeout',
  'plugin_critical',
]);

const asFailure = ({ kind, detail }: OwnFault): Failure => ownFailure(CLASSES[kind], detail);

const toCanaryQuery = ({ beganAt, last, recheckCanaries }: Probed): CanaryQuery => ({
  probeBeganAt: beganAt,
  since: recheckCanaries ? beganAt : undefined,
  hasTimedOut: last?.failure?.class.endsWith('_timeout') === true,
});

export function createVitals(options: VitalsOptions) {
  const { selfTests, loopDelay, loopDelayLimitMs, queued, isPrivate } = options;
  const site = new Site();
  const ownNetwork = new OwnNetwork();

  const selfCheck = (state: SelfCheck['canaries'], since?: number): SelfCheck => ({
    canaries: state,
    loopDelayUs: loopDelay.worstUs(since),
    queued: queued(),
  });

  async function testSelf(probed: Probed): Promise<Fitness> {
    const { beganAt, check, last, isRepeated } = probed;
    const query = toCanaryQuery(probed);
    if (last !== undefined && isPrivate()) site.learn(last, check);
    const isInDoubt =
      isRepeated === true &&
      isPrivate() &&
      last !== undefined &&
      !ownNetwork.note(last, check, beganAt);
    if (check.addresses === 'all' && last?.outcome === 'up' && last.steps !== undefined) {
      const steps = await Promise.all(last.steps.map((step) => judgeAddress(step, query)));
      return { selfCheck: selfCheck(null, beganAt), unfit: null, steps };
    }
    const suspects = last === undefined ? null : listParts(last, check);
    if (suspects === null) return { selfCheck: selfCheck(null, beganAt), unfit: null };
    const fault = await selfTests.findFault(suspects, {
      ...query,
      ...(isInDoubt && { needsSignOfLife: true }),
    });
    return {
      selfCheck: selfCheck(fault === null ? 'ok' : 'failed', beganAt),
      unfit: fault && asFailure(fault),
    };
  }

  /** Inside a private region's network, any answer shows that the way there works. */
  function listParts(last: Attempt, check: CheckDefinition): readonly Part[] | null {
    const suspects = listSuspects(last, check);
    if (suspects === null || !isPrivate() || !site.contains(last, check)) return suspects;
    if (suspects.includes('nameServers')) return ['site', 'nameServers'];
    return UNANSWERED.has(last.failure?.class) ? ['site'] : null;
  }

  /** Another address works, so only this one's family is in doubt, and only if nothing answered there. */
  async function judgeAddress(step: Step, query: CanaryQuery): Promise<Step> {
    const suspects =
      step.outcome === 'down' && step.status === null ? suspectsOnWayTo(step.name) : [];
    const fault = suspects.length === 0 ? null : await selfTests.findFault(suspects, query);
    if (fault === null || fault.kind === 'uplink') return step;
    return { ...step, outcome: 'abstain', failure: asFailure(fault) };
  }

  return {
    /** Call right after a probe. Tests the agent if it failed. */
    async afterProbe(probed: Probed): Promise<Fitness> {
      const { beganAt } = probed;
      const delayMs = Math.round(loopDelay.worstUs(beganAt) / 1_000);
      const elapsedMs = performance.now() - beganAt;
      const limitMs = Math.round(tolerableDelayMs({ ...probed, elapsedMs }, loopDelayLimitMs));
      if (delayMs > limitMs) {
        const detail = `the event loop was ${delayMs} ms late; the limit is ${limitMs} ms`;
        return {
          selfCheck: selfCheck(null, beganAt),
          unfit: ownFailure('agent_overloaded', detail),
          isStalled: true,
        };
      }
      const fitness = await testSelf(probed);
      return delayMs > loopDelayLimitMs ? { ...fitness, isStalled: true } : fitness;
    },
    /** For a job that never ran. */
    overloaded: (detail: string): Fitness => ({
      selfCheck: selfCheck(null),
      unfit: ownFailure('agent_overloaded', detail),
    }),
  };
}

function ownFailure(failureClass: FailureClass, detail: string): Failure {
  return { class: failureClass, attribution: 'self', detail: detail.slice(0, 500) };
}
