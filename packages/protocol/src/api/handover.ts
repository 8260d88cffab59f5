/** Who takes over in a rotation. Separate from the schema, so that pages can load it alone. */
import type { OnCallResource, ShiftResource } from './on-call.ts';

/**
 * The next shift of somebody else. During an override `next` is not that: it is whom an escalation
 * reaches meanwhile, which is the backup, and never the person who is replaced.
 */
export function findHandover({
  now,
  next,
  shifts,
}: Pick<OnCallResource, 'now' | 'next' | 'shifts'>): ShiftResource | null {
  if (!now.override) return next;
  const present = new Set(now.people.map(({ name, email }) => email ?? name));
  const isRelief = ({ people }: ShiftResource): boolean =>
    people.some(({ name, email }) => !present.has(email ?? name));
  return shifts.find(isRelief) ?? null;
}
