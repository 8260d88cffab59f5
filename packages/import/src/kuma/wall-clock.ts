/** Times as a clock on the wall shows them -> instants. */

/** Parses `2027-12-01 01:00:00` in a time zone; null for an invalid time or zone. */
export function epochMs(text: string | null, timezone: string): number | null {
  const [, day, time] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d))?/.exec(text ?? '') ?? [];
  const shown = Date.parse(`${day ?? ''}T${time ?? '00:00'}:00Z`);
  if (Number.isNaN(shown)) return null;
  const first = shown - (offsetMs(shown, timezone) ?? 0);
  const offset = offsetMs(first, timezone);
  return offset === null ? null : shown - offset;
}

/** How much later the clock of the zone is than that of UTC. */
function offsetMs(ms: number, timezone: string): number | null {
  try {
    const format = new Intl.DateTimeFormat('en-US', {
      timeZone: timezone,
      hourCycle: 'h23',
      ...{ year: 'numeric', month: 'numeric', day: 'numeric' },
      ...{ hour: 'numeric', minute: 'numeric', second: 'numeric' },
    });
    const parts = new Map(
      format.formatToParts(new Date(ms)).map(({ type, value }) => [type, Number(value)]),
    );
    const of = (name: Intl.DateTimeFormatPartTypes): number => parts.get(name) ?? 0;
    const day = [of('year'), of('month') - 1, of('day')] as const;
    return Date.UTC(...day, of('hour'), of('minute'), of('second')) - ms;
  } catch {
    return null;
  }
}
