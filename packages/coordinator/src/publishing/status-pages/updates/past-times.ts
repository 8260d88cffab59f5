/** The times of an incident that is declared after it began. Pure. */
import { DAY_MS, parseInstant, type DeclaredIncidentInput } from '@trustmonitor/protocol';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { DAYS } from '../view/day-view.ts';

/** A page's first day has begun at least so many days ago. */
const MAX_DAYS = DAYS - 1;

/** Null where no time is given. Throws `input.invalid`. */
export function readPastTimes(
  input: DeclaredIncidentInput,
  nowMs: number,
): { openedAt: Date | null; resolvedAt: Date | null } {
  const openedAt = readPast(input.openedAt, '/openedAt', 'the start', nowMs);
  const resolvedAt = readPast(input.resolvedAt, '/resolvedAt', 'the end', nowMs);
  if (resolvedAt === null) {
    if (openedAt === null || input.phase !== 'resolved') return { openedAt, resolvedAt };
    throw invalidInput(
      '/resolvedAt',
      'the incident is resolved, but has no end',
      'Say when it ended.',
    );
  }
  if (openedAt === null)
    throw invalidInput('/openedAt', 'the incident has an end, but no start', 'Say when it began.');
  if (resolvedAt <= openedAt)
    throw invalidInput('/resolvedAt', 'the end is not after the start', 'Choose a later end.');
  if ((input.phase ?? 'resolved') !== 'resolved')
    throw invalidInput(
      '/phase',
      'an incident with an end is resolved',
      'Leave out the phase or the end.',
    );
  return { openedAt, resolvedAt };
}

function readPast(
  text: string | undefined,
  pointer: string,
  name: string,
  nowMs: number,
): Date | null {
  if (text === undefined) return null;
  const ms = parseInstant(text);
  const refuse = (what: string, hint: string) => invalidInput(pointer, `${name} ${what}`, hint);
  if (ms === null) throw refuse('is not a real date', 'Write a time such as 2026-01-31T12:00Z.');
  if (ms > nowMs)
    throw refuse(
      'is in the future',
      'Check the time and its zone. For planned work, schedule maintenance.',
    );
  if (ms < nowMs - MAX_DAYS * DAY_MS)
    throw refuse(
      'is before the history that a page shows',
      `Choose a time in the last ${MAX_DAYS} days.`,
    );
  return new Date(ms);
}
