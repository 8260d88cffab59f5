/** Acknowledges a warning, which stops its reminders and escalation until it reaches a higher stage. */
import type { AlertFacts } from '@trustmonitor/alerting';
import { formatTimestamp, type Uuid7 } from '@trustmonitor/protocol';
import { selectActorNames } from '../../platform/accounts/accounts-table.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudits, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { endAlertAck } from '../messages/alerts-table.ts';
import { BURN } from '../messages/as-warning.ts';
import { warningFacts } from '../messages/facts.ts';
import { loadAckEnds } from '../on-call/ack-end.ts';
import { acknowledgeBurn } from './burn.ts';
import { step } from './report.ts';
import {
  selectWarningPage,
  selectWarningsAckedBy,
  upsertWarnings,
  isFromSource,
  lockSourcesOf,
  type ListedWarning,
  type StoredWarning,
} from './warnings-table.ts';
import { inboundFacts, storeSteps, type InboundStep } from './inbound.ts';

interface Acknowledgement {
  readonly ids: readonly Uuid7[];
  readonly note: string | null;
  readonly actor: Actor;
  readonly atMs: number;
  readonly forMs?: number | undefined;
}

/** Only one with `forMs` replaces another, and a resolved warning takes none. Returns those that exist. */
export function acknowledgeWarnings(
  database: Database,
  { ids, note, actor, atMs, forMs }: Acknowledgement,
  apiUrl: string,
): Promise<ListedWarning[]> {
  return database.transaction(async (tx) => {
    const actorName = (await selectActorNames(tx, [actor.name])).get(actor.name);
    const context = { atMs, apiUrl, actorName };
    await lockSourcesOf(tx, ids);
    await lock(tx, 'warnings');
    const findEnd = await loadAckEnds(tx, { atMs, forMs });
    const write = (facts: AlertFacts) => {
      const end = findEnd(facts);
      return {
        by: actor.name,
        at: formatTimestamp(atMs),
        note,
        ...(end && { until: end.toISOString() }),
      };
    };
    const inbound: InboundStep[] = [];
    const done: Uuid7[] = [];
    for (const known of await selectWarningPage(tx, { id: ids, state: 'open' }, ids.length)) {
      if (known.acknowledged !== null && forMs === undefined) continue;
      if (isFromSource(known)) {
        const acknowledged = write(inboundFacts(known));
        inbound.push({ step: 'acknowledged', warning: { ...known, acknowledged } });
      } else if (known.kind === BURN) {
        await acknowledgeBurn(tx, known, write, context);
      } else {
        const monitor = (await selectMonitor(tx, known.monitors[0] ?? ''))?.definition;
        // Its monitor was just deleted, which resolves it.
        if (monitor === undefined) continue;
        const acknowledged = write(warningFacts(monitor, known));
        await step(tx, 'acknowledged', { ...known, acknowledged }, { ...context, monitor });
      }
      done.push(known.id);
    }
    await storeSteps(tx, inbound, context);
    const entry = { actor, action: 'warning.acknowledged', after: digestOfState({ note }) };
    await insertAudits(
      tx,
      done.map((subject) => ({ ...entry, subject })),
    );
    return selectWarningPage(tx, { id: ids }, ids.length);
  });
}

/** Does nothing unless it is open and acknowledged. Throws `not_found`. */
export function unacknowledgeWarning(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    await lockSourcesOf(tx, [id]);
    await lock(tx, 'warnings');
    const known = found((await selectWarningPage(tx, { id }, 1))[0], `warning ${id}`);
    if (known.acknowledged === null || known.resolvedAt !== null) return;
    await takeAcksBack(tx, [known], actor);
  });
}

/** Takes back somebody's acknowledgements of the open warnings that are outside `reach`; null for all. */
export async function endWarningAcksOf(
  tx: Queryable,
  name: string,
  reach: Reach | null,
  actor: Actor,
): Promise<void> {
  const select = async () =>
    (await selectWarningsAckedBy(tx, name)).filter((one) => reach?.has(one) !== true);
  const ids = (await select()).map(({ id }) => id);
  if (ids.length === 0) return;
  await lockSourcesOf(tx, ids);
  await lock(tx, 'warnings');
  const locked = new Set(ids);
  const warnings = (await select()).filter(({ id }) => locked.has(id));
  for (const part of partsOf(warnings)) await takeAcksBack(tx, part, actor);
}

async function takeAcksBack(tx: Queryable, warnings: readonly StoredWarning[], actor: Actor) {
  await upsertWarnings(
    tx,
    warnings.map((known) => ({ ...known, acknowledged: null })),
  );
  await endAlertAck(
    tx,
    warnings.map(({ alertKey }) => alertKey),
  );
  await insertAudits(
    tx,
    warnings.map(({ id }) => ({ actor, action: 'warning.unacknowledged', subject: id })),
  );
}
