/** The checks that a run is to make, and what makes them. */
import type { Fault } from '@trustmonitor/import/monitors-file';
import { validateMonitor } from '@trustmonitor/probes/validate';
import {
  checkKindOf,
  monitorInputParser,
  ONE_OFF,
  targetOf,
  type CheckEvent,
  type CheckInput,
} from '@trustmonitor/protocol';

export interface SuiteMonitor {
  readonly id: string;
  readonly name: string;
  readonly group: string | null;
  /** Null for an address on the command line. */
  readonly place: Pick<Fault, 'file' | 'line'> | null;
}

export interface PlannedCheck extends SuiteMonitor {
  readonly body: CheckInput;
  /** Set if `--base-url` has moved the check. */
  readonly preview?: {
    /** The origins that the check must not be redirected back to. */
    readonly replaced: ReadonlySet<string>;
    /** The first address that it opens at a base URL. */
    readonly firstUrl: string | undefined;
  };
}

export interface Suite {
  readonly checks: readonly PlannedCheck[];
  /** Monitors that were selected, but cannot be tested. */
  readonly skipped: readonly (Omit<SuiteMonitor, 'place'> & { readonly reason: string })[];
}

/** Runs checks, from the regions or from this machine. */
export interface Checker {
  readonly check: (body: CheckInput) => AsyncIterable<CheckEvent>;
  readonly isDemo?: () => Promise<boolean>;
  /** Says which of these regions share a machine. */
  readonly mentionMachines?: (regions: readonly string[]) => Promise<void>;
  readonly close?: () => Promise<void>;
}

/** Throws `input.invalid`. The interval only has to exceed any valid timeout. */
export function completeCheck(body: CheckInput): ReturnType<typeof validateMonitor> {
  const input = { ...body, id: ONE_OFF, name: 'One-off check', interval: '1d' };
  return validateMonitor(monitorInputParser.parse(input, 'the check'), {});
}

/** A check that only fetches a page, from the same regions. */
export function fetchOnly(check: PlannedCheck, url: string): PlannedCheck {
  const { regions, timeout } = check.body;
  return {
    ...check,
    body: { url, retries: 0, ...(regions && { regions }), ...(timeout && { timeout }) },
  };
}

/** The URLs that a check opens, in order, or else its target. */
export function listTargets(body: CheckInput): readonly string[] {
  const { check } = completeCheck(body).monitor;
  return checkKindOf(check).urlsOf?.(check) ?? [targetOf(check)];
}
