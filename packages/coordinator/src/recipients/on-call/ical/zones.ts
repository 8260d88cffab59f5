/** What the names of time zones in a calendar stand for. */
import { instantOn, wallTimeOf } from '@trustmonitor/alerting';
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import windows from 'windows-iana';
import { Unreadable, type Component } from './components.ts';
import { readRule, readTime, splitValues, type Time } from './values.ts';

/** The wall time at an instant. */
export type Zone = (atMs: number) => number;

export class Zones {
  readonly #known = new Map<string | null, Zone | null>([['UTC', (atMs) => atMs]]);
  readonly #definitions: ReadonlyMap<string, Component>;
  readonly #untilMs: number;

  /** `timezone` is for dates and for times without a zone. */
  constructor(definitions: readonly Component[], timezone: string, untilMs: number) {
    this.#definitions = new Map(definitions.map((one) => [one.text('TZID'), one]));
    this.#known.set(null, findNamedZone(timezone));
    this.#untilMs = untilMs + 366 * DAY_MS;
  }

  get(tzid: string | null): Zone {
    if (tzid !== null && !this.#known.has(tzid)) this.#known.set(tzid, this.#find(tzid));
    const zone = this.#known.get(tzid);
    if (!zone) throw new Unreadable('its time zone is neither known nor defined in the calendar');
    return zone;
  }

  instant({ wallMs, tzid }: Omit<Time, 'isDate'>): number {
    return instantOn(this.get(tzid), wallMs);
  }

  /** The runtime's rules are more current than a file's, but a short name such as IST is ambiguous. */
  #find(tzid: string): Zone | null {
    const parts = tzid.split('/');
    const endingIn = (count: number) =>
      parts.length < count ? null : findNamedZone(parts.slice(-count).join('/'));
    return (
      endingIn(3) ??
      endingIn(2) ??
      readDefinition(this.#definitions.get(tzid), this.#untilMs) ??
      findNamedZone(windows.findIana(tzid, '001')[0] ?? tzid)
    );
  }
}

function findNamedZone(name: string): Zone | null {
  try {
    wallTimeOf(0, name);
  } catch {
    return null;
  }
  const offsetAt = (atMs: number): number =>
    wallTimeOf(atMs, name) - Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
  return (atMs) => atMs + offsetAt(atMs);
}

function readDefinition(definition: Component | undefined, untilMs: number): Zone | null {
  try {
    const changes = (definition?.children ?? []).flatMap((one) => listChanges(one, untilMs));
    const [first] = changes.sort((a, b) => a.atMs - b.atMs);
    if (first === undefined) return null;
    return (atMs) =>
      atMs + (changes.findLast((one) => one.atMs <= atMs)?.afterMs ?? first.beforeMs);
  } catch {
    return null;
  }
}

function listChanges(observance: Component, untilMs: number) {
  const beforeMs = readOffset(observance.text('TZOFFSETFROM'));
  const afterMs = readOffset(observance.text('TZOFFSETTO'));
  const dates = [...observance.all('DTSTART'), ...observance.all('RDATE').flatMap(splitValues)];
  const onsets = dates.map((one) => readTime(one).wallMs);
  const repeats = observance
    .all('RRULE')
    .flatMap((one) => readRule(one).expand(onsets[0] ?? 0, 0, untilMs));
  return [...onsets, ...repeats].map((wallMs) => ({ atMs: wallMs - beforeMs, beforeMs, afterMs }));
}

function readOffset(text: string): number {
  const [, sign, hours, minutes] = /^([+-]?)(\d\d):?(\d\d)/.exec(text) ?? [];
  if (sign === undefined) throw new Unreadable('its time zone has no offset');
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
}
