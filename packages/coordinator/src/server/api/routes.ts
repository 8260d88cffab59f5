/** Every resource of the API. A new one is a `routes.ts` in its feature and a line below. */
import type { ApiContext, Router } from './context.ts';
import type { Guard } from './defence/guard.ts';
import { domainRoutes } from '../../domains/routes.ts';
import { warningRoutes } from '../../warnings/routes.ts';
import { auditRoutes } from '../../audit/routes.ts';
import { banRoutes } from '../../api-bans/routes.ts';
import { baselineRoutes } from '../../anomalies/routes.ts';
import { borrowedRoutes } from '../../borrowed/routes.ts';
import { bulkRoutes } from '../../monitors/routes/bulk.ts';
import { captureRoutes } from '../../captures/routes.ts';
import { channelRoutes } from '../../alerts/routes/channels.ts';
import { checkRoutes } from '../../checks/routes.ts';
import { consoleRoutes } from '../console/routes.ts';
import { deliveryRoutes } from '../../alerts/routes/deliveries.ts';
import { deploymentRoutes } from '../../deployments/routes.ts';
import { digestRoutes } from '../../digest/routes.ts';
import { brokerGatewayRoutes } from '../../fleet/routes/broker-gateway.ts';
import { enrolmentRoutes } from '../../fleet/routes/enrolment.ts';
import { eventRoutes } from '../../events/routes.ts';
import { gateRoutes } from '../../gate/routes.ts';
import { healthRoutes } from '../../self-monitoring/routes/health.ts';
import { historyRoutes } from '../../history/routes/history.ts';
import { incidentActionRoutes } from '../../incidents/routes/actions.ts';
import { incidentRoutes } from '../../incidents/routes/incidents.ts';
import { installRoutes } from '../../fleet/routes/install.ts';
import { keyRoutes } from '../../evidence/routes/keys.ts';
import { logRoutes } from '../../evidence/routes/log.ts';
import { maintenanceRoutes } from '../../maintenance/routes.ts';
import { metricsRoutes } from '../../metrics/routes.ts';
import { monitorLogRoutes } from '../../evidence/routes/monitor-log.ts';
import { monitorRoutes } from '../../monitors/routes/monitors.ts';
import { networkRoutes } from '../../fleet/routes/network.ts';
import { noticeRoutes } from '../../self-monitoring/routes/notices.ts';
import { pageRoutes } from './reference-pages.ts';
import { pingHistoryRoutes } from '../../monitors/heartbeats/routes/ping-history.ts';
import { pingRoutes } from '../../monitors/heartbeats/routes/pings.ts';
import { planRoutes } from '../../apply/routes/routes.ts';
import { proofLinkRoutes } from '../../incidents/routes/proof-links.ts';
import { reportLinkRoutes } from '../../evidence/routes/report-links.ts';
import { reportRoutes } from '../../evidence/routes/reports.ts';
import { revisionRoutes } from '../../monitors/routes/revisions.ts';
import { roundRoutes } from '../../history/routes/rounds.ts';
import { routingRoutes } from '../../alerts/routes/routing.ts';
import { runbookRoutes } from '../../alerts/routes/runbooks.ts';
import { sessionRoutes } from '../../sign-in/routes/routes.ts';
import { silenceRoutes } from '../../alerts/routes/silences.ts';
import { slaRoutes } from '../../evidence/routes/sla.ts';
import { sloRoutes } from '../../slo/routes.ts';
import { statusPageRoutes } from '../../status-pages/routes/routes.ts';
import { statusRoutes } from '../../self-monitoring/routes/status.ts';
import { systemRoutes } from '../../self-monitoring/routes/system.ts';
import { tokenRoutes } from '../../sign-in/routes/tokens.ts';
import { trafficBanRoutes } from '../../traffic/routes/bans.ts';
import { trafficRoutes } from '../../traffic/routes/traffic.ts';
import { importedHistoryRoutes } from '../../history/routes/imported.ts';
import { uptimeRoutes } from '../../history/routes/uptime.ts';
import { teamRoutes } from '../../teams/routes.ts';
import { userRoutes } from '../../people/routes.ts';
import { changeRoutes } from '../../changes/routes.ts';
import { onCallRoutes } from '../../on-call/routes/on-call.ts';
import { ownOnCallRoutes } from '../../on-call/routes/own.ts';
import { filedChannelRoutes, rotationRoutes } from '../../on-call/routes/rotations.ts';
import { signedLinkRoutes } from '../../on-call/routes/links.ts';

/** Adds the routes of one resource. */
type Routes = (app: Router, context: ApiContext, guard: Guard) => void;

export const ROUTES: readonly Routes[] = [
  healthRoutes,
  metricsRoutes,
  keyRoutes,
  runbookRoutes,
  logRoutes,
  monitorLogRoutes,
  monitorRoutes,
  revisionRoutes,
  changeRoutes,
  bulkRoutes,
  planRoutes,
  roundRoutes,
  historyRoutes,
  importedHistoryRoutes,
  uptimeRoutes,
  trafficRoutes,
  trafficBanRoutes,
  baselineRoutes,
  reportRoutes,
  reportLinkRoutes,
  slaRoutes,
  incidentRoutes,
  incidentActionRoutes,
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
  onCallRoutes,
  ownOnCallRoutes,
  rotationRoutes,
  filedChannelRoutes,
  signedLinkRoutes,
  silenceRoutes,
  networkRoutes,
  borrowedRoutes,
  noticeRoutes,
  enrolmentRoutes,
  brokerGatewayRoutes,
  installRoutes,
  pingHistoryRoutes,
  pingRoutes,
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
  pageRoutes,
  consoleRoutes,
];
