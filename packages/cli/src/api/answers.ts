/** What the API answers, one parser for each kind of answer. */
import {
  AgentResource,
  AuditResource,
  Channel,
  CheckEvent,
  DeliveryResource,
  DeploymentResource,
  DoraMetrics,
  DrainResource,
  GateDecision,
  HealthResource,
  IncidentDetail,
  IncidentNoteResource,
  IncidentResource,
  JoinTokenResource,
  KeyRingResource,
  MaintenanceResource,
  MonitorResource,
  NoticeResource,
  PageOf,
  PlanResult,
  ProofLinkResource,
  RegionResource,
  RoundResource,
  RoutingResource,
  SignInCode,
  SilenceResource,
  SloDetail,
  SloResource,
  StatusPage,
  StatusPageFiles,
  SystemResource,
  TrustMonitorError,
  parserOf,
} from '@trustmonitor/protocol';
import type { ApiAnswer } from './transport.ts';

/** An answer that does not fit comes from another version of the API: a message misread. */
const MISFIT = 'message.malformed';
export const answers = {
  monitorPages: parserOf(PageOf(MonitorResource), MISFIT),
  monitorParser: parserOf(MonitorResource, MISFIT),
  roundPages: parserOf(PageOf(RoundResource), MISFIT),
  incidentPages: parserOf(PageOf(IncidentResource), MISFIT),
  incidentParser: parserOf(IncidentDetail, MISFIT),
  resolvedParser: parserOf(IncidentResource, MISFIT),
  incidentNoteParser: parserOf(IncidentNoteResource, MISFIT),
  proofLinkParser: parserOf(ProofLinkResource, MISFIT),
  drainParser: parserOf(DrainResource, MISFIT),
  agentPages: parserOf(PageOf(AgentResource), MISFIT),
  noticePages: parserOf(PageOf(NoticeResource), MISFIT),
  sloPages: parserOf(PageOf(SloResource), MISFIT),
  sloParser: parserOf(SloDetail, MISFIT),
  channelPages: parserOf(PageOf(Channel), MISFIT),
  deliveryParser: parserOf(DeliveryResource, MISFIT),
  deliveryPages: parserOf(PageOf(DeliveryResource), MISFIT),
  deploymentParser: parserOf(DeploymentResource, MISFIT),
  deploymentPages: parserOf(PageOf(DeploymentResource), MISFIT),
  doraParser: parserOf(DoraMetrics, MISFIT),
  decisionParser: parserOf(GateDecision, MISFIT),
  decisionPages: parserOf(PageOf(GateDecision), MISFIT),
  auditPages: parserOf(PageOf(AuditResource), MISFIT),
  routingParser: parserOf(RoutingResource, MISFIT),
  silencePages: parserOf(PageOf(SilenceResource), MISFIT),
  silenceParser: parserOf(SilenceResource, MISFIT),
  maintenancePages: parserOf(PageOf(MaintenanceResource), MISFIT),
  maintenanceParser: parserOf(MaintenanceResource, MISFIT),
  regionPages: parserOf(PageOf(RegionResource), MISFIT),
  joinTokenParser: parserOf(JoinTokenResource, MISFIT),
  keyRingParser: parserOf(KeyRingResource, MISFIT),
  checkEventParser: parserOf(CheckEvent, MISFIT),
  statusPagePages: parserOf(PageOf(StatusPage), MISFIT),
  statusPageParser: parserOf(StatusPage, MISFIT),
  statusPageFilesParser: parserOf(StatusPageFiles, MISFIT),
  signInCodeParser: parserOf(SignInCode, MISFIT),
  systemParser: parserOf(SystemResource, MISFIT),
  healthParser: parserOf(HealthResource, MISFIT),
} as const;

const parser = parserOf(PlanResult, 'message.malformed');

/** Throws `message.malformed` for an answer of another shape. */
export function parseChanges({ bytes }: ApiAnswer): PlanResult {
  try {
    return parser.parseJson(new TextDecoder().decode(bytes), 'the answer');
  } catch (cause) {
    throw new TrustMonitorError('message.malformed', 'the API answered with no list of changes', {
      where: '/changes',
      hint: 'the server and this command may be different versions',
      cause,
    });
  }
}
