/** Starts and ends silences. */
import {
  aboutField,
  type SilenceInput,
  type Uuid7,
  TrustMonitorError,
  parseTimestamp,
} from '@trustmonitor/protocol';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable, Database } from '../../platform/store/database.ts';
import { endSilence, insertSilence, selectSilence, type StoredSilence } from './silences-table.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { decideClaim, type Reach } from '../../platform/teams/index.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';

export async function createSilence(
  { database, clock }: { readonly database: Database; readonly clock: Clock },
  body: SilenceInput,
  actor: Actor,
  reach: Reach,
): Promise<StoredSilence> {
  const { match, reason } = body;
  const time = timeOf(body, clock());
  return database.transaction(async (tx) => {
    await shareLock(tx, 'telling');
    const claim = await decideClaim(tx, reach, {
      kind: 'silence',
      selectors: [match],
      where: '/match',
    });
    const stored = await insertSilence(tx, {
      match,
      claim,
      reason,
      ...time,
      createdBy: actor.name,
    });
    await insertAudit(tx, {
      actor,
      action: 'silence.created',
      subject: stored.id,
      detail: { match, until: body.until, reason },
      after: digestOfState(body),
    });
    return stored;
  });
}

export function stopSilence(database: Database, id: Uuid7, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    const { match, reason } = await requireSilence(tx, id);
    if (!(await endSilence(tx, id, actor.name))) return;
    const detail = { match, reason };
    await insertAudit(tx, { actor, action: 'silence.ended', subject: id, detail });
  });
}

/** Throws `input.invalid` unless the end is after both the start and the present. */
function timeOf({ from, until }: SilenceInput, nowMs: number): { startsAt: Date; endsAt: Date } {
  const startsAtMs = from === undefined ? nowMs : parseTimestamp(from);
  const endsAtMs = parseTimestamp(until);
  if (endsAtMs <= Math.max(nowMs, startsAtMs)) {
    const detail = endsAtMs <= nowMs ? 'is over already' : 'is not after from';
    throw new TrustMonitorError('input.invalid', aboutField('/until', detail), {
      where: '/until',
      fields: [{ pointer: '/until', detail }],
      hint: 'Give the time at which notifications should resume.',
    });
  }
  return { startsAt: new Date(startsAtMs), endsAt: new Date(endsAtMs) };
}

export async function requireSilence(db: Queryable, id: Uuid7): Promise<StoredSilence> {
  return found(await selectSilence(db, id), `silence ${id}`);
}
