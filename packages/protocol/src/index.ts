export * from './api/index.ts';
export * from './evidence-schemas/index.ts';
export * from './messages/index.ts';

export { schemaFileOf, SUBJECT_WORDS } from './assertions/assertion-grammar.ts';
export * from './messages/borrowed.ts';
export * from './channel-definitions/channel.ts';
export {
  CONCEALED,
  concealAddresses,
  listAddressSecrets,
  replaceAddressSecrets,
} from './channel-definitions/addresses.ts';
export { isSlackCompatible } from './channel-definitions/chat-webhooks.ts';
export {
  listTemplates,
  MAX_WORDING_CHARS,
  WORDED_MESSAGES,
  WORDING_FIELDS,
  type WordedMessage,
  type Wording,
  type WordingField,
} from './channel-definitions/wording.ts';
export { CHANNEL_KINDS } from './channel-definitions/index.ts';
export * from './check-definitions/check.ts';
export { formatAssertion, parseAssertion } from './check-definitions/assertion-text.ts';
export * from './check-definitions/codec/public.ts';
export type { CheckAssertion } from './assertions/assertion.ts';
export type { CompositeRule } from './check-definitions/composite-rule.ts';
export * from './monitors/dependencies.ts';
export * from './values/duration.ts';
export * from './votes/failure.ts';
export * from './monitors/filed-defaults.ts';
export * from './monitors/filed-monitor.ts';
export * from './monitors/listing.ts';
export * from './evidence-schemas/log-names.ts';
export * from './evidence-schemas/tiebreaker.ts';
export { MAX_ON_CALL_WINDOWS, OnCallWindow } from './resources/hours.ts';
export * from './resources/maintenance.ts';
export * from './api/maintenance-words.ts';
export * from './monitors/complete-monitor.ts';
export { FIELD_ROWS, MONITOR_FIELDS, usesField } from './monitors/fields-and-defaults.ts';
export {
  MonitorDefaults,
  MonitorInput,
  MonitorSpec,
  monitorInputParser,
} from './monitors/monitor-input.ts';
export * from './monitors/judgements.ts';
export { findTargetFlaw } from './monitors/target-flaws.ts';
export * from './monitors/monitor-names.ts';
export * from './api/test-run.ts';
export * from './monitors/monitor.ts';
export * from './values/nearest.ts';
export * from './votes/describe-failure.ts';
export { escapeMarkdown } from './values/markdown.ts';
export { isObject, mapValues, pickBy } from './values/objects.ts';
export * from './messages/one-off.ts';
export * from './messages/partly-up.ts';
export { HTTP_METHODS } from './http-methods.ts';
export * from './messages/latency.ts';
export * from './messages/self-tests.ts';
export * from './values/percent.ts';
export * from './values/qualifiers.ts';
export * from './values/pointer.ts';
export * from './votes/own-region.ts';
export * from './monitors/gap-notes.ts';
export * from './regions/private.ts';
export * from './regions/push.ts';
export * from './votes/required-votes.ts';
export * from './regions/region-pattern.ts';
export * from './selectors/selection.ts';
export * from './selectors/trait-index.ts';
export * from './selectors/selector.ts';
export * from './selectors/service.ts';
export * from './selectors/source.ts';
export * from './monitors/shards.ts';
export * from './parsing/settings.ts';
export * from './resources/slo.ts';
export * from './values/display-name.ts';
export * from './values/slug.ts';
export {
  isListed,
  looksSecret,
  secretFieldsIn,
  secretPartsOf,
} from './check-definitions/looks-secret.ts';
export { withoutCredentials } from './check-definitions/without-credentials.ts';
export * from './resources/client-page.ts';
export * from './resources/page-path.ts';
export * from './resources/page-subscribers.ts';
export * from './resources/status-page.ts';
export * from './resources/status-update.ts';
export * from './api/weekly-digest.ts';
export * from './messages/subjects.ts';
export * from './limits.ts';
export * from './parsing/json.ts';
export * from './parsing/json-scanner.ts';
export * from './values/normalize.ts';
export * from './parsing/text-file.ts';
export * from './parsing/text-slips.ts';
export { dateStep, formatTimestamp, parseInstant, parseTimestamp } from './values/time.ts';
export { Instant, Timezone } from './values/time-schemas.ts';
export { allowAnyStatus, allowsStatus, compare } from './assertions/comparison.ts';
export * from './messages/trace.ts';
export { TrafficAssertion, formatTrafficAssertion } from './assertions/traffic-assertion.ts';
export * from './values/uuid7.ts';
export * from './votes/verdict.ts';
export { fieldWords, valueWords } from './api/field-words.ts';
export {
  AUDIT_CSV,
  describeActor,
  describeAuditEntry,
  matchAuditEntries,
  nameToken,
} from './api/audit-words.ts';
export { describeRegistration } from './api/registration-words.ts';
export {
  WARNING_LIMITS_MS,
  betterAsWarnings,
  warningKindsFor,
  warningLimitMs,
  type WarningName,
} from './monitors/warning-thresholds.ts';
export * from './monitors/written-monitor.ts';

// These modules are partly internal.
export {
  AnomalyKind,
  AnomalyPolicy,
  anomalyModeOf,
  anomalyPolicyOf,
} from './monitors/anomalies.ts';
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
} from './assertions/assertion.ts';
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
} from './check-definitions/common.ts';
export { firstPageOf } from './check-definitions/browser.ts';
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
} from './check-definitions/browser-schema.ts';
export {
  actionOf,
  browserStepName,
  browserStepsOf,
  isKey,
  locatorOf,
} from './check-definitions/browser-steps.ts';
export { PAGE_METRICS, formatPageMetric, type PageMetric } from './assertions/page-metrics.ts';
export { serviceEndpointsOf, serviceTypeOf } from './check-definitions/check.ts';
export { connectionAdviceFor, maskAddress } from './check-definitions/refused-address.ts';
export type { HostAndPort, Service } from './check-definitions/service.ts';
export { tlsModeIn, type TlsMode } from './check-definitions/services/parameters.ts';
export { CONTAINER_SOCKET_PLUGIN } from './check-definitions/services/docker.ts';
export { findKnownVendor, type KnownVendor } from './check-definitions/known-vendors.ts';
export {
  COMPONENTS_FINDING,
  describeVendor,
  LIST_COMPONENTS,
  REGIONS_FINDING,
  VENDOR_FINDING,
} from './messages/vendor-reading.ts';
export { splitHost } from './check-definitions/host-port.ts';
export { takesPings } from './check-definitions/check.ts';
export {
  MEMBERS_FINDING,
  countThreshold,
  findRuleFault,
  isMemberOf,
  tallyMembers,
  type Combinable,
  type MemberState,
} from './monitors/composites.ts';
export { CHECK_KINDS } from './check-definitions/index.ts';
export type { Embedded } from './check-definitions/embedded.ts';
export type { CheckFacts, CheckKind } from './check-definitions/kind.ts';
export { DnsCheck, DnsInput } from './check-definitions/dns.ts';
export {
  DnssecCheck,
  isInZone,
  parseTrustAnchor,
  type TrustAnchor,
} from './check-definitions/dnssec.ts';
export type { OAuth2 } from './check-definitions/oauth2.ts';
export { UdpCheck } from './check-definitions/udp.ts';
export { GrpcCheck, GrpcInput } from './check-definitions/grpc.ts';
export { HeartbeatCheck } from './check-definitions/heartbeat.ts';
export {
  HttpAuth,
  HttpCheck,
  HttpInput,
  type HttpVersion,
} from './check-definitions/http-schema.ts';
export { HttpProxy } from './check-definitions/proxy.ts';
export { IcmpCheck } from './check-definitions/icmp.ts';
export { JourneyCheck, type JourneyStep, StepInput, stepAt } from './check-definitions/journey.ts';
export { stepWrittenAt } from './check-definitions/complete-journey.ts';
export {
  fillIn,
  formatSaved,
  isSavedName,
  referencesTo,
  soleReference,
  type SavedValue,
} from './check-definitions/saved-values.ts';
export { BUILT_IN_VALUES, type ValueGenerator } from './check-definitions/generated-values.ts';
export { FORM_ACTION, isIdempotent } from './check-definitions/step-flow.ts';
export { lastOriginOf } from './messages/last-request.ts';
export { PluginCheck } from './check-definitions/plugin.ts';
export { SmtpCheck, SmtpInput } from './check-definitions/smtp.ts';
export { TcpCheck, TcpInput, TcpStep } from './check-definitions/tcp.ts';
export { TlsCheck, TlsCheckInput } from './check-definitions/tls.ts';
export { WebsocketCheck, WebsocketInput } from './check-definitions/websocket.ts';
export {
  ERROR_CATALOGUE,
  TrustMonitorError,
  faultAt,
  isTrustMonitorError,
  quoteError,
  type ErrorCode,
  type ErrorDetails,
  type FieldError,
  type ActReview,
} from './errors.ts';
export {
  aboutField,
  fieldAt,
  joinParts,
  keepParts,
  type ErrorText,
  type TextPart,
} from './error-text.ts';
export { describeInvalid, listFaults, parserOf, type Parser } from './parsing/parse.ts';
export { MAX_FIELD_ERRORS, limitFieldErrors } from './parsing/field-errors.ts';
export { cleanText, inputParserOf, markUnsafe, writtenText } from './parsing/text.ts';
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
} from './resources/routing.ts';
export { sendReviewed } from './api/ask-first.ts';
export { isTurnLength, parseTurn } from './api/turn.ts';
export {
  GAPS_HEADER,
  ASK_FIRST,
  CONFIRM_GAPS,
  REFUSE_GAPS,
  REFUSE_LOSSES,
  SILENT_LABEL,
  isMeantSilent,
  describeGap,
  isReferenceGap,
} from './api/gap-words.ts';
export { findHandover } from './api/handover.ts';
export { isForbiddenReason, looksPrivate } from './api/private-words.ts';
export {
  ALL_CHANNELS,
  ESCALATION_LABEL,
  EVERYBODY,
  escalationIdOf,
  keepEscalations,
} from './resources/escalation.ts';
export { completeAlert } from './monitors/monitor-alerts.ts';
export { parseRecipient } from './resources/recipient.ts';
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
export { ServiceLevel, requireSloRegions } from './resources/service-level.ts';
export { writtenSlo } from './resources/written-slo.ts';

// Shared input schemas, which the OpenAPI document names.
export { HeadersInput, TextInput, TlsInput } from './check-definitions/input.ts';
export { exposedSecrets, shownValues } from './monitors/exposed-secrets.ts';
export { badField, DurationInput, requireTimezone } from './parsing/bad-field.ts';
export { describeDependents, describeHold } from './api/hold-words.ts';
export * from './api/advice.ts';
export { ago, formatCoarsely, megabytes, plural } from './values/amounts.ts';
export { replaceTimes, replaceTimesOfCause } from './values/times-in-text.ts';
export { isSupportedNats, isVersionAtLeast } from './values/versions.ts';
export { CompositeLogResource } from './api/composite-log.ts';
export { AwaitedJoinsInput, AwaitedJoinsResource, type AwaitedJoin } from './api/vouching.ts';
export {
  describeHttpAnswer,
  describeHttpError,
  describeHttpStatus,
  describeStepFailure,
} from './api/http-status.ts';
export { DownloadsResource } from './api/downloads.ts';
export { SharingResource } from './api/sharing.ts';
export { parseValueSource, type ValueSource } from './assertions/value-source.ts';
export { CSV_MEDIA_TYPE, formatCsv, formatCsvTable, type CsvColumns } from './api/csv.ts';
export {
  listValues,
  MAX_VALUES,
  readJobValues,
  writeJobValues,
  type MonitorValue,
  type ProbedValue,
  type RuledValue,
} from './monitors/value-fields.ts';
export {
  describeBreach,
  describeValueFlaw,
  listLimits,
  listValueProblems,
} from './messages/value-problems.ts';
export { readNumeral } from './values/numerals.ts';
export { describeTimeToPage, REPLAYED_DAYS } from './monitors/time-to-page.ts';
export { findBackupKey } from './values/backup-key.ts';
