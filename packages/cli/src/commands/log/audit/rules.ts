/** Checks that incident records follow their monitor's logged rule. */
import { regionsOutside, termsOf } from '@trustmonitor/evidence';
import type { IncidentStatement, RuleStatement } from '@trustmonitor/protocol';
import type { Findings } from './report.ts';

/** How long a coordinator may take to notice a new revision, and to close the rounds of the old one. */
const GRACE_MS = 3_600_000;

interface LoggedRule {
  readonly terms: string;
  readonly regions: string[];
  readonly atMs: number;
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
    this.#rules.set(name, { terms: termsOf(rule), regions, atMs: Date.parse(recordedAt) });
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

  finish(): void {
    const detail = `rules logged: ${this.#rules.size}; records without an earlier rule: ${this.#without}`;
    this.#findings.done('monitor.rules', detail);
  }

  #fault(index: number, detail: string): void {
    this.#findings.fault('monitor.rules', `leaf ${index}: ${detail}`);
  }
}

const nameOf = (monitor: string, revision: number): string => `revision ${revision} of ${monitor}`;
