/**
 * An agent cannot always tell its own delay from the target's time, so a check has two times. A result signs the least
 * that the target took, and whatever blames the target uses that. People and other tools are shown the longest that it
 * can have taken, which a finding gives where the two differ.
 */
import { KEY_EXCHANGE_FINDING } from './key-exchange.ts';
import type { Finding, Phases, Result, Step } from './result.ts';

type Timed = Pick<Result, 'phases' | 'response'> & { readonly findings?: readonly Finding[] };

/** That of a ping is its mean round trip. Agents before 0.8.0 give how long `ping` ran as the total. */
export const leastLatencyUsOf = ({ phases, response }: Timed): number =>
  response?.icmp?.meanUs ?? phases.totalUs;

/** A finding that explains nothing: with a down vote, an agent signs an id that all agents on its machine share. */
export const MACHINE_FINDING = 'machine';

/** Released coordinators and verifiers know that this code explains no failure. */
const DELAY_FINDING = 'mistimed';
const PHASE_ORDER = [
  'totalUs',
  'resolveUs',
  'connectUs',
  'tlsUs',
  'processingUs',
  'transferUs',
] as const;

/** The same phases at their least and at their longest. */
export interface Bounds {
  readonly least: Phases;
  readonly most: Phases;
}

/**
 * `all` are the bounds of an attempt, and then those of each step. The values `us`, joined, say by how much each phase
 * may have been longer: numbers in `PHASE_ORDER`, and a comma before each step. Null if nothing may have been longer.
 */
export function describeDelays(all: readonly Bounds[]): Finding | null {
  if (all.every(({ least, most }) => most.totalUs <= least.totalUs)) return null;
  const lines = all.map(({ least, most }) =>
    PHASE_ORDER.map((name) => Math.max(0, (most[name] ?? 0) - (least[name] ?? 0))).join(' '),
  );
  const us = lines.join().match(/.{1,300}/g) ?? [];
  return { code: DELAY_FINDING, detail: 'the target may have taken longer', values: { us } };
}

/** Such a finding explains no failure. */
export const explainsNothing = ({ code }: Pick<Finding, 'code'>): boolean =>
  code === MACHINE_FINDING || code === DELAY_FINDING || code === KEY_EXCHANGE_FINDING;

type Delayed = Timed & Pick<Result, 'selfCheck'>;

/** A line for the attempt, and one for each step. */
function listDelays({ findings, selfCheck }: Delayed): string[] {
  const values = findings?.find(({ code }) => code === DELAY_FINDING)?.values;
  if (values === undefined) return [];
  if (values['us'] !== undefined) return values['us'].join('').split(',');
  // Agents of 0.11.0 only mark the attempt, or name some steps. Their loop delay is the best measure that they give.
  return values['steps'] === undefined ? [String(selfCheck.loopDelayUs)] : [];
}

function addDelays(least: Phases, line: string | undefined): Phases {
  if (line === undefined) return least;
  const most = { ...least };
  const delays = line.split(' ');
  for (const [i, name] of PHASE_ORDER.entries()) {
    const [us, delay = ''] = [least[name], delays[i]];
    // An agent may sign any text.
    if (us !== null && /^\d{1,10}$/.test(delay)) most[name] = us + Number(delay);
  }
  return most;
}

export const longestPhasesOf = (result: Delayed): Phases =>
  addDelays(result.phases, listDelays(result)[0]);

/** `ping` times its round trips itself. */
export const longestLatencyUsOf = (result: Delayed): number =>
  result.response?.icmp?.meanUs ?? longestPhasesOf(result).totalUs;

export const longestDurationMsOf = (result: Result): number =>
  result.durationMs + Math.round((longestPhasesOf(result).totalUs - result.phases.totalUs) / 1_000);

/** Null if no probe ran, which a result reports as 0. */
export const shownLatencyUsOf = (result: Delayed): number | null =>
  longestLatencyUsOf(result) || null;

/** With their longest times. */
export function listShownSteps(result: Result): Step[] {
  if (result.v === 1 || result.steps === undefined) return [];
  const lines = listDelays(result);
  return result.steps.map((step, i) => ({ ...step, phases: addDelays(step.phases, lines[i + 1]) }));
}

/** A difference within either of these is usual even on an idle machine. */
const USUAL_DELAY = { us: 10_000, share: 0.1 };

export const differMuch = (leastUs: number, longestUs: number): boolean =>
  longestUs - leastUs > Math.max(USUAL_DELAY.us, USUAL_DELAY.share * leastUs);

/** Whether much of the longest time may be the agent's own. */
export const wasAgentBusy = (result: Delayed): boolean =>
  differMuch(leastLatencyUsOf(result), longestLatencyUsOf(result));
