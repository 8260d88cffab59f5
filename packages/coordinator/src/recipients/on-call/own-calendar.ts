/** Each person's shifts as a calendar, at an address that only they know. */
import { writeCalendar } from '../../platform/runtime/icalendar.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { CALENDAR } from './calendar-reader.ts';
import { findPerson, loadPeople, type Person } from './people.ts';
import { selectRotations } from './rotations-table.ts';
import { nameOf, shiftsOf } from './schedule.ts';
import { claimedId, isSigned, signId } from '../../platform/runtime/signed-id.ts';

const purposeOf = ({ calendarVersion }: Person): string => `on-call calendar ${calendarVersion}`;

export const calendarUrl = (box: SecretBox, publicUrl: string, person: Person): string =>
  `${publicUrl}/calendars/${signId(box, purposeOf(person), person.id)}/on-call.ics`;

/** Null if the address is nobody's. */
export async function calendarAt(db: Queryable, box: SecretBox, secret: string, nowMs: number) {
  const people = await loadPeople(db);
  const person = people.find(({ id }) => id === claimedId(secret));
  if (person === undefined || !isSigned(box, purposeOf(person), secret)) return null;
  const entries = await mapInSlices(await selectRotations(db), (rotation) =>
    shiftsOf(rotation, nowMs - CALENDAR.backMs, nowMs + CALENDAR.aheadMs)
      .filter((shift) => shift.people.some((who) => findPerson(people, who) === person))
      .map(({ fromMs, untilMs }) => ({
        uid: `${rotation.definition.id}-${fromMs}-${person.id}`,
        title: `On call: ${nameOf(rotation)}`,
        fromMs,
        untilMs,
      })),
  );
  return writeCalendar({ product: 'On call', name: 'On call', entries: entries.flat() }, nowMs);
}
