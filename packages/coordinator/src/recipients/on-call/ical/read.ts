/** Reads shifts from a calendar. Import it lazily. */
import type { Span } from '@trustmonitor/alerting';
import { cleanText } from '@trustmonitor/protocol';
import { Unreadable, type Component } from './components.ts';
import { readPeople, readTitle } from './names.ts';
import { readOccurrences, requireFew, type Period } from './occurrences.ts';

const MAX_NAMED = 10;

/** `skipped` names the events that cannot be read. Throws an error in words for people. */
export async function readShifts(
  file: Buffer,
  period: Period,
  hasAccount: (who: string) => boolean,
): Promise<{ events: Span[]; skipped: string[] }> {
  const { occurrences, skipped } = await readOccurrences(file, period);
  const people = new Map<Component, string[]>();
  for (const event of new Set(occurrences.map((one) => one.event))) {
    try {
      people.set(event, readPeople(event, hasAccount));
      if (people.get(event)?.length === 0) skipped.set(event, 'it names nobody');
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      skipped.set(event, error.message);
    }
  }
  const handovers = new Set(occurrences.map(({ fromMs }) => fromMs));
  const events = occurrences.flatMap(({ event, fromMs, untilMs: exactMs, clockUntilMs }) => {
    // By their exact lengths, back-to-back shifts would leave an hour's gap when the clocks go back.
    const untilMs =
      [exactMs, clockUntilMs].find((ms) => ms > fromMs && handovers.has(ms)) ?? exactMs;
    return (people.get(event) ?? []).map((person) => ({ fromMs, untilMs, person }));
  });
  requireFew(events.length);
  return { events, skipped: describeSkipped(skipped) };
}

/** Latest first. */
function describeSkipped(skipped: ReadonlyMap<Component, string>): string[] {
  const named = [...skipped]
    .map(([event, why]) => {
      const day = /^(\d{4})(\d\d)(\d\d)/.exec(event.text('DTSTART'))?.slice(1).join('-') ?? '';
      return { event, why, day };
    })
    .sort((a, b) => b.day.localeCompare(a.day))
    .slice(0, MAX_NAMED)
    .map(({ event, why, day }) => {
      const title = cleanText(readTitle(event).slice(0, 80), 'lines');
      return `${title === '' ? 'an event' : `"${title}"`}${day && ` of ${day}`} in line ${event.line}: ${why}`;
    });
  return skipped.size > MAX_NAMED ? [...named, `${skipped.size - MAX_NAMED} more`] : named;
}
