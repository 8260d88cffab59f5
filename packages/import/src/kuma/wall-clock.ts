/** Converts local times to instants. */

/** Parses `2027-12-01 01:00:00` in a time zone; null for an invalid time or zone. */
export function epochMs(text: string | null, timezone: string): number | null {
  const [, day, time] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d))?/.exec(text ?? '') ?? [];
  const shown = Date.parse(`${day ?? ''}T${time ?? '00:00'}:00Z`);
  if (Number.isNaN(shown)) return null;
  const first = shown - (offsetMs(shown, timezone) ?? 0);
  const offset = offsetMs(first, timezone);
  return offset === null ? null : shown - offset;
}

/** The zone's offset from UTC. */
function offsetMs(ms: number, timezone: string): number | null {
  try {
    const format = new Intl.DateTimeFormat('en-US', {
      timeZone: timezone,
      timeZoneName: 'longOffset',
    });
    const offset = /[+-]\d\d:\d\d/.exec(format.format(ms))?.[0] ?? 'Z';
    return -Date.parse(`1970-01-01T00:00${offset}`);
  } catch {
    return null;
  }
}
