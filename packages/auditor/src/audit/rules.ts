/** Checks that incident records follow their monitor's logged rule. */
import { isRuleOf, MAX_CLOCK_SKEW_MS, regionsOutside, termsOf } from '@trustmonitor/evidence';
import type { IncidentStatement, RuleStatement, UptimePredicate } from '@trustmonitor/protocol';
import type { Findings } from './report.ts';

/** How long a coordinator may take to notice a new revision, and to close the rounds of the old one. */
const GRACE_MS = 3_600_000;

interface LoggedRule {
  readonly terms: string;
  readonly regions: string[];
  readonly atMs: number;
  readonly statement: RuleStatement;
}

export class LoggedRules {
  readonly #findings: Findings;
  /** By monitor and revision. */
  readonly #rules = new Map<string, LoggedRule>();
  readonly #salts = new Map<string, string>();
  #without = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  add(index: number, rule: RuleStatement): void {
    const { monitor, revision, regions, recordedAt, saltDigest } = rule.predicate;
    const name = nameOf(monitor, revision);
    if (this.#rules.has(name)) this.#fault(index, `a second rule for ${name}`);
    if ((this.#salts.get(monitor) ?? saltDigest) !== saltDigest) {
      this.#fault(index, `${name} changes the salt of its markers`);
    }
    this.#salts.set(monitor, saltDigest);
    this.#rules.set(name, {
      terms: termsOf(rule),
      regions,
      atMs: Date.parse(recordedAt),
      statement: rule,
    });
  }

  noteRecord(index: number, record: IncidentStatement): void {
    const { monitor, revision, recordedAt, step } = record.predicate;
    if (step === 'amend') return;
    const name = nameOf(monitor, revision);
    const rule = this.#rules.get(name);
    const replacedMs = this.#rules.get(nameOf(monitor, revision + 1))?.atMs ?? Infinity;
    if (rule === undefined) this.#without += 1;
    else if (rule.terms !== termsOf(record) || regionsOutside(rule, record.predicate).length > 0) {
      this.#fault(index, `the record does not follow the logged rule of ${name}`);
    } else if (replacedMs + GRACE_MS < Date.parse(recordedAt)) {
      this.#fault(index, `the record goes back to ${name}, which had been replaced`);
    }
  }

  /** A report lists each revision as it was logged, up to the last one of its period. */
  addReport(index: number, { monitor, to, history }: UptimePredicate): void {
    const fault = (why: string): void => {
      this.#findings.fault('report.complete', `leaf ${index}: the report ${why}`);
    };
    for (const [i, listed] of (history?.revisions ?? []).entries()) {
      const name = nameOf(monitor, listed.revision);
      const rule = this.#rules.get(name);
      if (rule !== undefined && !isRuleOf(rule.statement, listed)) {
        fault(`lists ${name} differently from its logged rule`);
      }
      const next = nameOf(monitor, listed.revision + 1);
      const isDue = (this.#rules.get(next)?.atMs ?? Infinity) + MAX_CLOCK_SKEW_MS < Date.parse(to);
      if (isDue && history?.revisions[i + 1] === undefined) fault(`leaves out ${next}`);
    }
  }

  finish(): void {
    const detail = `rules logged: ${this.#rules.size}; records without an earlier rule: ${this.#without}`;
    this.#findings.done('monitor.rules', detail);
  }

  #fault(index: number, detail: string): void {
    this.#findings.fault('monitor.rules', `leaf ${index}: ${detail}`);
  }
}

const nameOf = (monitor: string, revision: number): string => `revision ${revision} of ${monitor}`;
