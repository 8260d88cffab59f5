/** Every resource of the API. A new one is a `routes.ts` in its feature and a line below. */
import type { ApiContext, Router } from '../http/context.ts';
import type { Guard } from '../http/defence/guard.ts';
import { domainRoutes } from './domain-expiry.ts';
import { alertAnswerRoutes, alertRoutes, firingAlertRoutes } from './alerts/alerts.ts';
import { warningAckRoutes, warningRoutes } from './warnings.ts';
import { auditRoutes } from './audit.ts';
import { banRoutes } from './api-bans.ts';
import { keyExchangeRoutes } from './monitors/key-exchanges.ts';
import { baselineRoutes } from './anomalies.ts';
import { borrowedRoutes } from './second-opinions.ts';
import { clientRoutes } from './monitors/clients.ts';
import { bulkRoutes } from './monitors/bulk.ts';
import { captureRoutes } from './screenshots.ts';
import { channelRoutes } from './alerts/channels.ts';
import { checkRoutes } from './test-runs.ts';
import { consoleRoutes } from './console/routes.ts';
import { deliveryRoutes } from './alerts/deliveries.ts';
import { demoRoutes } from './demo.ts';
import { deploymentRoutes } from './deployments.ts';
import { digestRoutes } from './digest.ts';
import { brokerGatewayRoutes } from './fleet/broker-gateway.ts';
import { credentialRoutes, enrolmentRoutes } from './fleet/enrolment.ts';
import { joinTokenRoutes } from './fleet/join-tokens.ts';
import { eventRoutes } from './events.ts';
import { alertReviewRoutes } from './alerts/review.ts';
import { gapRoutes } from './alerts/gaps.ts';
import { gateRoutes } from './deploy-gate.ts';
import { healthRoutes } from './self-monitoring/health.ts';
import { historyRoutes } from './history/history.ts';
import { incidentGroupRoutes } from './incidents/groups.ts';
import { incidentAckRoutes, incidentActionRoutes } from './incidents/actions.ts';
import { incidentRoutes } from './incidents/incidents.ts';
import { installRoutes } from './fleet/install.ts';
import { keyRoutes } from './evidence/keys.ts';
import { logRoutes } from './evidence/log.ts';
import { maintenanceRoutes } from './maintenance.ts';
import { metricsRoutes } from './metrics.ts';
import { monitorLogRoutes } from './evidence/monitor-log.ts';
import { monitorRoutes } from './monitors/monitors.ts';
import { networkRoutes } from './fleet/network.ts';
import { noticeRoutes } from './self-monitoring/notices.ts';
import { pageRoutes } from '../http/reference-pages.ts';
import { pingHistoryRoutes } from './monitors/heartbeats/ping-history.ts';
import { checkNowRoutes } from './monitors/check-now.ts';
import { memberRoutes } from './monitors/members.ts';
import { pingRoutes } from './monitors/heartbeats/pings.ts';
import { planRoutes } from './apply/routes.ts';
import { proofLinkRoutes } from './incidents/proof-links.ts';
import { reportLinkRoutes } from './evidence/report-links.ts';
import { reportEmailRoutes } from './evidence/report-emails.ts';
import { reportRoutes } from './evidence/reports.ts';
import { deletedMonitorRoutes } from './monitors/deleted.ts';
import { revisionRoutes } from './monitors/revisions.ts';
import { lookBackRoutes } from './history/look-back.ts';
import { roundRoutes } from './history/rounds.ts';
import { replayRoutes } from './alerts/replay.ts';
import { routingRoutes } from './alerts/routing.ts';
import { runbookRoutes } from './alerts/runbooks.ts';
import { sessionRoutes } from './sign-in/routes.ts';
import { silenceRoutes } from './alerts/silences.ts';
import { signedResultRoutes } from './evidence/signed-results.ts';
import { operatorRoutes } from './operator.ts';
import { slaRoutes } from './evidence/sla.ts';
import { sloRoutes } from './slo.ts';
import { intakeRoutes } from './sources/intake.ts';
import { sourceRoutes } from './sources/sources.ts';
import { statusPageRoutes } from './status-pages/routes.ts';
import { statusRoutes } from './self-monitoring/status.ts';
import { systemRoutes } from './self-monitoring/system.ts';
import { recoveryRoutes } from './self-monitoring/recovery.ts';
import { tokenRoutes } from './sign-in/tokens.ts';
import { trafficBanRoutes } from './traffic/bans.ts';
import { trafficRoutes } from './traffic/traffic.ts';
import { importedHistoryRoutes } from './history/imported.ts';
import { regionComparisonRoutes } from './history/region-comparison.ts';
import { uptimeRoutes } from './history/uptime.ts';
import { teamRoutes } from './teams.ts';
import { userRoutes } from './people.ts';
import { changeRoutes } from './versions.ts';
import { answerRoutes } from './on-call/answers.ts';
import { onCallRoutes } from './on-call/on-call.ts';
import { ownOnCallRoutes } from './on-call/own.ts';
import { filedChannelRoutes, rotationRoutes } from './on-call/rotations.ts';
import { ackLinkRoutes, calendarLinkRoutes } from './on-call/links.ts';

/** Adds the routes of one resource. */
type Routes = (app: Router, context: ApiContext, guard: Guard) => void;

/**
 * The way to a page, and the probes that would take a coordinator out of service. These wait behind no other request,
 * and their `database` has reserved connections, so they must be quick.
 */
export const URGENT_ROUTES: readonly Routes[] = [
  healthRoutes,
  pingRoutes,
  intakeRoutes,
  alertAnswerRoutes,
  incidentAckRoutes,
  warningAckRoutes,
  firingAlertRoutes,
  ackLinkRoutes,
  answerRoutes,
  brokerGatewayRoutes,
  credentialRoutes,
];

export const ROUTES: readonly Routes[] = [
  metricsRoutes,
  keyRoutes,
  runbookRoutes,
  logRoutes,
  monitorLogRoutes,
  signedResultRoutes,
  monitorRoutes,
  revisionRoutes,
  deletedMonitorRoutes,
  changeRoutes,
  bulkRoutes,
  clientRoutes,
  planRoutes,
  roundRoutes,
  historyRoutes,
  lookBackRoutes,
  importedHistoryRoutes,
  uptimeRoutes,
  regionComparisonRoutes,
  trafficRoutes,
  trafficBanRoutes,
  baselineRoutes,
  keyExchangeRoutes,
  reportRoutes,
  reportLinkRoutes,
  reportEmailRoutes,
  slaRoutes,
  operatorRoutes,
  alertRoutes,
  alertReviewRoutes,
  incidentRoutes,
  incidentActionRoutes,
  incidentGroupRoutes,
  captureRoutes,
  warningRoutes,
  domainRoutes,
  proofLinkRoutes,
  maintenanceRoutes,
  channelRoutes,
  deliveryRoutes,
  digestRoutes,
  deploymentRoutes,
  gateRoutes,
  routingRoutes,
  replayRoutes,
  gapRoutes,
  onCallRoutes,
  ownOnCallRoutes,
  rotationRoutes,
  filedChannelRoutes,
  calendarLinkRoutes,
  silenceRoutes,
  sourceRoutes,
  networkRoutes,
  borrowedRoutes,
  noticeRoutes,
  joinTokenRoutes,
  enrolmentRoutes,
  installRoutes,
  pingHistoryRoutes,
  memberRoutes,
  checkNowRoutes,
  tokenRoutes,
  sessionRoutes,
  userRoutes,
  teamRoutes,
  auditRoutes,
  banRoutes,
  checkRoutes,
  eventRoutes,
  sloRoutes,
  statusRoutes,
  statusPageRoutes,
  systemRoutes,
  recoveryRoutes,
  demoRoutes,
  pageRoutes,
  consoleRoutes,
];
