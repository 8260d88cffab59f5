/** Who is on call in each rotation, now and next. */
import { findHandover, type OnCallResource, type ShiftResource } from '@trustmonitor/protocol';
import { shiftTime } from '../recipients/times.ts';

const COLOURS = 6;

export const namesOf = ({ people }: ShiftResource): string =>
  people.length === 0 ? 'Nobody' : people.map(({ name }) => name).join(', ');

/** Sorted, so that a handover changes nobody's colour. */
export function listNames(rotations: readonly OnCallResource[]): string[] {
  const people = rotations.flatMap(({ shifts }) => shifts.flatMap((shift) => shift.people));
  return [...new Set(people.map(({ name }) => name))].toSorted();
}

export const colourOf = (name: string, names: readonly string[]): string =>
  `line-${Math.max(0, names.indexOf(name)) % COLOURS}`;

export const initialsOf = (name: string): string =>
  (name.match(/(?<=^|\s)\S/gu) ?? []).slice(0, 2).join('').toUpperCase();

export function Duty({ rotations }: { readonly rotations: readonly OnCallResource[] }) {
  const names = listNames(rotations);
  return (
    <ul className="duty card" aria-label="Now and next">
      {rotations.map((rotation) => {
        const { id, name, now, next } = rotation;
        const handover = findHandover(rotation);
        return (
          <li key={id}>
            <Turn
              shift={now}
              names={names}
              what={`On call now · ${name}`}
              backup={now.override ? next : null}
            >
              {now.offHours === true ? 'outside its hours' : `until ${shiftTime(now.until)}`}
            </Turn>
            {handover !== null && (
              <Turn shift={handover} names={names} what="Next">
                {`from ${shiftTime(handover.from)}`}
              </Turn>
            )}
          </li>
        );
      })}
    </ul>
  );
}

interface TurnProps {
  readonly shift: ShiftResource;
  readonly names: readonly string[];
  readonly what: string;
  /** Whom an escalation reaches during an override. */
  readonly backup?: ShiftResource | null;
  readonly children: string;
}

function Turn({ shift, names, what, backup = null, children }: TurnProps) {
  const [person] = shift.people;
  const idle = shift.offHours === true ? '' : 'nobody';
  return (
    <div className="turn">
      <span className={`avatar ${person ? colourOf(person.name, names) : idle}`} aria-hidden="true">
        {person ? initialsOf(person.name) : '–'}
      </span>
      <div>
        <p className="muted">{what}</p>
        <b>
          <bdi>{namesOf(shift)}</bdi>
        </b>
        <p className="muted">
          {children}
          {shift.override && ' · override'}
        </p>
        {backup !== null && (
          <p className="muted">
            Backup: <bdi>{namesOf(backup)}</bdi>
          </p>
        )}
      </div>
    </div>
  );
}
