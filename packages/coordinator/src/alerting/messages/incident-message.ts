/** The notification about an incident; also the webhook payload. */
import type { SecondOpinionResource, Timestamp, Uuid7, Verdict } from '@trustmonitor/protocol';
import type { Dissent } from '../../platform/store/incidents.ts';

export interface IncidentMessage {
  readonly type:
    | 'incident.opened'
    | 'incident.updated'
    | 'incident.resolved'
    /** Not acknowledged in time, so further channels are notified. */
    | 'incident.escalated'
    | 'incident.reminder'
    | 'incident.acknowledged';
  readonly at: Timestamp;
  readonly incident: Uuid7;
  readonly monitor: { readonly id: string; readonly name: string; readonly target: string };
  readonly verdict: Verdict;
  /** One sentence: what happened and who agrees. */
  readonly summary: string;
  /** The failure that the regions saw. */
  readonly reason: string;
  /** The likely cause in one sentence, if known. */
  readonly cause: string | null;
  /** Whether users' requests fail too; null if there are too few to tell. */
  readonly users: string | null;
  readonly since: Timestamp;
  readonly regionsDown: readonly string[];
  readonly regions: readonly string[];
  /** Present if borrowed places were asked. */
  readonly secondOpinion?: SecondOpinionResource;
  readonly runbook: string | null;
  /** Null if no region reported a failure class. */
  readonly failureClass: string | null;
  /** The regions that did not vote down, and what they saw. */
  readonly dissent: readonly Dissent[];
  /** What changed since these regions last saw it up. */
  readonly changes: readonly string[];
  readonly links: {
    /** Pages of the console: the incident, and its proof. */
    readonly incident: string;
    readonly evidence: string;
    /** The same for programs, as JSON; a token is needed. */
    readonly api?: { readonly incident: string; readonly evidence: string };
    /** The built-in runbook, for monitors without one. */
    readonly runbook: string;
    /** Null without TM_DASHBOARD_URL_TEMPLATE. */
    readonly dashboard: string | null;
  };
  /** The W3C trace id that the deciding round's HTTP probes sent. */
  readonly trace: { readonly id: string; readonly url: string | null } | null;
  /** A command that checks the evidence offline. */
  readonly verify: string;
}
