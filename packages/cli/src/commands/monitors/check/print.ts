/** Renders the events of a one-off check. */
import {
  findKeyExchange,
  listShownSteps,
  listValueProblems,
  longestPhasesOf,
  showValues,
  warningsOf,
  wasAgentBusy,
  type CheckEvent,
  type CheckInput,
  type Phases,
  type Result,
  type RuledValue,
} from '@trustmonitor/protocol';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import {
  COLOUR_OF_VERDICT,
  COLOUR_OF_VOTE,
  milliseconds,
  warningText,
} from '@trustmonitor/cli-base/output/words';

type Started = Extract<CheckEvent, { type: 'check.started' }>;
type Reported = Extract<CheckEvent, { type: 'check.result' }>;
type Verdict = Extract<CheckEvent, { type: 'check.verdict' }>;

export const ALLOW_TARGET =
  'To allow a private address, add it to TM_ALLOW_TARGETS of the agent, and restart it.';

export class CheckPrinter {
  readonly #paint: Paint;
  readonly #hasTiming: boolean;
  readonly #values: readonly RuledValue[];
  #width = 0;
  /** The final result of each region. */
  readonly #reported: Reported[] = [];

  constructor(paint: Paint, hasTiming: boolean, values: CheckInput['values'] = {}) {
    this.#values = Object.entries(values).map(([name, written]) => {
      const { changes, ...rest } =
        typeof written === 'string' ? { from: written, changes: undefined } : written;
      return { name, ...rest, ...(changes === 'warn' && { changes }) };
    });
    this.#paint = paint;
    this.#hasTiming = hasTiming;
  }

  /** Whether a region may not probe the target. */
  get isForbidden(): boolean {
    return this.#reported.some(({ result }) => result.failure?.class === 'blocked_target');
  }

  /** `remedy`: the advice for a forbidden target. */
  render(event: CheckEvent, remedy = ALLOW_TARGET): string {
    if (event.type === 'check.started') return this.#started(event);
    if (event.type === 'check.result') return this.#result(event);
    if (event.type === 'check.verdict') return this.#verdict(event, remedy);
    return `${event.region.padEnd(this.#width)}  ${this.#paint('dim', 'silent')}   no answer in time: no vote`;
  }

  #started({ target, members, required }: Started): string {
    this.#width = Math.max(...members.map(({ region }) => region.length));
    const names = members.map(({ region }) => region).join(', ');
    return printable(`${target} from ${names}; ${required} must agree`);
  }

  /** `eu-west  up  200  134.2ms`, followed by warnings and, on request, phase timings. */
  #result(event: Reported): string {
    const { region, vote, result } = event;
    if (vote !== null) this.#reported.push(event);
    const word = vote ?? 'retry';
    const colour = vote === null ? 'yellow' : COLOUR_OF_VOTE[vote];
    const timed = longestPhasesOf(result);
    const remark = wasAgentBusy(result) ? ' (the agent was busy)' : '';
    const seen = `${timeColumn(timed)}  ${describeResult(result)}${remark}`;
    const line = `${region.padEnd(this.#width)}  ${this.#paint(colour, word.padEnd(7))}  ${printable(seen)}`;
    const phases = this.#hasTiming ? waterfall(timed, this.#paint) : [];
    const warnings = warningsOf(result).map(
      (warning) => `  ${this.#paint('yellow', printable(warningText(warning)))}`,
    );
    const values = vote === 'up' ? this.#values.flatMap((one) => this.#value(one, result)) : [];
    return [line.trimEnd(), ...this.#steps(result), ...values, ...warnings, ...phases].join('\n');
  }

  #value(value: RuledValue, result: Result): string[] {
    const text = showValues(result, [value.name])[0]?.text ?? '(missing)';
    return [
      `  ${value.name}: ${printable(text)}`,
      ...listValueProblems(result, value).map(
        (one) => `    ${this.#paint('yellow', printable(one))}`,
      ),
    ];
  }

  /** `  sign in   up       200    12.3ms`: requests of a journey, or addresses. */
  #steps(result: Result): string[] {
    const steps = listShownSteps(result);
    const width = Math.max(0, ...steps.map(({ name }) => name.length));
    return steps.map(({ name, outcome, status, phases, failure }) => {
      const word = this.#paint(COLOUR_OF_VOTE[outcome], outcome.padEnd(7));
      const seen = `${String(status ?? '').padEnd(3)} ${timeColumn(phases)}`;
      // The line above has the reason of a result that failed.
      const why =
        failure === null || result.failure !== null ? '' : `  ${printable(failure.detail)}`;
      return `  ${printable(name).padEnd(width)}  ${word}  ${seen}${why}`;
    });
  }

  #verdict({ verdict, required, up, down, abstained }: Verdict, remedy: string): string {
    const counts = [`${up.length} up`, `${down.length} down`, `${abstained.length} without a vote`];
    const summary = counts.filter((text) => !text.startsWith('0 ')).join(', ');
    const isScattered = verdict === 'partial' && up.length === 0 && down.length >= required;
    const rule = `${required} must agree${isScattered ? ' on the step that fails' : ''}`;
    const line = `${this.#paint(COLOUR_OF_VERDICT[verdict], verdict)}: ${summary}; ${rule}`;
    return [...this.#notes(verdict, abstained, remedy), line].join('\n');
  }

  /** Why regions that reported have no vote. */
  #notes(verdict: Verdict['verdict'], abstained: readonly string[], remedy: string): string[] {
    const without = this.#reported.filter(({ region }) => abstained.includes(region));
    const outside = without.flatMap(({ region, vote }) => (vote === 'down' ? [region] : []));
    return [
      ...(outside.length > 0
        ? [`Not counted, as outside the target's private network: ${outside.join(', ')}`]
        : []),
      ...(this.isForbidden && verdict === 'unknown' ? [remedy] : []),
    ];
  }
}

function describeResult(result: Result): string {
  const { response, failure } = result;
  const parts = [
    String(response?.status ?? ''),
    response?.address ?? '',
    findKeyExchange(result) ?? '',
    response?.icmp ? `${response.icmp.received} of ${response.icmp.sent} packets returned` : '',
    failure === null ? '' : `${failure.class}: ${failure.detail}`,
  ];
  return parts.filter((part) => part !== '').join('  ');
}

const BAR_COLUMNS = 40;

/** A bar for each phase, beginning where the one before it ended. */
function waterfall(phases: Phases, paint: Paint): string[] {
  const steps = [
    ['resolve', phases.resolveUs],
    ['connect', phases.connectUs],
    ['tls', phases.tlsUs],
    ['processing', phases.processingUs],
    ['transfer', phases.transferUs],
  ] as const;
  const wholeUs = Math.max(1, phases.totalUs, ...steps.map(([, us]) => us ?? 0));
  const columnOf = (us: number): number =>
    Math.min(BAR_COLUMNS, Math.round((us / wholeUs) * BAR_COLUMNS));
  let startUs = 0;
  return steps.flatMap(([name, us]) => {
    if (us === null) return [];
    const from = columnOf(startUs);
    startUs += us;
    const bar = '█'.repeat(Math.max(1, columnOf(startUs) - from));
    const offset = ' '.repeat(Math.min(from, BAR_COLUMNS - 1));
    return [
      `  ${paint('dim', name.padEnd(10))} ${milliseconds(us).padStart(9)}  ${offset}${paint('cyan', bar)}`,
    ];
  });
}

const timeColumn = ({ totalUs }: Phases): string => milliseconds(totalUs).padStart(9);
