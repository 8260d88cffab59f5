/**
 * Shows a watch on stderr, within one screen: each objection once, and a line of progress that says what is missing.
 * A terminal redraws that line, and a CI log gets it from time to time.
 */
import {
  GATE_RULES,
  MINUTE_MS,
  formatDuration,
  isAboutWatchedChecks,
  type GateDecision,
  type GatePreview,
  type GateRule,
} from '@trustmonitor/protocol';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { COLOUR_OF_RESULT, TOO_FEW_REQUESTS } from './outcome.ts';
import { describeRequests, describeStage } from './words.ts';

const RULE_WIDTH = Math.max(...GATE_RULES.map(({ length }) => length));
const RESULT_WIDTH = 'unknown'.length;
const MAX_PROGRESS_LINES = 5;

/** What a watch still needs before it can allow. */
export interface Missing {
  readonly ms: number;
  readonly requests: number;
  readonly isWarmingUp: boolean;
}

/** The objections that an override sets aside. */
export interface Waiver {
  readonly waives: (reason: string) => boolean;
  /** The rules that were shown as waived, also by an earlier watch of the same rollout. */
  readonly shown: Set<string>;
}

interface Objection {
  /** Starts with its rule, unless an external policy names none. */
  readonly reason: string;
  readonly rule: GateRule | undefined;
  /** An external policy gives only its reasons. */
  readonly result?: 'failed' | 'unknown';
}

type Answer = GatePreview & Pick<GateDecision, 'override'>;

/** What a rule that is undecided waits for. */
const NEEDS: Readonly<Record<GateRule, string>> = {
  'service.monitored': 'an enabled monitor',
  'monitoring.current': 'a current verdict of every monitor',
  'incidents.open': 'the end of an incident',
  'budget.left': 'data for every SLO',
  'burn.rate': 'data for every SLO',
  'latency.p99': 'a successful check',
  'traffic.errors': 'a clear error rate',
  'traffic.latency': 'a clear p99',
};

export class LiveRules {
  readonly #terminal: Terminal;
  readonly #progressEveryMs: number;
  readonly #waiver: Waiver | undefined;
  readonly #shownKinds = new Set<string>();
  readonly #shownLines = new Set<string>();
  #progressAtMs = 0;

  constructor(terminal: Terminal, timeoutMs: number, waiver?: Waiver) {
    this.#terminal = terminal;
    this.#progressEveryMs = Math.max(MINUTE_MS, timeoutMs / MAX_PROGRESS_LINES);
    this.#waiver = waiver;
  }

  /** `missing` is null for the answer that ends the watch. */
  show(answer: Answer, elapsedMs: number, missing: Missing | null): void {
    const { notes = [], facts, outcome, override } = answer;
    // While the watch goes on, its progress says that requests are too few. A refusal has a better reason.
    const isUndecided = missing === null && outcome === 'indeterminate' && override === undefined;
    const objections = listObjections(answer).filter(
      ({ reason }) => isUndecided || !TOO_FEW_REQUESTS.test(reason),
    );
    const standing = objections.filter(({ reason }) => this.#waiver?.waives(reason) !== true);
    // The last answer says why the watch ends, even if its rule objected in other words before.
    if (missing === null) this.#shownKinds.clear();
    for (const objection of objections) {
      if (standing.includes(objection)) this.#showStanding(objection, elapsedMs);
      else this.#showWaived(objection, elapsedMs);
    }
    // Before the first step is reported, a stage without requests is no sign of a mistake.
    for (const note of facts.traffic?.windowMs === 0 ? [] : notes)
      this.#sayOnce(printable(note), elapsedMs);
    const needs = missing === null ? '' : describeMissing(standing, missing);
    this.#showProgress(needs, answer, elapsedMs);
  }

  showError({ message }: Error, elapsedMs: number): void {
    this.#sayOnce(`No decision, trying again: ${printable(message)}`, elapsedMs);
  }

  /** The monitors that a rule names come and go, and are no news. */
  #showStanding(objection: Objection, elapsedMs: number): void {
    const { reason, rule, result } = objection;
    const kind = [rule ?? reason, result, isAboutWatchedChecks(reason), isLack(reason)].join();
    if (!this.#shownKinds.has(kind)) this.#sayOnce(this.#format(objection, result), elapsedMs);
    this.#shownKinds.add(kind);
  }

  #showWaived(objection: Objection, elapsedMs: number): void {
    const name = objection.rule ?? objection.reason;
    if (this.#waiver?.shown.has(name) === false)
      this.#sayOnce(this.#format(objection, 'waived'), elapsedMs);
    this.#waiver?.shown.add(name);
  }

  #format({ reason, rule }: Objection, word: Objection['result'] | 'waived'): string {
    if (rule === undefined || word === undefined) return printable(reason);
    const colour = word === 'waived' ? 'yellow' : COLOUR_OF_RESULT[word];
    const painted = this.#terminal.paintStderr(colour, word.padEnd(RESULT_WIDTH));
    return `${rule.padEnd(RULE_WIDTH)}  ${painted}  ${printable(reason.slice(`${rule}: `.length))}`;
  }

  /** `needs` is empty at the end. */
  #showProgress(needs: string, { facts: { traffic } }: Answer, elapsedMs: number): void {
    const figures =
      traffic === undefined || traffic.windowMs === 0
        ? []
        : [describeRequests(traffic), describeStage(traffic.own)];
    const texts = [...figures.map((one) => `${needs} Requests: ${one}.`.trimStart()), needs];
    const [whole = ''] = texts;
    const columns = this.#terminal.progressColumns();
    if (needs !== '' && columns !== null) {
      // A line that wraps cannot be redrawn.
      const lines = texts.map((text) => `${formatClock(elapsedMs)}  ${text}`);
      this.#terminal.progress(fitLine(lines, columns - 1));
    } else if (whole !== '' && (needs === '' || elapsedMs >= this.#progressAtMs)) {
      this.#progressAtMs = elapsedMs + this.#progressEveryMs;
      this.#say(whole, elapsedMs);
    }
  }

  /** Figures change with every check, and are no news. */
  #sayOnce(line: string, elapsedMs: number): void {
    const key = line.replaceAll(/\d[\d.hms]*/g, '');
    if (!this.#shownLines.has(key)) this.#say(line, elapsedMs);
    this.#shownLines.add(key);
  }

  #say(line: string, elapsedMs: number): void {
    this.#terminal.say(`${this.#terminal.paintStderr('dim', formatClock(elapsedMs))}  ${line}`);
  }
}

const formatClock = (ms: number): string => new Date(ms).toISOString().slice(14, 19);

const isLack = (reason: string): boolean => reason.includes('not enough data');

function listObjections({ rules, reasons }: GatePreview): Objection[] {
  if (rules.length === 0)
    return reasons.map((reason) => ({
      reason,
      rule: GATE_RULES.find((rule) => reason.startsWith(`${rule}: `)),
    }));
  return rules.flatMap(({ rule, result, detail }) =>
    result === 'failed' || result === 'unknown'
      ? { reason: `${rule}: ${detail}`, rule, result }
      : [],
  );
}

function describeMissing(
  objections: readonly Objection[],
  { ms, requests, isWarmingUp }: Missing,
): string {
  const needs = [
    ms > 0 && `${formatDuration(Math.ceil(ms / 1_000) * 1_000)} of watching`,
    requests > 0 && `${requests} request${requests === 1 ? '' : 's'}`,
    isWarmingUp && 'the end of a warm-up',
    ...objections.map(({ reason, rule }) =>
      isAboutWatchedChecks(reason) ? 'more passed checks' : rule !== undefined && NEEDS[rule],
    ),
  ];
  const parts = [...new Set(needs)].filter((part) => part !== false);
  const last = parts.pop() ?? 'a decision';
  return `Still needs ${parts.length === 0 ? '' : `${parts.join(', ')} and `}${last}.`;
}

/** The first line that fits, or else the last one's first whole clauses. */
function fitLine(lines: readonly string[], width: number): string {
  const fitting = lines.find(({ length }) => length <= width);
  if (fitting !== undefined) return fitting;
  const start = (lines.at(-1) ?? '').slice(0, width);
  return `${/^.*(?=, | and )/.exec(start)?.[0] ?? start.replace(/ ?\S*$/, '')}…`;
}
