/** Whom an event puts on call. */
import { cleanText } from '@trustmonitor/protocol';
import type { Component } from './components.ts';

const MAX_NAME = 254;
/** Opsgenie and PagerDuty. The rest of their titles names the schedule. */
const PAGER_TITLES = [/^(.+?)(?: \(user\))? is on call for /i, /^On Call - (.+?) - /];
/** Only these make part of a title a name: "Holiday: Ada" puts nobody on call. */
const DUTY =
  /\b(?:(?:is |are )?on[ -]?(?:call|duty)|duty|pager|primary|secondary|backup|standby|shift|rota(?:tion)?|L\d|(?:ruf)?bereitschaft|astreinte|guardia)\b/gi;
const NEGATION = /\b(?:not?|off|away|holiday|vacation|sick|PTO|OOO)\b/i;
const SEPARATOR = /[:|()[\]–—]|(?<![^ :])-|-(?![^ :])/;
const AND = /[,;&+/]| and /;

export const readTitle = (event: Component): string =>
  cleanText(event.text('SUMMARY').slice(0, 1_000), 'lines').replace(/\s+/g, ' ').trim();

/** The addresses in its title, or else its guests, or else the names in its title. */
export function readPeople(event: Component, hasAccount: (who: string) => boolean): string[] {
  const title = readTitle(event);
  const [addresses, guests, names] = [
    findAddresses(title),
    readGuests(event),
    findNames(title, hasAccount),
  ];
  const others =
    [guests, names].find((some) => some.some(hasAccount)) ?? (guests.length > 0 ? guests : names);
  return [...new Set(addresses.length > 0 ? addresses : others)].map((one) =>
    one.slice(0, MAX_NAME),
  );
}

const findAddresses = (text: string): string[] =>
  text.toLowerCase().match(/\w[\w.+'-]*@[\w-]+(?:\.[\w-]+)*/g) ?? [];

function readGuests(event: Component): string[] {
  return event
    .all('ATTENDEE')
    .filter(({ parameters }) => parameters['partstat']?.toUpperCase() !== 'DECLINED')
    // Apple writes an id as the value.
    .flatMap(({ value, parameters }) =>
      findAddresses((parameters['email'] ?? value).slice(0, 300)),
    );
}

function findNames(title: string, hasAccount: (who: string) => boolean): string[] {
  if (title === '') return [];
  if (hasAccount(title)) return [title];
  const [paged] = PAGER_TITLES.flatMap((form) => form.exec(title)?.[1] ?? []);
  if (paged !== undefined) return [paged];
  if (NEGATION.test(title)) return [title];
  const rest = title.replace(DUTY, ':');
  const parts = rest === title ? [title] : split(rest, SEPARATOR);
  const named = parts
    .map((part) => (hasAccount(part) ? [part] : split(part, AND)))
    .filter((names) => (rest === title ? names.every(hasAccount) : names.some(hasAccount)));
  return named[0] ?? (parts.length === 1 ? parts : [title]);
}

const split = (text: string, by: RegExp): string[] =>
  text
    .split(by)
    .map((one) => one.trim())
    .filter((one) => /\p{L}/u.test(one));
