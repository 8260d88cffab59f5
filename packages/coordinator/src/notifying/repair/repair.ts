/**
 * Brings what people were notified of in line with the current votes, after the database has lost commits.
 *
 * An incident is doubted if it disagrees with its alert or its monitor's state (`core/loop/reconcile.ts`), or if a
 * message about it was lost (`sent-pages.ts`). Nothing is sent until the monitor has been checked again:
 *
 *     doubted -- it lasts, and people may believe that it is over --> doubted  paged, and escalates from the start
 *     doubted -- the outage has got another incident ---------------> doubted  only that one escalates
 *     doubted -- its monitor is up, paused or deleted --------------> settled  all who were paged get the recovery
 *
 * So if an opening is lost and the outage gets a new incident, both are resolved when the outage ends.
 */
import {
  findReceivers,
  isPending,
  isResponder,
  receiversOf,
  withReceivers,
  type AlertState,
} from '@trustmonitor/alerting/routing';
import { targetOf, uuid7Time, type Monitor } from '@trustmonitor/protocol';
import { QUIET_HEAD_EVERY_MS } from '../../history/evidence/log/pace.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertDoubts, type Doubt } from '../../platform/store/doubted-incidents.ts';
import { hasRows, polled } from '../../platform/store/has-rows.ts';
import { retireAck } from '../../platform/store/incident-notes-table.ts';
import {
  lockIncident,
  selectIncident,
  type StoredIncident,
} from '../../platform/store/incidents.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { notify } from '../../platform/store/notifications.ts';
import { enqueue } from '../delivery/enqueue.ts';
import {
  insertAlertEvents,
  lockAlertTurn,
  raiseAlertTurn,
  selectAlert,
  upsertAlerts,
} from '../../messages/alerts-table.ts';
import { closingMessageOf, restateIncident } from '../../messages/announce.ts';
import { dropCarried } from '../../messages/carried-table.ts';
import { storedFacts } from '../../messages/facts.ts';
import { readRoutingConfig } from '../routing/config.ts';
import { listSubjectKeys } from '../routing/subjects-table.ts';
import {
  deleteDoubt,
  markPaged,
  selectDisagreements,
  selectDoubts,
  upsertPages,
  type JudgedDoubt,
} from './repair-table.ts';
import { noteRepeatedPages } from './sent-pages.ts';

const COMPARE_EVERY_MS = 60_000;
/** An early check is requested for so long, because the monitor's coordinator may still be reloading. */
const HASTEN_FOR_MS = 12_000;

interface RepairDeps extends TaskDeps {
  readonly apiUrl: string;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
}

export class IncidentRepair extends BackgroundJob<RepairDeps> {
  protected readonly plan = { name: 'repair-incidents', everyMs: 5_000 };
  #comparedAtMs = -Infinity;

  async run(): Promise<void> {
    const { database, clock } = this.deps;
    if (clock() - this.#comparedAtMs >= COMPARE_EVERY_MS) {
      await insertDoubts(database, await selectDisagreements(polled(database)), clock());
      this.#comparedAtMs = clock();
    }
    if (!(await hasRows(database, 'select from doubted_incident'))) return;
    for (const doubt of await selectDoubts(database)) {
      if (this.isStopping) return;
      await this.#settle(doubt).catch((error: unknown) => this.fail(error));
    }
  }

  async #settle(doubt: JudgedDoubt): Promise<void> {
    const { database, onQueued, clock } = this.deps;
    const { finding, monitor, needsPage, sinceMs } = doubt;
    if (finding === 'unchecked' && clock() - sinceMs < HASTEN_FOR_MS) {
      await notify(database, 'hasten', monitor);
    } else if (finding === 'lasts' && needsPage) {
      await database.transaction((tx) => pageAgain(tx, doubt, this.deps));
    } else if (finding === 'replaced') {
      await database.transaction((tx) => endAlertSilently(tx, doubt, clock()));
    } else if (finding === 'over' || finding === 'stopped') {
      await database.transaction((tx) => sendRecoveries(tx, doubt, this.deps));
      onQueued();
    }
  }
}

/** Replaces its alert. An acknowledgement ends, as it may have been meant for an earlier outage. */
async function pageAgain(tx: Queryable, doubt: Doubt, { apiUrl, clock, log }: RepairDeps) {
  const { incident, monitor } = doubt;
  const stored = await lockIncident(tx, incident);
  await lockAlertTurn(tx);
  if (stored?.resolvedAtMs !== null || !(await markPaged(tx, incident))) return;
  await endAlertSilently(tx, doubt, clock());
  await retireAck(tx, incident);
  const definition = (await selectMonitor(tx, monitor))?.definition ?? null;
  const message = restateIncident(stored, clock(), {
    apiUrl,
    runbook: definition?.runbook ?? null,
  });
  await insertAlertEvents(tx, [
    { step: 'opened', facts: storedFacts(stored, definition), message },
  ]);
  log.warn({ incident, monitor }, 'paging an incident again, because it seemed to be over');
}

/** Those who were notified of it still get a recovery, from `sendRecoveries`. */
async function endAlertSilently(tx: Queryable, { incident }: Doubt, atMs: number): Promise<void> {
  await lockAlertTurn(tx);
  const alert = await selectAlert(tx, incident);
  if (alert?.over !== null) return;
  // Older than any message that is known to have been sent.
  const earlier = { incident, sentAtMs: 0, isRecovery: false };
  await upsertPages(
    tx,
    listNotified(alert).map((channel) => ({ ...earlier, channel })),
  );
  await upsertAlerts(tx, [withReceivers({ ...alert, over: { id: alert.newest, atMs } }, [])], true);
  await raiseAlertTurn(tx);
}

/** The router notifies the channels that it knows of, or the first step if nothing is known. The rest is sent here. */
async function sendRecoveries(tx: Queryable, doubt: Doubt, { apiUrl, clock }: RepairDeps) {
  await lockAlertTurn(tx);
  await noteRepeatedPages(tx, doubt.incident, clock());
  const pages = await deleteDoubt(tx, doubt.incident);
  if (pages === null) return;
  await dropCarried(tx, doubt.incident);
  const definition = (await selectMonitor(tx, doubt.monitor))?.definition ?? null;
  const known = (await selectIncident(tx, doubt.incident)) ?? describeLost(doubt, definition);
  const ended = { ...known, resolvedAtMs: clock() };
  const settings = { apiUrl, runbook: definition?.runbook ?? null };
  const message = definition?.enabled
    ? restateIncident({ ...ended, verdict: 'up' }, clock(), settings)
    : closingMessageOf(ended, { by: definition === null ? 'deleted' : 'paused' }, settings);
  const facts = storedFacts({ ...known, verdict: known.kind }, definition);
  const alert = await selectAlert(tx, doubt.incident);
  if (alert === null ? pages.length === 0 : alert.over === null) {
    await insertAlertEvents(tx, [{ step: 'resolved', facts, message }]);
  }
  const routed = listNotified(alert);
  const paged = pages.flatMap(({ channel, isRecovery }) =>
    isRecovery || routed.includes(channel) ? [] : channel,
  );
  const config = await readRoutingConfig(tx, clock(), listSubjectKeys(facts));
  const receivers = findReceivers(facts, config);
  if (alert === null && pages.length === 0) paged.push(...listLaterSteps(receivers, known));
  const declining = receivers.filter(({ onResolve }) => !onResolve);
  const channels = paged.filter((id) => !declining.some(({ channel }) => channel === id));
  if (channels.length > 0) await enqueue(tx, channels, message);
}

/** The steps that became due in an incident which only the witnesses remember. */
function listLaterSteps(
  receivers: ReturnType<typeof findReceivers>,
  { openedAtMs, resolvedAtMs }: StoredIncident,
): string[] {
  const lastedMs = resolvedAtMs === null ? 0 : resolvedAtMs - openedAtMs + QUIET_HEAD_EVERY_MS;
  return receivers
    .filter(isResponder)
    .flatMap(({ afterMs, channel }) => (afterMs > 0 && afterMs <= lastedMs ? channel : []));
}

const listNotified = (alert: AlertState | null): string[] =>
  receiversOf(alert).flatMap((one) => (isPending(one) ? [] : one.channel));

function describeLost(
  { incident: id, monitor }: Doubt,
  definition: Monitor | null,
): StoredIncident {
  const summary = {
    monitorName: definition?.name ?? monitor,
    target: definition === null ? '' : targetOf(definition.check),
    regionsDown: [],
    regions: [],
    reason: 'the checks of this incident were lost when the database went back',
  };
  const openedAtMs = uuid7Time(id);
  return { id, monitor, kind: 'down', verdict: 'down', summary, openedAtMs, resolvedAtMs: null };
}
