/** What a run prints: its progress, each outcome, and the summary. */
import type { Context } from '@trustmonitor/cli-base/context';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { COLOUR_OF_VERDICT, milliseconds, plural } from '@trustmonitor/cli-base/output/words';
import { formatSpan, longestPhasesOf, type CheckEvent } from '@trustmonitor/protocol';
import { DEMO_LIMIT } from '../../../../platform/output/demo-limit.ts';
import { ALLOW_TARGET, CheckPrinter } from '../print.ts';
import {
  findTarget,
  formatPlace,
  listProblems,
  listUnpassed,
  listVotes,
  nameVerdict,
  readStatus,
  summarize,
  type Outcome,
  type SuiteResult,
} from './outcome.ts';
import type { Checker, PlannedCheck, Suite } from './plan.ts';
import { findFatalError } from './run.ts';
import { listIds } from './select.ts';

export interface OutputOptions {
  readonly json?: boolean | undefined;
  readonly timing?: boolean | undefined;
  /** Whether a report takes standard output. */
  readonly isTaken: boolean;
}

export class SuiteOutput {
  readonly #terminal: Context['terminal'];
  readonly #options: OutputOptions;
  readonly #checker: Checker;
  /** Prints for people, on standard error if programs read standard output. */
  readonly #tell: (line: string) => void;
  readonly #paint: Paint;
  readonly #counts = { all: 0, done: 0, failed: 0 };

  constructor({ terminal }: Context, checker: Checker, options: OutputOptions) {
    const isAside = options.json === true || options.isTaken;
    this.#terminal = terminal;
    this.#checker = checker;
    this.#options = options;
    this.#tell = (line) => (isAside ? terminal.say(line) : terminal.print(line));
    this.#paint = isAside ? terminal.paintStderr : terminal.paint;
  }

  begin({ checks, skipped }: Suite): void {
    for (const [reason, same] of Map.groupBy(skipped, (one) => one.reason))
      this.#terminal.say(`Skipped, as ${reason}: ${listIds(same)}`);
    this.#counts.all = checks.length;
    if (checks.length > 1) this.#terminal.say(`Checking ${plural(checks.length, 'monitor')}`);
  }

  /** Returns a function that prints each event of the check in full. */
  follow(check: PlannedCheck): (event: CheckEvent) => Promise<void> {
    const { json, timing } = this.#options;
    const printer = new CheckPrinter(this.#paint, timing === true, check.body.values);
    return async (event) => {
      const isRefused = event.type === 'check.verdict' && printer.isForbidden;
      if (json === true) this.#printJson(check, event);
      else if (event.type === 'check.started') this.#terminal.say(printer.render(event));
      else this.#tell(printer.render(event, isRefused ? await this.#findRemedy() : undefined));
    };
  }

  /** Prints an outcome whose events have not been printed. */
  add(outcome: Outcome): void {
    const { json, timing } = this.#options;
    const { check, events } = outcome;
    if (json === true) {
      for (const event of events) this.#printJson(check, event);
    } else if (findFatalError(outcome) === undefined) {
      const times = listVotes(outcome).map(({ result }) => longestPhasesOf(result).totalUs);
      const time = times.length === 0 ? '' : milliseconds(Math.max(...times));
      const word = this.#paintVerdict(outcome, 8);
      const printer = new CheckPrinter(this.#paint, true, check.body.values);
      const details = timing === true ? events.map((event) => printer.render(event)) : [];
      this.#tell([`${word}  ${time.padStart(9)}  ${check.id}`, ...details].join('\n'));
    }
    const counts = this.#counts;
    counts.done += 1;
    if (readStatus(outcome) === 'failed') counts.failed += 1;
    this.#terminal.progress(`${counts.done} of ${counts.all} done, ${counts.failed} failed`);
  }

  #printError(outcome: Outcome): void {
    const { check, verdict } = outcome;
    if (this.#options.json !== true || typeof verdict === 'string') return;
    const [message] = listProblems(outcome);
    this.#printJson(check, { type: 'check.error', code: verdict.code, message });
  }

  async mentionMachines({ outcomes }: SuiteResult): Promise<void> {
    if (this.#options.json === true) return;
    const regions = outcomes.flatMap(listVotes).map(({ region }) => region);
    await this.#checker.mentionMachines?.([...new Set(regions)]);
  }

  async end(result: SuiteResult): Promise<void> {
    const unpassed = listUnpassed(result);
    for (const outcome of unpassed) this.#printError(outcome);
    const fatal = unpassed.find((one) => findFatalError(one) !== undefined);
    for (const outcome of unpassed.filter((one) => findFatalError(one) === undefined))
      this.#tell(`\n${this.#describe(outcome)}`);
    if (fatal !== undefined)
      this.#tell(`\n${this.#paint('red', 'error:')} ${printable(listProblems(fatal).join(' '))}`);
    const isForbidden = unpassed
      .flatMap(listVotes)
      .some(({ result: { failure } }) => failure?.class === 'blocked_target');
    if (isForbidden) this.#tell(`\n${await this.#findRemedy()}`);
    const summary = this.#paint(unpassed.length === 0 ? 'green' : 'red', summarize(result));
    this.#tell(`\n${summary} (${formatSpan(Math.round(result.durationMs))})`);
  }

  /** No line begins with a user's text, which a CI runner could take for a command. */
  #describe(outcome: Outcome): string {
    const { check, screenshots } = outcome;
    const name = check.name === check.id ? check.id : `${check.id} (${check.name})`;
    const heading = printable([name, formatPlace(check)].filter(Boolean).join(' at '));
    const target = findTarget(outcome);
    const lines = [
      ...(target === undefined ? [] : [`target: ${target}`]),
      ...listProblems(outcome),
      ...screenshots.map((path) => `screenshot: ${path}`),
    ];
    const body = lines.map((line) => `  ${printable(line)}`);
    return [`${this.#paintVerdict(outcome)}: ${heading}`, ...body].join('\n');
  }

  #paintVerdict(outcome: Outcome, width = 0): string {
    const { verdict } = outcome;
    const colour = typeof verdict === 'string' ? COLOUR_OF_VERDICT[verdict] : 'yellow';
    return this.#paint(colour, nameVerdict(outcome).padEnd(width));
  }

  /** Screenshots are saved as files. */
  #printJson({ id, name, place }: PlannedCheck, event: object): void {
    const monitor = place === null ? {} : { monitor: id, name };
    this.#terminal.print(JSON.stringify({ ...event, screenshot: undefined, ...monitor }));
  }

  async #findRemedy(): Promise<string> {
    return (await this.#checker.isDemo?.()) === true ? DEMO_LIMIT : ALLOW_TARGET;
  }
}
