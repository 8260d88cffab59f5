/** Formats times, verdicts and votes for the terminal. */
import {
  formatCoarsely,
  percentOf,
  plural,
  type Verdict,
  type Vote,
  type Warning,
} from '@trustmonitor/protocol';
import type { Colour } from './paint.ts';
import type { Cell } from './table.ts';

export { ago, megabytes, plural } from '@trustmonitor/protocol';

export const COLOUR_OF_VOTE = { up: 'green', down: 'red', abstain: 'dim' } as const;

export const COLOUR_OF_VERDICT: Readonly<Record<Verdict, Colour>> = {
  up: 'green',
  degraded: 'yellow',
  partial: 'yellow',
  down: 'red',
  unknown: 'dim',
};

export function verdictCell(verdict: Verdict | null): Cell {
  return verdict === null
    ? { text: 'waiting', colour: 'dim' }
    : { text: verdict, colour: COLOUR_OF_VERDICT[verdict] };
}

/**
 * Summarises a round's votes. Fewer votes than regions is normal: a steady round asks one region, and
 * a round closes once its result is certain.
 */
export function agreement(votes: readonly Vote[], members: number): string {
  const up = votes.filter((vote) => vote === 'up').length;
  const down = votes.filter((vote) => vote === 'down').length;
  const count = up + down;
  if (count === 0) return `none of ${regions(members)} voted`;
  if (up > 0 && down > 0) return `they differ: ${up} up, ${down} down, of ${regions(members)}`;
  return `${regionShare(count, members)} ${count === 1 ? 'voted' : 'agree'}`;
}

/** A warning about a response that still counts as up. */
export function warningText({ code, detail }: Warning): string {
  return `warning ${code}: ${detail}`;
}

export const regions = (count: number): string => plural(count, 'region');

/** From one instant to another, or until now. */
export function lasted(from: string, to: string | null, nowMs: number): string {
  const endMs = to === null ? nowMs : Date.parse(to);
  return formatCoarsely(Math.max(1_000, endMs - Date.parse(from)));
}

/** `2026-01-31 12:00:00Z`: sortable, with an explicit zone. */
export function instant(timestamp: string | null): string {
  return timestamp === null ? '-' : `${timestamp.slice(0, 19).replace('T', ' ')}Z`;
}

/** `99.950 %`, truncated so that a near miss never rounds up to the target. */
export function percent(ratio: number | null, digits = 3): string {
  return ratio === null ? '-' : `${percentOf(ratio, digits).toFixed(digits)} %`;
}

/** A latency: `134.2ms`. */
export const milliseconds = (us: number, digits = 1): string => `${(us / 1_000).toFixed(digits)}ms`;

/** libpq also takes one as a parameter of a URL, or as a keyword. */
export function withoutPassword(text: string): string {
  return text
    .replace(/(?<=[?&](?:ssl)?password=)[^&]*/g, '***')
    .replace(/(?<=(?:^|\s)(?:ssl)?password\s*=).*/s, '***')
    .replace(/\/\/[^/]*@/g, '//');
}

export const regionShare = (count: number, all: number): string =>
  all === 1 ? regions(count) : `${count} of ${regions(all)}`;
