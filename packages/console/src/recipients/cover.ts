/** Whom the form of an override proposes. */
import type { ShiftResource } from '@trustmonitor/protocol';

const emailsOf = (shifts: readonly ShiftResource[]): string[] =>
  shifts.flatMap(({ people }) => people.flatMap(({ email }) => email ?? []));

/**
 * The user, or else somebody of the rotation, who is not on call in the stretch, or at least not at its start.
 * Empty if there is nobody among the `known`.
 */
export function proposeCover(
  shifts: readonly ShiftResource[],
  stretch: { readonly from: string; readonly until: string },
  { own, known }: { readonly own: string; readonly known: readonly string[] },
): string {
  const [fromMs, untilMs] = [Date.parse(stretch.from), Date.parse(stretch.until)];
  const covered = shifts.filter(
    ({ from, until }) => Date.parse(from) < untilMs && Date.parse(until) > fromMs,
  );
  const candidates = [own, ...emailsOf(shifts)].filter((email) => known.includes(email));
  const findFree = (some: readonly ShiftResource[]) =>
    candidates.find((email) => !emailsOf(some).includes(email));
  return findFree(covered) ?? findFree(covered.slice(0, 1)) ?? '';
}
