/** The recoveries of notices that were sent without the database, and so have no alert. */
import { channelKindOf } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { findAddressee } from '../../delivery/addressee.ts';
import { selectContinuations } from '../../../messages/carried-table.ts';
import type { FiringNotice } from './notices.ts';
import { isTakenOver } from './unrecorded-table.ts';
import { enqueue } from '../../delivery/enqueue.ts';
import { recoveredMessages, type NoticeMessage } from '../../../messages/kinds/notice.ts';

export async function sendOwedRecoveries(
  tx: Queryable,
  ended: readonly FiringNotice[],
  { nowMs, apiUrl }: { readonly nowMs: number; readonly apiUrl: string },
): Promise<NoticeMessage[]> {
  const sent: NoticeMessage[] = [];
  for (const id of new Set(ended.flatMap(({ channels = [] }) => channels))) {
    const messages = recoveredMessages(await findOwedRecoveries(tx, id, ended), nowMs, apiUrl);
    for (const message of messages) await enqueue(tx, [id], message);
    sent.push(...messages);
  }
  return sent;
}

/**
 * If an incident has continued an outage, its recovery is enough for a phone or a chat. Programs and pagers track the notice by its
 * key. At a pager, the incident takes that key over, and it stays open until the last of its group has recovered.
 */
async function findOwedRecoveries(
  db: Queryable,
  channel: string,
  ended: readonly FiringNotice[],
): Promise<FiringNotice[]> {
  const known = ended.filter(({ channels }) => channels?.includes(channel) === true);
  const addressee = await findAddressee(db, channel);
  if (addressee === null) return known;
  const { perGroup, isPaging } = channelKindOf(addressee.stored.definition.type).traits;
  const isContinued = async (notice: FiringNotice): Promise<boolean> => {
    if (notice.topic !== 'outage.unrecorded') return false;
    if (perGroup === 'each') return isPaging && isTakenOver(db, notice, channel);
    return (await selectContinuations(db, [notice.subject], notice.sinceMs)).length > 0;
  };
  const owed: FiringNotice[] = [];
  for (const notice of known) if (!(await isContinued(notice))) owed.push(notice);
  return owed;
}
