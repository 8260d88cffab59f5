/** The bodies of notifications that other features raise. They are also webhook payloads. */
import type { AnomalyKind, Timestamp, Uuid7, SliStatus, NoticeTopic } from '@trustmonitor/protocol';
import type { Item, Severity, Budget } from '@trustmonitor/alerting';

export interface AnomalyMessage {
  readonly type: 'monitor.anomalous' | 'monitor.normal';
  readonly at: Timestamp;
  readonly since: Timestamp;
  /** The last three describe user traffic: see docs/traffic.md. */
  readonly kind: AnomalyKind | 'traffic' | 'flood' | 'ban';
  readonly monitor: { readonly id: string; readonly name: string; readonly target: string };
  readonly summary: string;
  /** The observed values and the rule that they triggered. */
  readonly reason: string;
  readonly regions: readonly string[];
  readonly runbook: string | null;
  readonly links: {
    readonly baseline: string;
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
  };
}

export interface WarningMessage {
  readonly type: `warning.${Item['step']}`;
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly warning: Uuid7;
  /** The alert's name at receivers that track alerts. */
  readonly key: string;
  readonly kind: string;
  readonly severity: Severity;
  /** One of the monitors that see it. */
  readonly monitor: { readonly id: string; readonly name: string; readonly target: string };
  readonly summary: string;
  readonly reason: string;
  readonly advice: string | null;
  readonly regions: readonly string[];
  readonly runbook: string | null;
  readonly links: {
    readonly warning: string;
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
  };
}

export interface SloMessage {
  readonly type: 'slo.burning' | 'slo.recovered';
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly slo: string;
  readonly name: string;
  readonly sli: SliStatus['sli'];
  /** Null for an SLO of several monitors. */
  readonly monitor: string | null;
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
  /** Null if the SLO was deleted. */
  readonly objective: {
    /** Per cent. */
    readonly target: number;
    /** `30d` */
    readonly window: string;
  } | null;
  /** The pair of windows that is reported; a rate is null where nothing was measured. */
  readonly burn: {
    readonly pair: string;
    readonly long: string;
    readonly short: string;
    readonly longRate: number | null;
    readonly shortRate: number | null;
  };
  /** Null if the SLO was deleted. */
  readonly budget: Omit<Budget, 'leftRatio'> | null;
  readonly links: { readonly slo: string; readonly runbook: string };
}

/** Flagged agents' votes still count; the quorum protects against them. */
export interface FlagMessage {
  readonly type: 'monitoring.agents_flagged';
  readonly at: Timestamp;
  readonly summary: string;
  readonly agents: readonly {
    readonly agent: string;
    /** Share of its recent votes that agreed with the quorum. */
    readonly agreement: number | null;
    /** The monitors that it disagrees on, worst first; empty for forged batches. */
    readonly monitors: readonly string[];
  }[];
  readonly links: { readonly agents: string; readonly runbook: string };
}

/** The notification that monitors have no verdict, or have one again. */
export interface MonitoringMessage {
  readonly type: 'monitoring.unknown' | 'monitoring.restored';
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly summary: string;
  /** How many monitors are unknown now, and the first of those that this message is about. */
  readonly unknown: number;
  readonly monitors: readonly string[];
  /** Regions that did not answer in the rounds that could not be decided. */
  readonly silentRegions: readonly string[];
  readonly links: { readonly agents: string; readonly runbook: string };
}

export interface NoticeMessage {
  readonly type: 'monitoring.failing' | 'monitoring.recovered';
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly topic: NoticeTopic;
  readonly summary: string;
  /** The affected regions, channels or coordinators; empty if the topic has a single instance. */
  readonly subjects: readonly string[];
  readonly links: { readonly notices: string; readonly runbook: string };
}

export const GAP = 'monitoring.gap';

export interface GapMessage {
  readonly type: typeof GAP;
  /** The end of the gap. */
  readonly at: Timestamp;
  readonly since: Timestamp;
  readonly summary: string;
  readonly reason: string | null;
  readonly links: { readonly notices: string; readonly runbook: string };
}
