/** Names the monitors whose commits keep failing. */
import type { Refusal } from '../../../core/loop/refusals.ts';
import { listSome } from '../../../platform/runtime/text.ts';
import { isSame, type FiringNotice, type Notice } from './notices.ts';

/** A coordinator of 0.7.0 could not end a notice of a new topic. */
const KEY = { topic: 'selfcheck.failing', subject: 'storing' } as const;
const MAX_NAMED = 5;

/** One notice for all, because they mostly share their cause. It is notified again for each that it can still name. */
export function refusalNotices(all: readonly Refusal[], open: readonly FiringNotice[]): Notice[] {
  const refusals = all.filter(({ isRepeated }) => isRepeated);
  const [first] = refusals;
  if (first === undefined) return [];
  const names = listSome(
    refusals.map(({ name }) => name),
    MAX_NAMED,
  );
  const detail = `The checks of ${names} cannot be stored, so outages get no incident: ${first.error}`;
  const known = open.find((one) => isSame(one, KEY))?.detail ?? detail;
  const isRenewed =
    refusals.length <= MAX_NAMED && refusals.some(({ name }) => !known.includes(name));
  return [{ ...KEY, detail, blinds: false, isConfirmed: true, isRenewed }];
}
