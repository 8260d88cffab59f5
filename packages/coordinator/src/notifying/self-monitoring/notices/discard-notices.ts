/** Reports permanently lost evidence, which would otherwise be noticed only in a dispute. */
import { DAY_MS, formatTimestamp } from '@trustmonitor/protocol';
import { listSome } from '../../../platform/runtime/text.ts';
import { selectDiscards } from '../../../core/signing/record-chain-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { FiringNotice, Notice } from './notices.ts';

const topic = 'evidence.discarded';

/** It stays open for a day. Its subject is the minute of the last discard, so that a later one is notified too. */
export async function findDiscardNotices(
  database: Queryable,
  open: readonly FiringNotice[],
  nowMs: number,
): Promise<Notice[]> {
  const discards = await selectDiscards(database, nowMs - DAY_MS, nowMs + DAY_MS);
  const last = discards.at(-1);
  if (last === undefined) return [];
  const subject = `${formatTimestamp(last.atMs).slice(0, 16).replace('T', ' ')} UTC`;
  const replaces = open.filter((one) => one.topic === topic).map((one) => one.subject);
  const what = discards.length === 1 ? '1 incident' : `${discards.length} incidents`;
  const monitors = listSome([...new Set(discards.map(({ monitor }) => monitor))]);
  const reasons = [...new Set(discards.map(({ reason }) => reason))].join(', or ');
  const detail = `Signed records of ${what} (${monitors}) were discarded, because ${reasons}`;
  return [{ topic, subject, detail, replaces, blinds: false, isConfirmed: true }];
}
