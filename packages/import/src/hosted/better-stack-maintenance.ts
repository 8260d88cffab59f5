/** The daily maintenance window of a Better Stack monitor or heartbeat. */
import type { AddNote } from '../notes.ts';
import { listOf, textOf, type Fields } from '../values.ts';
import { ianaZone } from './better-stack-zones.ts';

const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

export function windowOf(monitor: Fields, note: AddNote): Fields[] {
  const [from, to] = ['maintenance_from', 'maintenance_to'].map((name) => textOf(monitor[name]));
  if (from === null && to === null) return [];
  const [start, end] = [minutesOf(from), minutesOf(to)];
  const zone = textOf(monitor['maintenance_timezone']) ?? 'UTC';
  const timezone = ianaZone(zone);
  const days = listOf(monitor['maintenance_days']).map((day) => DAYS.indexOf(String(day)));
  if (timezone === undefined || start === null || end === null || start === end) {
    note(`maintenance_from (${zone}) was left out: write it as \`cron\` and \`duration\``);
    return [];
  }
  const on =
    days.length === 0 || days.length === 7 ? '*' : days.toSorted((a, b) => a - b).join(',');
  const minutes = end > start ? end - start : end - start + 1_440;
  const cron = `${start % 60} ${Math.floor(start / 60)} * * ${on}`;
  return [{ cron, duration: `${minutes}m`, timezone, reason: 'Planned maintenance' }];
}

function minutesOf(text: string | null | undefined): number | null {
  const [, hour, minute] = /^(?:.*T)?(\d\d):(\d\d)/.exec(text ?? '') ?? [];
  return hour === undefined ? null : Number(hour) * 60 + Number(minute);
}
