/** Whether the agent is healthy enough to vote. */
import type { Attempt } from '@trustmonitor/probes';
import type {
  CheckDefinition,
  Failure,
  FailureClass,
  Secrets,
  SelfCheck,
  SelfTest,
  Step,
} from '@trustmonitor/protocol';
import type { Controls, OwnFault } from './controls/controls.ts';
import type { LoopDelay } from './loop-delay.ts';
import { tolerableDelayMs } from './tolerable-delay.ts';

/** The self-check attached to every result, and the reason to abstain, if any. */
export interface Fitness {
  readonly selfCheck: SelfCheck;
  readonly unfit: Failure | null;
  /** The event loop was too late for the probe's times to be of use. */
  readonly isStalled?: true;
  /** The attempt abstains, but the controls show that its failure is the target's. */
  readonly isTargets?: true;
  /** Replaces the steps of an attempt that is up at only some addresses. */
  readonly steps?: readonly Step[];
}

/** The facts about a finished probe that show whether the agent caused its failure. */
export interface Probed {
  /** By the monotonic clock. */
  readonly beganAt: number;
  readonly check: CheckDefinition;
  readonly last: Attempt | undefined;
  /** For the check's proxy. */
  readonly secrets?: Secrets;
  /** The timeout, if the probe hit it. */
  readonly timeoutMs: number | null;
  /** The agent is cut off. */
  readonly isRepeated?: boolean;
}

export type Vitals = ReturnType<typeof createVitals>;

export interface VitalsOptions {
  readonly controls: Pick<Controls, 'judge' | 'judgeAddress'>;
  readonly loopDelay: Pick<LoopDelay, 'worstUs'>;
  readonly loopDelayLimitMs: number;
  readonly queued: () => number;
}

/** Only `agent_offline` leads to quarantine: with any other fault, the agent's remaining votes are good. */
const CLASSES: Readonly<Record<SelfTest, FailureClass>> = {
  resolver: 'agent_dns_failed',
  proxy: 'agent_route_failed',
  'tls-hello': 'agent_route_failed',
  ipv4: 'agent_route_failed',
  ipv6: 'agent_route_failed',
  uplink: 'agent_offline',
};

const asFailure = ({ kind, detail }: OwnFault): Failure => ownFailure(CLASSES[kind], detail);

export function createVitals(options: VitalsOptions) {
  const { controls, loopDelay, loopDelayLimitMs, queued } = options;

  const selfCheck = (state: SelfCheck['canaries'], since?: number): SelfCheck => ({
    canaries: state,
    loopDelayUs: loopDelay.worstUs(since),
    queued: queued(),
  });

  async function testSelf(probed: Probed): Promise<Fitness> {
    const { beganAt, check, last, secrets, isRepeated } = probed;
    const judged = last && (await controls.judge({ beganAt, check, last, secrets, isRepeated }));
    if (check.addresses === 'all' && last?.outcome === 'up' && last.steps !== undefined) {
      const steps = await Promise.all(last.steps.map((step) => judgeAddress(step, beganAt)));
      return { selfCheck: selfCheck(null, beganAt), unfit: null, steps };
    }
    if (!judged) return { selfCheck: selfCheck(null, beganAt), unfit: null };
    const { fault, isTargets } = judged;
    return {
      selfCheck: selfCheck(fault === null ? 'ok' : 'failed', beganAt),
      unfit: fault && asFailure(fault),
      ...(isTargets === true && { isTargets }),
    };
  }

  async function judgeAddress(step: Step, beganAt: number): Promise<Step> {
    const fault = await controls.judgeAddress(step, beganAt);
    return fault === null ? step : { ...step, outcome: 'abstain', failure: asFailure(fault) };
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
