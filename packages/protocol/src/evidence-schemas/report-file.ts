import Type, { type Static } from 'typebox';
import { Nullable, Strict } from '../schema.ts';
import {
  IncidentEvidence,
  KeyRingEvidence,
  LoggedEnvelope,
  LogTimestamp,
  MAX_AUTHORITIES,
} from './bundle.ts';
import { Envelope } from './envelope.ts';
import { Since5 } from '../evidence-formats.ts';
import { MAX_MAINTENANCE, MAX_REPORTED } from './uptime.ts';

export const REPORT_MEDIA_TYPE = 'application/vnd.trustmonitor.report.v1+json';
/** With witnessed key rings, or `measured-down` downtime. */
export const REPORT_MEDIA_TYPE_V2 = 'application/vnd.trustmonitor.report.v2+json';

/** With incidents of format 3. */
export const REPORT_MEDIA_TYPE_V3 = 'application/vnd.trustmonitor.report.v3+json';

/** With logged rules, time-stamps or an SLA credit. */
export const REPORT_MEDIA_TYPE_V4 = 'application/vnd.trustmonitor.report.v4+json';

/** As format 5 of bundles. */
const REPORT_MEDIA_TYPE_V5 = 'application/vnd.trustmonitor.report.v5+json';

/** As format 6 of bundles. */
const REPORT_MEDIA_TYPE_V6 = 'application/vnd.trustmonitor.report.v6+json';

/** With incidents of format 7, or unobserved time inside an incident, which earlier verifiers would demand as downtime. */
const REPORT_MEDIA_TYPE_V7 = 'application/vnd.trustmonitor.report.v7+json';

/** Indexed by format, from 1. */
export const REPORT_MEDIA_TYPES = [
  REPORT_MEDIA_TYPE,
  REPORT_MEDIA_TYPE_V2,
  REPORT_MEDIA_TYPE_V3,
  REPORT_MEDIA_TYPE_V4,
  REPORT_MEDIA_TYPE_V5,
  REPORT_MEDIA_TYPE_V6,
  REPORT_MEDIA_TYPE_V7,
] as const;

/** An occurrence's plan, and its end if it ended early. */
export const MaintenanceEvidence = Strict({
  plan: LoggedEnvelope,
  end: Nullable(LoggedEnvelope),
});
export type MaintenanceEvidence = Static<typeof MaintenanceEvidence>;

/** A signed uptime statement with its evidence. */
export const ReportFile = Strict({
  mediaType: Type.Enum(REPORT_MEDIA_TYPES),
  /** The statement: see `UptimeStatement`. */
  report: Envelope,
  /** Evidence of each incident that the statement names, in its order. */
  incidents: Type.Array(IncidentEvidence, { maxItems: MAX_REPORTED }),
  /** For each occurrence that the statement names, in its order. */
  maintenance: Type.Optional(Type.Array(MaintenanceEvidence, { maxItems: MAX_MAINTENANCE })),
  /** The rules that the statement's revisions name, in its order. */
  revisionRules: Since5(Type.Array(LoggedEnvelope, { minItems: 1, maxItems: MAX_REPORTED })),
  ...KeyRingEvidence.properties,
  /** c2sp.org/tlog-proof text for `report`; null while the network has no log. */
  tlogProof: Nullable(Type.String({ maxLength: 65_536 })),
  /** Format 4: of `report`. */
  timestamps: Type.Optional(Type.Array(LogTimestamp, { minItems: 1, maxItems: MAX_AUTHORITIES })),
});
export type ReportFile = Static<typeof ReportFile>;
