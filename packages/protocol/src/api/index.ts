/** The HTTP API's schemas, one file per resource. */
export * from './account.ts';
export * from './anomalies.ts';
export * from './audit.ts';
export * from './bans.ts';
export * from './bulk.ts';
export * from './demo.ts';
export * from './captures.ts';
export * from './changes.ts';
export * from './channels.ts';
export * from './checks.ts';
export * from './client-removal.ts';
export * from './clients.ts';
export * from './deployments.ts';
export * from './domains.ts';
export * from './key-exchanges.ts';
export * from './drain.ts';
export * from './broker-gateway.ts';
export * from './enrolment.ts';
export * from './ephemeral.ts';
export * from './log-gap.ts';
export * from './events.ts';
export * from './gate.ts';
export * from './history.ts';
export * from './incident-groups.ts';
export * from './incidents.ts';
export * from './live-event-types.ts';
export * from './log.ts';
export * from './maintenance.ts';
export * from './monitor-log.ts';
export * from './monitors.ts';
export { PatchOf } from './patch.ts';
export { RequestTime } from './request-time.ts';
export * from './network.ts';
export * from './agent-upgrade.ts';
export * from './agent-words.ts';
export * from './regions.ts';
export * from './notices.ts';
export * from './page.ts';
export * from './import-owner.ts';
export * from './outage-length.ts';
export * from './owner.ts';
export * from './plan.ts';
export * from './resource-kinds.ts';
export * from './problem.ts';
export * from './rounds.ts';
export * from './session.ts';
export * from './silences.ts';
export * from './report.ts';
export * from './operator.ts';
export * from './sla.ts';
export * from './slos.ts';
export * from './sources.ts';
export * from './on-call.ts';
export * from './status.ts';
export * from './system.ts';
export * from './second-opinion.ts';
export * from './tokens.ts';
export * from './traffic.ts';
export { PingResource } from './pings.ts';
export * from './uptime.ts';
export * from './region-comparison.ts';
export * from './users.ts';
export * from './warnings.ts';
export * from './alerts.ts';
export { GAP_KINDS, GapResource } from './gaps.ts';
export { ChannelSample, ChannelSampleInput } from './channel-sample.ts';
export { EscalationResource, RoutingPreview, RoutingPreviewInput } from './routing-preview.ts';
export {
  explainMember,
  listGroupChanges,
  listResponses,
  measureGroup,
  spanOfGroup,
} from './group-story.ts';
export * from './csv-tables.ts';
export * from './look-back.ts';
export * from './alert-review.ts';
export { Replay, ReplayedOutage, ReplayInput, Tuning } from './replay.ts';
