/** The router's model, and the functions that take or return it. */
export { escalate, hasNextStep } from './escalate.ts';
export {
  firstDelayMs,
  listPages,
  listPageTimes,
  nextPageAt,
  reminderAt,
} from './escalation/clock.ts';
export { listRechecks } from './escalation/recheck.ts';
export { forecast, wouldInhibit, type Forecast } from './forecast.ts';
export { mergeInto, splitOff } from './grouping/regroup.ts';
export { listDependencyQuestions } from './holds/dependencies.ts';
export { findSpares } from './holds/spares.ts';
export { judgeWaitingPage, type Owed } from './holds/waiting-page.ts';
export { listResponders, receiversOf, withReceivers, type AlertState } from './model/alert.ts';
export type { GroupState } from './model/message.ts';
export {
  isFiring,
  isListener,
  isPending,
  isResponder,
  lastNotifiedAt,
  type Receiver,
} from './model/receiver.ts';
export { NO_ALERTS, type Routed, type RoutingState } from './model/state.ts';
export { reportReceivers, type ReceiverReport } from './told/report.ts';
export { hasRead } from './told/told.ts';
export { findReceivers } from './receivers/find-receivers.ts';
export {
  announceIncident,
  carryInto,
  asRecovered,
  asUpToDate,
  carryOver,
  withPagerKeys,
  withStoredEvents,
  type CarriedAlert,
} from './stored/carry-over.ts';
export { completeEarlierAlerts } from './stored/earlier-alerts.ts';
export {
  fromStoredAlert,
  fromStoredGroup,
  fromStoredMonitor,
  toStoredAlert,
  toStoredGroup,
  type StoredAlert,
  type StoredGroup,
  type StoredMonitor,
} from './stored/stored-form.ts';
export { finish, route } from './turn/route.ts';
export { Router } from './turn/router.ts';
