/**
 * Passes an incident or a warning on to the next step of its escalation now. This changes the router's
 * state under the router's lock, and is no alert event, which an earlier release could not route.
 */
import { escalate, logOf, receiversOf } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import { found } from '../../platform/runtime/input-errors.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { lockIncidents } from '../../platform/store/incidents.ts';
import { noteEscalation } from '../incidents/notes.ts';
import {
  endAlertAck,
  lockAlertTurn,
  raiseAlertTurn,
  selectLatestEvent,
  selectRoutedAlerts,
  upsertAlerts,
} from '../messages/alerts-table.ts';
import { lockSourcesOf, selectWarningPage, upsertWarnings } from '../warnings/warnings-table.ts';
import { readRoutingConfig } from './config.ts';
import { listSubjectKeys } from './subjects-table.ts';

interface EscalateRequest {
  readonly kind: 'incident' | 'warning';
  readonly id: Uuid7;
  /** Other incidents that move on with it, in the same turn. */
  readonly peers?: readonly Uuid7[] | undefined;
  readonly actor: Actor;
  readonly atMs: number;
  /** For an answer to a page: its channel. A late or repeated answer then passes over nobody else. */
  readonly channel?: string | undefined;
}

/** Only `escalated` has changed anything. `not_routed`: it opened a moment ago. */
export type EscalateResult =
  | { readonly outcome: 'escalated'; readonly channels: readonly string[] }
  | { readonly outcome: 'already_escalated' | 'last_step' | 'resolved' | 'not_routed' };

/** Ends an acknowledgement. The caller checks the actor's rights. Throws `not_found`. */
export function escalateAlert(
  database: Database,
  request: EscalateRequest,
): Promise<EscalateResult> {
  const run = request.kind === 'incident' ? escalateIncident : escalateWarning;
  return database.transaction((tx) => run(tx, request));
}

async function escalateIncident(tx: Queryable, request: EscalateRequest): Promise<EscalateResult> {
  const { id, peers = [], actor } = request;
  const incidents = await lockIncidents(tx, [id, ...peers]);
  found(incidents[0] ?? null, `incident ${id}`);
  const open = incidents.filter(({ resolvedAtMs }) => resolvedAtMs === null);
  if (open.length === 0) return { outcome: 'resolved' };
  const { result, moved } = await moveOn(
    tx,
    open.map((one) => one.id),
    request,
  );
  await noteEscalation(
    tx,
    open.filter((one) => moved.has(one.id)),
    actor,
  );
  return result;
}

async function escalateWarning(tx: Queryable, request: EscalateRequest): Promise<EscalateResult> {
  const { id, actor } = request;
  await lockSourcesOf(tx, [id]);
  await lock(tx, 'warnings');
  const warning = found((await selectWarningPage(tx, { id }, 1))[0], `warning ${id}`);
  if (warning.resolvedAt !== null) return { outcome: 'resolved' };
  const { result } = await moveOn(tx, [warning.alertKey], request);
  if (result.outcome !== 'escalated') return result;
  if (warning.acknowledged !== null) await upsertWarnings(tx, [{ ...warning, acknowledged: null }]);
  await insertAudit(tx, { actor, action: 'warning.escalated', subject: id });
  return result;
}

async function moveOn(
  tx: Queryable,
  keys: readonly string[],
  { atMs, channel }: EscalateRequest,
): Promise<{ result: EscalateResult; moved: ReadonlySet<string> }> {
  await lockAlertTurn(tx);
  const stored = [...(await selectRoutedAlerts(tx, keys)).values()].filter(
    ({ over }) => over === null,
  );
  const config = await readRoutingConfig(
    tx,
    atMs,
    stored.flatMap(({ facts }) => listSubjectKeys(facts)),
  );
  const news = await selectLatestEvent(tx, keys);
  // A member that is held, as by its dependency, is still at the first step, and has no say in what comes next.
  const paged = stored.filter((alert) =>
    receiversOf(alert).some((one) => logOf(one).status === 'firing'),
  );
  const results = (paged.length > 0 ? paged : stored).map((alert) =>
    escalate(alert, { atMs, news, channel }, config),
  );
  const escalated = results.filter((one) => one.outcome === 'escalated');
  const moved = new Set(escalated.map(({ alert }) => alert.facts.key));
  if (moved.size === 0) return { result: results[0] ?? { outcome: 'not_routed' }, moved };
  await upsertAlerts(
    tx,
    escalated.map(({ alert }) => alert),
    false,
  );
  await raiseAlertTurn(tx);
  // Also without an acknowledgement, because it wakes the router.
  await endAlertAck(tx, [...moved]);
  const channels = [...new Set(escalated.flatMap((one) => one.channels))];
  return { result: { outcome: 'escalated', channels }, moved };
}
