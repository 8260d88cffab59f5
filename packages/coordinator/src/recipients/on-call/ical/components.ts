/** Splits iCalendar (RFC 5545) into components. A line is parsed on demand, so a bad one spoils only its event. */
import { isUtf8 } from 'node:buffer';
import ICAL from 'ical.js';

/** Its message is for people, and completes a sentence about a calendar or an event. */
export class Unreadable extends Error {}

export interface Property {
  readonly name: string;
  readonly parameters: Readonly<Record<string, string | undefined>>;
  readonly value: string;
}

/** Leaves values as written: many calendars omit or misstate their type. */
const UNTYPED = { value: {}, param: {}, property: {} };

export class Component {
  readonly children: Component[] = [];
  /** Unfolded, one character per byte, by the property's name. */
  readonly #lines = new Map<string, string[]>();
  readonly name: string;
  readonly line: number;

  constructor(name: string, line: number) {
    this.name = name;
    this.line = line;
  }

  add(name: string, line: string): void {
    const known = this.#lines.get(name);
    if (known === undefined) this.#lines.set(name, [line]);
    else known.push(line);
  }

  has(name: string): boolean {
    return this.#lines.has(name);
  }

  all(name: string): Property[] {
    return (this.#lines.get(name) ?? [])
      .map((line) => parseLine(name, line))
      .filter(({ value }) => value !== '');
  }

  /** Empty if it is missing or malformed. */
  text(name: string): string {
    try {
      const written = this.all(name)[0]?.value ?? '';
      return written.replace(/\\([\\;,n])/gi, (_, sign: string) => sign.replace(/n/i, ' '));
    } catch {
      return '';
    }
  }
}

function parseLine(name: string, bytes: string): Property {
  const buffer = Buffer.from(bytes, 'latin1');
  const line = isUtf8(buffer) ? buffer.toString() : bytes;
  try {
    const [, parameters, , value] = ICAL.parse.property(line, UNTYPED as never) as unknown[];
    return { name, parameters: parameters as Property['parameters'], value: String(value).trim() };
  } catch {
    throw new Unreadable(`its ${name} is malformed`);
  }
}

/** Yields each event and time zone. Its errors do not quote the file, which may be any server's answer. */
export function* splitComponents(file: Buffer): Generator<Component> {
  // Unfolded before it is decoded, because some programs fold inside a letter.
  const bytes = toUtf8(file)
    .toString('latin1')
    .replace(/^\xEF\xBB\xBF/, '');
  if (!/^\s*BEGIN:VCALENDAR/i.test(bytes)) {
    throw new Unreadable(
      'it is not valid iCalendar. Use the address of the feed, not of its web page',
    );
  }
  let open: Component[] = [];
  let isComplete = false;
  for (const { line, number } of unfold(bytes)) {
    const name = /^[\w-]*/.exec(line)?.[0].toUpperCase() ?? '';
    if (name !== 'BEGIN' && name !== 'END') {
      open.at(-1)?.add(name, line);
      continue;
    }
    const kind = line
      .slice(name.length + 1)
      .trim()
      .toUpperCase();
    isComplete = name === 'END' && kind === 'VCALENDAR';
    // These do not nest, so each also closes a component that lacks its END.
    if (['VEVENT', 'VTIMEZONE', 'VCALENDAR'].includes(kind)) {
      if (open[0] !== undefined) yield open[0];
      open = name === 'BEGIN' && kind !== 'VCALENDAR' ? [new Component(kind, number)] : [];
    } else if (name === 'BEGIN' && open.length > 0) {
      const child = new Component(kind, number);
      open.at(-1)?.children.push(child);
      open.push(child);
    } else if (open.length > 1) open.pop();
  }
  if (!isComplete) throw new Unreadable('it is cut off before END:VCALENDAR');
}

const toUtf8 = (file: Buffer): Buffer =>
  file[0] === 0xff && file[1] === 0xfe ? Buffer.from(file.toString('utf16le')) : file;

function* unfold(text: string) {
  let current = { line: '', number: 0 };
  let number = 0;
  for (const [, line = ''] of text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)) {
    number += 1;
    if (line === '' || /^[ \t]/.test(line)) current.line += line.slice(1);
    else {
      yield current;
      current = { line, number };
    }
  }
  yield current;
}
