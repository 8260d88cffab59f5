/** The audit report: one finding per check, with a stable code. */
import { gapInWords } from '@trustmonitor/evidence';
import { TrustMonitorError, type IncidentPredicate, type LogGap } from '@trustmonitor/protocol';
import { lostIncidentLine, type LostIncident } from '../log/lost.ts';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { checkLines } from '@trustmonitor/cli-base/output/table';
import { plural } from '@trustmonitor/cli-base/output/words';

/** Every check, in the order in which it is printed; `docs/keys.md` lists the same. */
export const AUDIT_CHECKS = {
  'keyring.chain': 'The served key rings form an unbroken signed chain from the pinned root',
  'log.signature': 'The log signed its newest checkpoint',
  'witness.policy': 'Enough witnesses cosigned it',
  'log.entries': 'Every leaf up to the checkpoint is served',
  'log.root': "The leaves hash to the checkpoint's root",
  'log.tiles': 'Every stored tile matches the leaves',
  'log.leaves': 'Every leaf has the form of a logged document',
  'log.documents': 'Every logged document is served and matches its leaf',
  'log.signers': 'Every document is signed by a key of the key rings, in its role, not revoked',
  'keyring.logged': 'All key ring versions are logged in order',
  'batch.chain': "Each agent's batches form a chain, with none missing or repeated",
  'incident.chain': "Each incident's records form a chain, with none missing",
  'maintenance.chain':
    'Each maintenance window is announced once, and changed only by ending early',
  'report.complete':
    'Each uptime report names every logged incident of its monitor and period, and maintenance as announced',
  'decision.complete':
    'Each decision of the gate names every incident that was open when it was made',
  'monitor.rules': 'Each revision of a monitor has one rule, and its records follow it',
} as const;

/** The last check applies only to `--monitor`. */
const CODES = [
  ...(Object.keys(AUDIT_CHECKS) as (keyof typeof AUDIT_CHECKS)[]),
  'monitor.complete',
] as const;

export type AuditCode = (typeof CODES)[number];

export type AuditedIncident = Pick<IncidentPredicate, 'incident' | 'openedAt' | 'resolvedAt'>;

export interface AuditFinding {
  readonly code: AuditCode;
  readonly ok: boolean;
  /** A summary, or the first faults. */
  readonly detail: string;
  readonly faults: number;
}

export interface AuditReport {
  readonly passed: boolean;
  readonly origin: string | null;
  /** Leaves under the audited checkpoint. */
  readonly size: number | null;
  /** Omits checks that an earlier failure prevented. */
  readonly checks: readonly AuditFinding[];
  /** The gaps that the root has declared, if any. An audit of one monitor lists only its incidents. */
  readonly gaps?: readonly (LogGap & { readonly incidents: readonly LostIncident[] })[];
  /** After a successful `--monitor` audit: all incidents up to the witnessed checkpoint. */
  readonly monitor?: { readonly asOf: string; readonly incidents: readonly AuditedIncident[] };
}

const FAULTS_SHOWN = 3;

/** Keeps only the first faults of each check, so memory stays bounded on a corrupt log. */
export class Findings {
  readonly #passes = new Map<AuditCode, string>();
  readonly #faults = new Map<AuditCode, { count: number; shown: string[] }>();

  /** Completes a check. `detail` is shown unless it had faults. */
  done(code: AuditCode, detail: string): void {
    this.#passes.set(code, detail);
  }

  fault(code: AuditCode, detail: string): void {
    const { count, shown } = this.#faults.get(code) ?? { count: 0, shown: [] };
    if (shown.length < FAULTS_SHOWN) shown.push(detail);
    this.#faults.set(code, { count: count + 1, shown });
  }

  /** Runs a step. If it throws, records a fault and returns null. */
  attempt<T>(code: AuditCode, step: () => T, where = ''): T | null {
    try {
      return step();
    } catch (error) {
      this.fault(code, where + reasonOf(error));
      return null;
    }
  }

  list(): AuditFinding[] {
    return CODES.flatMap((code): AuditFinding[] => {
      const faults = this.#faults.get(code);
      if (faults !== undefined) return [{ code, ok: false, ...detailOf(faults) }];
      const detail = this.#passes.get(code);
      return detail === undefined ? [] : [{ code, ok: true, detail, faults: 0 }];
    });
  }
}

function detailOf({ count, shown }: { count: number; shown: readonly string[] }) {
  const more = count > shown.length ? ` (and ${count - shown.length} more)` : '';
  return { detail: shown.join('; ') + more, faults: count };
}

/** Rethrows programming errors: they are not findings. */
export function reasonOf(error: unknown): string {
  if (error instanceof TrustMonitorError) return error.message;
  throw error;
}

/** One line per check, then the result. */
export function renderAudit(
  { checks, passed, origin, size, monitor, gaps = [] }: AuditReport,
  paint: Paint,
): string {
  const lines = checkLines(checks, paint);
  const failed = checks.filter(({ ok }) => !ok).map(({ code }) => code);
  const end = passed
    ? `${paint('green', 'PASSED:')} ${printable(origin ?? '')}, all ${size ?? 0} leaves${gaps.length === 0 ? '' : `, with ${plural(gaps.length, 'declaration')} of missing entries`}`
    : `${paint('red', 'FAILED:')} ${failed.join(', ')}`;
  const gapLines = gaps.flatMap((gap) => [
    `${paint('yellow', 'Missing entries:')} ${gapInWords(gap)}`,
    ...gap.incidents.map((lost) => `  ${lostIncidentLine(lost)}`),
    '',
  ]);
  return [
    ...lines,
    '',
    ...gapLines,
    ...(monitor === undefined ? [] : incidentLines(monitor)),
    end,
  ].join('\n');
}

function incidentLines({ asOf, incidents }: NonNullable<AuditReport['monitor']>): string[] {
  const lines = incidents.map(
    ({ incident, openedAt, resolvedAt }) =>
      `  ${incident}  ${openedAt}  ${resolvedAt ?? 'ongoing'}`,
  );
  return [`Incidents as of ${asOf}: ${incidents.length}`, ...lines, ''];
}
