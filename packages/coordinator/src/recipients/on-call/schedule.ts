/** The shifts of a stored rotation. */
import {
  findNextShift,
  isOffHours,
  keepTurn,
  readRota,
  shiftsBetween,
  withOffset,
  withoutPeople,
  type Rota,
  type Shift,
} from '@trustmonitor/alerting';
import { DAY_MS, type Rotation } from '@trustmonitor/protocol';
import { findPerson, type Person } from './people.ts';
import type { StoredRotation } from './rotations-table.ts';

/** Longer than the longest turn, so that it holds the next one. */
export const AHEAD_MS = 35 * DAY_MS;

function rotaOf(rotation: StoredRotation): Rota {
  const { overrides, ...rota } = readRota(rotation.definition);
  const all = [...overrides, ...rotation.overrides];
  const turns = withOffset(rota.turns, rotation.turnOffset);
  return withoutPeople(
    { ...rota, turns, events: rotation.events, overrides: all },
    rotation.removed,
  );
}

/** The `turnOffset` that the rotation has with a new definition. */
export const findTurnOffset = (
  stored: StoredRotation,
  definition: Rotation,
  nowMs: number,
): number =>
  keepTurn(readRota(stored.definition).turns, readRota(definition).turns, stored.turnOffset, nowMs);

export const shiftsOf = (rotation: StoredRotation, fromMs: number, untilMs: number): Shift[] =>
  shiftsBetween(rotaOf(rotation), fromMs, untilMs);

/** A calendar's names become addresses, because overrides call the same people by those. */
export function withAddresses(rotation: StoredRotation, people: readonly Person[]): StoredRotation {
  const names = [...new Set(rotation.events.map(({ person }) => person))];
  const emails = new Map(names.map((who) => [who, findPerson(people, who)?.email]));
  const events = rotation.events.map((one) => ({
    ...one,
    person: emails.get(one.person) ?? one.person,
  }));
  return { ...rotation, events };
}

export const nextShiftOf = (rotation: StoredRotation, people: readonly Person[], atMs: number) =>
  findNextShift(rotaOf(withAddresses(rotation, people)), atMs);

export const whoIsOn = (rotation: StoredRotation, atMs: number): readonly string[] =>
  shiftsOf(rotation, atMs, atMs + 1)[0]?.people ?? [];

export const isOffHoursAt = (rotation: StoredRotation, atMs: number): boolean =>
  isOffHours(readRota(rotation.definition).hours, { fromMs: atMs, untilMs: atMs + 1 });

export const nameOf = ({ definition }: StoredRotation): string => definition.name ?? definition.id;

/** Those who take turns in it, or whom its calendar names. */
export function membersOf({ definition, events }: StoredRotation, people: readonly Person[]) {
  const named = new Set(definition.people ?? events.map(({ person }) => person));
  return [...named].flatMap((who) => findPerson(people, who) ?? []);
}

export function localTime(atMs: number, { definition: { timezone } }: StoredRotation): string {
  const style = { timeZone: timezone, dateStyle: 'medium', timeStyle: 'short' } as const;
  return `${new Date(atMs).toLocaleString('en-GB', style)} (${timezone})`;
}
