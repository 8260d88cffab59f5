export * from './api/index.ts';
export * from './evidence/index.ts';
export * from './messages/index.ts';

export * from './assertion-grammar.ts';
export * from './borrowed.ts';
export * from './channel.ts';
export { CHANNEL_KINDS } from './channels/index.ts';
export * from './check.ts';
export * from './dependencies.ts';
export * from './duration.ts';
export * from './failure.ts';
export * from './filed-monitor.ts';
export * from './log-names.ts';
export * from './maintenance.ts';
export * from './complete-monitor.ts';
export { FIELD_ROWS, MONITOR_FIELDS, usesField, type MonitorField } from './monitor-fields.ts';
export { MonitorDefaults, MonitorInput, MonitorSpec, monitorInputParser } from './monitor-input.ts';
export * from './monitor-names.ts';
export * from './test-run.ts';
export * from './monitor.ts';
export * from './nearest.ts';
export * from './one-off.ts';
export * from './partly-up.ts';
export * from './percent.ts';
export * from './pointer.ts';
export * from './own-region.ts';
export * from './push.ts';
export * from './quorum-rule.ts';
export * from './region-pattern.ts';
export * from './selection.ts';
export * from './selector.ts';
export * from './service.ts';
export * from './shards.ts';
export * from './settings.ts';
export * from './slo.ts';
export * from './slug.ts';
export { looksSecret, secretFieldsIn, secretPartsOf } from './checks/looks-secret.ts';
export * from './status-page.ts';
export * from './status-update.ts';
export * from './weekly-digest.ts';
export * from './subjects.ts';
export * from './text-file.ts';
export * from './text-slips.ts';
export { Instant, formatTimestamp, parseInstant, parseTimestamp } from './time.ts';
export { allowAnyStatus, allowsStatus, compare } from './comparison.ts';
export * from './trace.ts';
export { TrafficAssertion, formatTrafficAssertion } from './traffic-assertion.ts';
export * from './uuid7.ts';
export * from './verdict.ts';
export { describeRegistration } from './registration-words.ts';
export {
  WARNING_LIMITS_MS,
  betterAsWarnings,
  warningKindsFor,
  warningLimitMs,
  type WarningName,
} from './warnings.ts';
export * from './written-monitor.ts';

// These modules are partly internal.
export { AnomalyKind, AnomalyPolicy, anomalyModeOf, anomalyPolicyOf } from './anomalies.ts';
export {
  Assertion,
  Comparison,
  type AssertionList,
  LATENCY_PHASES,
  LatencyPhase,
  TextOperator,
  TLS_VERSIONS,
  JsonLiteral,
  StatusRange,
} from './assertion.ts';
export {
  CheckCommon,
  IpFamily,
  RetryPolicy,
  SecretRef,
  Secrets,
  SentHeaders,
  SentText,
  TlsSettings,
  TlsVersion,
} from './checks/common.ts';
export { firstPageOf } from './checks/browser.ts';
export {
  ARIA_ROLES,
  BROWSER_ACTIONS,
  BrowserCheck,
  LOCATOR_WAYS,
  MAX_BROWSER_STEPS,
  type BrowserAction,
  type BrowserStep,
  type BrowserStepInput,
  type Locator,
} from './checks/browser-schema.ts';
export {
  actionOf,
  browserStepName,
  browserStepsOf,
  isKey,
  locatorOf,
} from './checks/browser-steps.ts';
export { PAGE_METRICS, formatPageMetric, type PageMetric } from './page-metrics.ts';
export { ALSO_REACHED, type Destination } from './checks/destination.ts';
export { CHECK_KINDS } from './checks/index.ts';
export type { Embedded } from './checks/embedded.ts';
export type { CheckFacts, CheckKind } from './checks/kind.ts';
export { DnsCheck, DnsInput } from './checks/dns.ts';
export { DnssecCheck, isInZone, parseTrustAnchor, type TrustAnchor } from './checks/dnssec.ts';
export type { OAuth2 } from './checks/oauth2.ts';
export { UdpCheck } from './checks/udp.ts';
export { GrpcCheck, GrpcInput } from './checks/grpc.ts';
export { HeartbeatCheck } from './checks/heartbeat.ts';
export { HttpAuth, HttpCheck, HttpInput } from './checks/http-schema.ts';
export { HttpProxy } from './checks/proxy.ts';
export { IcmpCheck } from './checks/icmp.ts';
export { JourneyCheck, type JourneyStep, StepInput, stepAt } from './checks/journey.ts';
export { stepWrittenAt } from './checks/complete-journey.ts';
export {
  fillIn,
  formatSaved,
  isSavedName,
  referencesTo,
  soleReference,
  type SavedValue,
} from './checks/saved-values.ts';
export { BUILT_IN_VALUES, type ValueGenerator } from './checks/generated-values.ts';
export { FORM_ACTION, isIdempotent } from './checks/step-flow.ts';
export { lastOriginOf } from './checks/last-request.ts';
export { PluginCheck } from './checks/plugin.ts';
export { DEFAULT_MAX_REDIRECTS, redirectLimitOf } from './checks/redirect-limit.ts';
export { SmtpCheck, SmtpInput } from './checks/smtp.ts';
export { TcpCheck, TcpInput, TcpStep } from './checks/tcp.ts';
export { TlsCheck, TlsCheckInput } from './checks/tls.ts';
export { WebsocketCheck, WebsocketInput } from './checks/websocket.ts';
export {
  ERROR_CATALOGUE,
  TrustMonitorError,
  isTrustMonitorError,
  type ErrorCode,
  type ErrorDetails,
  type FieldError,
} from './errors.ts';
export { parserOf, type Parser } from './parse.ts';
export { cleanText, inputParserOf, writtenText } from './text.ts';
export {
  AlertSeverity,
  HOLD_KINDS,
  QuietHours,
  Routing,
  RoutingInput,
  RoutingResource,
  channelsOf,
  completeRouting,
  routingInputParser,
  writtenRouting,
} from './routing.ts';
export { parseTurn } from './turn.ts';
export { parseRecipient } from './recipient.ts';
export {
  Base64,
  Count,
  Micros,
  Millis,
  Nullable,
  Sha256Hex,
  Slug,
  Strict,
  Timestamp,
  UUID7_PATTERN,
  Uuid7,
} from './schema.ts';
export { certificateProblem } from './connection-problem.ts';
export { ServiceLevel } from './service-level.ts';
export { writtenSlo } from './written-slo.ts';

// Shared input schemas, which the OpenAPI document names.
export { HeadersInput, TextInput, TlsInput } from './checks/input.ts';
export { exposedSecrets, shownValues } from './exposed-secrets.ts';
export { badField, DurationInput, requireTimezone } from './bad-field.ts';
