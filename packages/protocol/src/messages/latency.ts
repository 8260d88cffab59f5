import { KEY_EXCHANGE_FINDING } from './key-exchange.ts';
import { MACHINE_FINDING, type Finding, type Phases, type Result, type Step } from './result.ts';

/** That of a ping is its mean round trip. Agents before 0.8.0 give how long `ping` ran as the total. */
export const latencyUsOf = ({ phases, response }: Pick<Result, 'phases' | 'response'>): number =>
  response?.icmp?.meanUs ?? phases.totalUs;

/** Marks times that the agent could not tell from its own delay. The result has the least that the target took. */
const MISTIMED_FINDING = 'mistimed';

/** `steps` are the positions of the steps that it applies to, or null for every time of the result. */
export const mistimedFinding = (steps: readonly number[] | null): Finding => ({
  code: MISTIMED_FINDING,
  detail: `the agent was too busy to time ${steps === null ? 'this check' : 'some steps'}`,
  values: steps === null ? {} : { steps: [steps.join(' ')] },
});

/** Such a finding explains no failure. */
export const explainsNothing = ({ code }: Pick<Finding, 'code'>): boolean =>
  code === MACHINE_FINDING || code === MISTIMED_FINDING || code === KEY_EXCHANGE_FINDING;

type Timed = Pick<Result, 'phases' | 'response' | 'selfCheck'> & {
  readonly findings?: readonly Finding[];
};

const findMark = ({ findings }: Timed): Finding | undefined =>
  findings?.find(({ code }) => code === MISTIMED_FINDING);

/** Agents before 0.11.0 mark nothing, so only their loop delay tells. Shorter delays than this are usual. */
const USUAL_DELAY_US = 50_000;

/** Whether the latency is only the least that the target took. Such a time belongs in no figure. */
export function isMistimed(result: Timed): boolean {
  // `ping` times its round trips itself.
  if (result.response?.icmp) return false;
  const mark = findMark(result);
  if (mark !== undefined && mark.values['steps'] === undefined) return true;
  return result.selfCheck.loopDelayUs > Math.max(USUAL_DELAY_US, result.phases.totalUs / 4);
}

/** The latency to show. Null if the attempt was mistimed, or if no probe ran, which a result reports as 0. */
export function shownLatencyUsOf(result: Timed): number | null {
  return isMistimed(result) ? null : latencyUsOf(result) || null;
}

export interface ShownStep extends Omit<Step, 'phases'> {
  /** Null if the step was mistimed. */
  readonly phases: Phases | null;
}

export function listShownSteps(result: Result): ShownStep[] {
  if (result.v === 1 || result.steps === undefined) return [];
  const [isWhole, marked] = [
    isMistimed(result),
    findMark(result)?.values['steps']?.[0]?.split(' '),
  ];
  return result.steps.map((step, i) =>
    isWhole || marked?.includes(String(i)) === true ? { ...step, phases: null } : step,
  );
}
