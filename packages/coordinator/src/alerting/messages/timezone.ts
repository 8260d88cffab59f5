/** Shows a story's times in a channel's time zone. Messages are written once for all channels, in UTC. */
import type { Story } from './story-facts.ts';

const IN_UTC = /\b(\d{4}-\d\d-\d\d) (\d\d:\d\d)(:\d\d)? UTC\b/g;

export function inTimezone(story: Story, timezone: string | undefined): Story {
  if (timezone === undefined) return story;
  // Swedish writes dates as ISO 8601 does.
  const style = { dateStyle: 'short', timeStyle: 'short', timeZone: timezone } as const;
  const format = new Intl.DateTimeFormat('sv-SE', style);
  const local = (text: string): string =>
    text.replace(IN_UTC, (whole, day: string, minute: string, seconds: string | undefined) => {
      const ms = Date.parse(`${day}T${minute}Z`);
      return Number.isNaN(ms) ? whole : `${format.format(ms)}${seconds ?? ''} ${timezone}`;
    });
  return {
    ...story,
    title: local(story.title),
    facts: story.facts.map((fact) => ({ ...fact, value: local(fact.value) })),
  };
}
