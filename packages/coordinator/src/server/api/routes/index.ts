/** Every resource of the API. A new one is a file here and a line below. */
import type { ApiContext, Router } from '../context.ts';
import type { Guard } from '../defence/guard.ts';
import { domainRoutes } from '../../../domains/routes.ts';
import { warningRoutes } from '../../../warnings/routes.ts';
import { auditRoutes } from './audit.ts';
import { banRoutes } from './bans.ts';
import { baselineRoutes } from './baseline.ts';
import { bulkRoutes } from '../../../monitors/routes/bulk.ts';
import { channelRoutes } from './channels.ts';
import { checkRoutes } from './checks/routes.ts';
import { consoleRoutes } from './console/routes.ts';
import { deliveryRoutes } from './deliveries.ts';
import { deploymentRoutes } from './deployments.ts';
import { digestRoutes } from './digest.ts';
import { enrolmentRoutes } from './enrolment.ts';
import { eventRoutes } from './events/routes.ts';
import { gateRoutes } from './gate.ts';
import { healthRoutes } from './health.ts';
import { historyRoutes } from './history.ts';
import { incidentActionRoutes } from '../../../incidents/routes/actions.ts';
import { incidentRoutes } from '../../../incidents/routes/incidents.ts';
import { installRoutes } from './install.ts';
import { keyRoutes } from './keys.ts';
import { logRoutes } from './log.ts';
import { maintenanceRoutes } from '../../../maintenance/routes.ts';
import { metricsRoutes } from './metrics.ts';
import { monitorLogRoutes } from './monitor-log.ts';
import { monitorRoutes } from '../../../monitors/routes/monitors.ts';
import { networkRoutes } from './network.ts';
import { noticeRoutes } from './notices.ts';
import { pageRoutes } from './pages.ts';
import { pingHistoryRoutes } from './ping-history.ts';
import { pingRoutes } from './pings.ts';
import { planRoutes } from '../../../apply/routes/routes.ts';
import { proofLinkRoutes } from '../../../incidents/routes/proof-links.ts';
import { reportRoutes } from './reports.ts';
import { revisionRoutes } from '../../../monitors/routes/revisions.ts';
import { roundRoutes } from './rounds.ts';
import { routingRoutes } from './routing.ts';
import { runbookRoutes } from './runbooks.ts';
import { sessionRoutes } from './session/routes.ts';
import { silenceRoutes } from './silences.ts';
import { slaRoutes } from './sla.ts';
import { sloRoutes } from '../../../slo/routes.ts';
import { statusPageRoutes } from './status-pages/routes.ts';
import { statusRoutes } from './status.ts';
import { systemRoutes } from './system.ts';
import { tokenRoutes } from './tokens.ts';
import { trafficBanRoutes } from './traffic-bans.ts';
import { trafficRoutes } from './traffic.ts';
import { uptimeRoutes } from './uptime.ts';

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
  bulkRoutes,
  planRoutes,
  roundRoutes,
  historyRoutes,
  uptimeRoutes,
  trafficRoutes,
  trafficBanRoutes,
  baselineRoutes,
  reportRoutes,
  slaRoutes,
  incidentRoutes,
  incidentActionRoutes,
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
  silenceRoutes,
  networkRoutes,
  noticeRoutes,
  enrolmentRoutes,
  installRoutes,
  pingHistoryRoutes,
  pingRoutes,
  tokenRoutes,
  sessionRoutes,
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
