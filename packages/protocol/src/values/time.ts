/** Instants: milliseconds since the Unix epoch in code, RFC 3339 in messages. */
import type { Timestamp } from '../schema.ts';

/** Formats milliseconds since the epoch as RFC 3339 UTC with three decimals. */
export function formatTimestamp(epochMs: number): Timestamp {
  return new Date(epochMs).toISOString();
}

/** Milliseconds since the epoch; `NaN` for an impossible date that the pattern let through. */
export function parseTimestamp(text: Timestamp): number {
  return Date.parse(text);
}

const PARTS =
  /^(\d{4}-\d{2}-(\d{2}))[Tt ](\d{2}:\d{2})(:\d{2})?(?:[.,](\d+))? ?([Zz]|UTC|[+-]\d{2}(?::?\d{2})?)$/;

/** Milliseconds since the epoch; null for an impossible date or time. */
export function parseInstant(text: string): number | null {
  const match = PARTS.exec(text);
  if (match === null) return null;
  const [, date = '', day, time = '', seconds = ':00', fraction = '0', zone = ''] = match;
  const offset = /^[+-]/.test(zone) ? zone.replace(':', '').padEnd(5, '0') : '+0000';
  const isoZone = `${offset.slice(0, 3)}:${offset.slice(3)}`;
  // Unix time has no leap second.
  const inMinute = seconds === ':60' ? ':59.999' : `${seconds}.${fraction.slice(0, 3)}`;
  const ms = Date.parse(`${date}T${time}${inMinute}${isoZone}`);
  if (seconds === ':60' && (ms + 1) % 86_400_000 !== 0) return null;
  // The 31st of a shorter month would be taken for a day of the next.
  const isDay = new Date(`${date}T00:00:00Z`).getUTCDate() === Number(day);
  return Number.isNaN(ms) || !isDay ? null : ms;
}

/** A live step is signed within this time after its last round. */
const SIGNING_MS = 5_000;

/** When an incident's step happened, for readers. One that agents saw while they were cut off is signed much later. */
export const dateStep = (signedAt: string, decidedAt: string | null = null): string =>
  decidedAt !== null && Date.parse(signedAt) - Date.parse(decidedAt) > SIGNING_MS
    ? decidedAt
    : signedAt;
