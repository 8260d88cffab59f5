/** Whom the form of an override proposes, to take over and as the backup. */
import type { ShiftResource } from '@trustmonitor/protocol';

const emailsOf = (shifts: readonly ShiftResource[]): string[] =>
  shifts.flatMap(({ people }) => people.flatMap(({ email }) => email ?? []));

interface Stretch {
  readonly from: string;
  readonly until: string;
}

function listCovered(shifts: readonly ShiftResource[], stretch: Stretch): ShiftResource[] {
  const [fromMs, untilMs] = [Date.parse(stretch.from), Date.parse(stretch.until)];
  return shifts.filter(
    ({ from, until }) => Date.parse(from) < untilMs && Date.parse(until) > fromMs,
  );
}

/** `replaced`: whom `person` takes over from. `hasThird`: whether the rotation has somebody else to be next. */
export function findBackups(shifts: readonly ShiftResource[], stretch: Stretch, person: string) {
  const replaced = emailsOf(listCovered(shifts, stretch)).find((email) => email !== person) ?? '';
  const hasThird = emailsOf(shifts).some((email) => email !== person && email !== replaced);
  return { replaced, hasThird };
}

/**
 * The user, or else somebody of the rotation, who is not on call in the stretch, or at least not at its start.
 * Empty if there is nobody among the `known`.
 */
export function proposeCover(
  shifts: readonly ShiftResource[],
  stretch: Stretch,
  { own, known }: { readonly own: string; readonly known: readonly string[] },
): string {
  const covered = listCovered(shifts, stretch);
  const candidates = [own, ...emailsOf(shifts)].filter((email) => known.includes(email));
  const findFree = (some: readonly ShiftResource[]) =>
    candidates.find((email) => !emailsOf(some).includes(email));
  return findFree(covered) ?? findFree(covered.slice(0, 1)) ?? '';
}
