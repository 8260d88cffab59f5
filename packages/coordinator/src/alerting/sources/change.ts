/** What people do with sources and their alerts. */
import {
  SOURCE_KIND,
  completeSource,
  type OwnerName,
  type Source,
  type Uuid7,
} from '@trustmonitor/protocol';
import { selectActorNames } from '../../platform/accounts/accounts-table.ts';
import { auditedFields } from '../../platform/resources/index.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { storeSteps, type StepContext } from '../warnings/inbound.ts';
import {
  isFromSource,
  lockSourcesOf,
  selectInboundOf,
  selectOpenInbound,
  selectWarningPage,
  type ListedWarning,
} from '../warnings/warnings-table.ts';
import { newKeyId } from './keys.ts';
import { applySignals, nameSubject, resolve } from './life.ts';
import { TEST_KEY, reportTest } from './own-alerts.ts';
import {
  deleteSource,
  lockSource,
  updateKeyId,
  upsertSource,
  type StoredSource,
} from './sources-table.ts';

interface Acting extends StepContext {
  readonly actor: Actor;
}

const requireFound = (source: StoredSource | null | undefined, id: string): StoredSource =>
  found(source, `source ${id}`, '`trustmonitor sources` lists existing ones.');

export async function writeSource(
  tx: Queryable,
  written: Source,
  stored: StoredSource | null,
  owner: OwnerName | null,
  actor: Actor,
): Promise<void> {
  const definition = completeSource(written, stored?.definition ?? null);
  const [before, after] = [stored && digestOfState(stored.definition), digestOfState(definition)];
  if (before === after) return;
  await upsertSource(tx, { definition, owner, keyId: newKeyId() });
  const detail = auditedFields(SOURCE_KIND, stored, { definition });
  const subject = definition.id;
  await insertAudit(tx, { actor, action: 'source.written', subject, detail, before, after });
}

/** Resolves its open alerts, since nothing else would. */
export async function dropSource(tx: Queryable, { definition }: StoredSource, acting: Acting) {
  const [{ id }, { actor, atMs }] = [definition, acting];
  await deleteSource(tx, id);
  const open = await selectInboundOf(tx, id);
  await storeSteps(
    tx,
    open.map((one) => resolve(one, `source ${id} was deleted`, atMs)),
    acting,
  );
  const detail = auditedFields(SOURCE_KIND, { definition }, null);
  const before = digestOfState(definition);
  await insertAudit(tx, { actor, action: 'source.deleted', subject: id, detail, before });
}

export function rotateKey(database: Database, id: string, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    requireFound(await lockSource(tx, { id }), id);
    await updateKeyId(tx, id, newKeyId());
    await insertAudit(tx, { actor, action: 'source.key_rotated', subject: id });
  });
}

/** Returns the alert's id. It is no sign of life, since the sender takes no part. */
export function raiseTest(database: Database, id: string, acting: Acting): Promise<Uuid7> {
  const { actor } = acting;
  return database.transaction(async (tx) => {
    const { definition } = requireFound(await lockSource(tx, { id }), id);
    // Repeating an open alert would notify nobody.
    const end = { action: 'resolve', key: TEST_KEY, resolution: 'another test began' } as const;
    await applySignals(tx, definition, [end], acting);
    await applySignals(tx, definition, [reportTest(definition, actor.name)], acting);
    await insertAudit(tx, { actor, action: 'source.tested', subject: id });
    const [alert] = (await selectOpenInbound(tx, [nameSubject(definition, TEST_KEY)])).values();
    return found(alert, 'test alert').id;
  });
}

/** For an alert whose sender reports no recovery. It opens again if the sender repeats it. */
export function resolveManually(
  database: Database,
  id: Uuid7,
  acting: Acting,
): Promise<ListedWarning> {
  const { actor, atMs } = acting;
  return database.transaction(async (tx) => {
    await lockSourcesOf(tx, [id]);
    const known = found((await selectWarningPage(tx, { id }, 1))[0], `warning ${id}`);
    if (!isFromSource(known)) {
      const hint =
        "A monitor's warning resolves when its checks no longer see it. Acknowledge it instead.";
      throw invalidInput('/id', 'only the alert of a source can be resolved manually', hint);
    }
    if (known.resolvedAt !== null) return known;
    const name = (await selectActorNames(tx, [actor.name])).get(actor.name) ?? actor.name;
    const step = resolve(known, `manually, by ${name}`, atMs);
    await storeSteps(tx, [step], acting);
    await insertAudit(tx, { actor, action: 'warning.resolved', subject: id });
    return { ...known, ...step.warning };
  });
}
