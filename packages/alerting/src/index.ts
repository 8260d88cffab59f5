export { PHASE_NAMES, changesSince, type Seen } from './changes/changes.ts';
export { causeOf } from './cause/cause.ts';
export {
  describeAddresses,
  describeWorking,
  findCulprit,
  hasFailed,
  nameAddresses,
  tallySightings,
  type Culprit,
  type FailingAddresses,
  type Sighting,
  type Tally,
} from './cause/culprit.ts';
export type { Neighbour, PlannedWork, RegionFinding, Scene, Witness } from './cause/scene.ts';
export { detectFlapping, settleFlapping, type FlapRule, type FlapState } from './flapping.ts';
export { isWorse, SEVERITIES, severityOf, type Severity } from './severity.ts';
export {
  CHANGE_NAMES,
  effectOf,
  type ChangeName,
  type Effect,
} from './monitor-lifecycle/changes.ts';
export {
  closingOf,
  lifeOf,
  type Closing,
  type Life,
  type Meaning,
} from './monitor-lifecycle/life.ts';
export { estimateOf, type Estimate } from './baseline/estimate.ts';
export { estimateOfHour, type HourOfDay } from './baseline/hour.ts';
export type { HourlyEstimate } from './baseline/region.ts';
export {
  UNKNOWN_LATENCY,
  observeRound,
  outliersOf,
  withHourly,
  type AnomalyRules,
  type LatencySample,
  type LatencyState,
} from './baseline/latency.ts';
export { maintenanceOf, type PlannedWindow } from './maintenance/maintenance-of.ts';
export { isReadDifferently, nextJobRun, nextRun, requireRuns } from './cron.ts';
export {
  longestOccurrenceMs,
  nextOccurrence,
  occurrencesFrom,
  requireSchedule,
  type Occurrence,
} from './maintenance/cron-occurrences.ts';
export {
  endBurnAlert,
  burnPairOf,
  burnRatesOf,
  NOT_BURNING,
  stepBurnAlert,
  type BurnAlertState,
  type BurnNews,
  type BurnRates,
  type BurnInput,
  type BurnStep,
} from './slo/burn-alert.ts';
export { FORECAST_SPANS_MS, forecastBurnMs } from './slo/burn-forecast.ts';
export { budgetOf, type Budget } from './slo/budget.ts';
export { BURN_PAIRS, BURN_WINDOWS_MS, type BurnPair, type BurnPairName } from './slo/burn.ts';
export { spendingOf, type BadSlice, type IncidentSpan } from './slo/incidents.ts';
export { addMeasured, indicatorOf, type Measured } from './slo/measured.ts';
export { gridOf, measuredIn, startOf, type Grid } from './slo/windows.ts';
export {
  budgetWords,
  burningWords,
  describeBudgetUse,
  describeShareUsed,
  rateWords,
} from './slo/words.ts';
export {
  doraOf,
  rolloutEndMs,
  type Deployed,
  type Dora,
  type DoraInput,
  type Failure,
  type Figure,
  type Outage,
} from './deployments/dora.ts';
export {
  EMPTY_HISTOGRAM,
  RELATIVE_ERROR,
  boundsOf,
  bucketOf,
  countOf,
  histogramFrom,
  histogramOf,
  mergeHistograms,
  quantile,
  type Histogram,
} from './histogram.ts';
export { interpolatedQuantile, type Bucket } from './gate/quantile.ts';
export { NO_BASELINE, learnMinute, type FloodBaseline } from './flood/baseline.ts';
export { clientName, networkName } from './flood/client-name.ts';
export { FLOOD_ESCALATION, banAfter, doubling, type Ban } from './flood/escalation.ts';
export {
  deservesBan,
  judgeMinute,
  type ClientLoad,
  type Flood,
  type Load,
  type SteppedLoad,
} from './flood/flood.ts';
export {
  banned,
  blame,
  forgiven,
  newCaller,
  type CallerPolicy,
  type CallerState,
} from './flood/offences.ts';
export { brokenWords, type Observed } from './traffic/rules.ts';
export { findHarmedPeriod } from './traffic/harmed-period.ts';
export { usersFound, type UsersFound, type UsersRequests } from './traffic/users.ts';
export { latencyQuantile } from './gate/latencies.ts';
export {
  CLIENT_LEFT,
  countOutcomes,
  isFailure,
  judgeRequest,
  tallyForStage,
  tallyForUsers,
  type RequestCounts,
  type RequestOutcome,
} from './request-outcome.ts';
export {
  completeRequestFacts,
  countMissingRequests,
  isConclusive,
  measureSlowness,
  trafficFacts,
  type RequestFacts,
  type RequestLimits,
  type SpeedComparison,
  type SummedRequests,
} from './gate/request-facts.ts';
export { seemsSlower } from './gate/requests.ts';
export {
  BASELINE_CHECKS,
  weighChecks,
  type ChangedMonitor,
  type CheckFacts,
  type CheckFailure,
  type FailedChecks,
  type PastCheck,
} from './gate/check-facts.ts';
export { conclude, judge, type Conclusion, type PolicyFacts } from './gate/rules.ts';
export {
  CANARY_STAGE,
  DEFAULT_STAGE,
  DEFAULT_STAGES,
  findErrorLimitPpm,
  type StageLimits,
} from './gate/stages.ts';
export { withoutPeople } from './rota/without-people.ts';
export { keepTurn, withOffset } from './rota/keep-turn.ts';
export { FACETS, formOf, type Form } from './shape/form.ts';
export type { Facets } from './shape/facets.ts';
export {
  UNKNOWN_SHAPE,
  observeForms,
  oddFormsOf,
  restoredShape,
  type FormSample,
  type ShapeState,
} from './shape/shape.ts';
export { facetSummariesOf } from './shape/summary.ts';
export { shapeWords } from './shape/words.ts';
export { restoredLatency, type OpenAnomaly, type StoredLatency } from './baseline/restore.ts';
export { summariesOf } from './baseline/summary.ts';
export { latencyWords, middleOf } from './baseline/words.ts';
export { readOverride, readRota } from './rota/read-rotation.ts';
export {
  findNextShift,
  isOffHours,
  nextShift,
  shiftsBetween,
  type Rota,
  type Shift,
  type Span,
} from './rota/shifts-and-handovers.ts';
export { findTurns, type Irregular } from './rota/infer-from-calendar.ts';
export { instantOf, instantOn, wallTimeOf } from './wall-time.ts';
export { isDependent, relate, type Sign } from './incident-groups/relate.ts';
export { writeFullName } from './monitor-lifecycle/full-name.ts';
export { dropPending } from './routing/grouping/batches.ts';
export {
  askDependencies,
  dependentsOf,
  LONGEST_DEPENDENCY_WAIT_MS,
} from './routing/holds/dependencies.ts';
export { MAX_CONFIRMATION_MS } from './routing/holds/explained.ts';
export { CALM, flappingChanges, LASTS_AFTER_MS } from './routing/holds/flapping.ts';
export { STAGES } from './routing/holds/stages.ts';
export { findMute, isMuted } from './routing/holds/suppression.ts';
export type { MonitorMemory } from './routing/model/alert.ts';
export type {
  BurnCauses,
  Callee,
  ChannelFacts,
  Contact,
  DependencyAnswer,
  DependencyQuestion,
  FormerDestination,
  OwnRoute,
  RoutingConfig,
  Silence,
  Subject,
  WatchingComposite,
} from './routing/model/config.ts';
export type { AckScope, AlertChange, AlertFacts } from './routing/model/facts.ts';
export { isLowUrgency, isOutage, isRegionalOutage, readRecordId } from './routing/model/kinds.ts';
export type { Item, ItemStep, OtherMembers, Send, SharedEnd } from './routing/model/message.ts';
export { ruleOf, type Suppression } from './routing/model/receiver.ts';
export type { InheritedAck } from './routing/model/state.ts';
export { maySee, reaches } from './routing/receivers/callees.ts';
export {
  findAckTimeoutMs,
  listNamed,
  listRoutedSteps,
} from './routing/receivers/find-receivers.ts';
export { applyHours, listHoursChanges } from './routing/receivers/route-hours.ts';
export { FIRST_MEMORY_EVENT } from './routing/stored/carry-over.ts';
export { JUST_BEFORE_MS, explainPeriod, type Happening } from './look-back/explain.ts';
export { explainSums, type RegionSum } from './look-back/explain-sums.ts';
export {
  USUAL_MIN_CHECKS,
  isSlowerThanUsual,
  learnStandIn,
  learnUsual,
  leastSlowUs,
  median,
  type Usual,
} from './look-back/usual.ts';
export { hasOnlyChats, readInbox, readSends } from './pages/inboxes.ts';
export {
  findPages,
  PageFinder,
  SAME_PAGE_MS,
  type Inbox,
  type PageNews,
  type Notification,
  type Page,
} from './pages/pages.ts';
export {
  routePast,
  type PastEvent,
  type PastSettings,
  type RoutedPast,
} from './what-if/route-past.ts';
export { findDailySchedule } from './what-if/schedule.ts';
