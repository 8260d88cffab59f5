/** Reads lines in the format that a source gives, and no others. */
import type { LogFormat } from './format/compile.ts';
import {
  isEventStream,
  isTunnel,
  pathOf,
  type FieldNames,
  type LineReader,
  type LoggedRequest,
} from './request.ts';
import { durationOf, rememberingTime, type DurationUnit } from './time.ts';

/** The first that a format has is the latency. */
const DURATIONS: ReadonlyMap<string, DurationUnit> = new Map([
  ['request_time', 's'],
  ['request_time_us', 'us'],
  ['request_time_ms', 'ms'],
  ['request_time_s', 's'],
  ['upstream_response_time', 's'],
]);

/** A format in which a client could move one of these is refused. */
const ESSENTIAL = {
  status: ['status', 'original_status'],
  time: ['msec', 'time_iso8601', 'time_local', 'end_time', 'begin_time'],
  duration: [...DURATIONS.keys()],
  address: ['remote_addr', 'remote_host', 'realip_remote_addr'],
} as const;

const OPTIONAL = {
  path: ['request', 'request_uri', 'uri'],
  method: ['request', 'request_method'],
  userAgent: ['http_user_agent'],
  forwardedFor: ['http_x_forwarded_for', 'proxy_add_x_forwarded_for'],
  contentType: ['sent_http_content_type'],
} as const;

/** Throws if the format has no status, if a client could move an essential field, or if `names` has an unknown one. */
export function exactReader(format: LogFormat, names: FieldNames): LineReader {
  const { expression, groups, skipped, prefixes } = format;
  const { at, notes } = rolesOf(format, names);
  const unit = names.unit ?? [...DURATIONS].find(([name]) => groups.get(name) === at.duration)?.[1];
  const isBegin = at.time !== undefined && at.time === groups.get('begin_time');
  const timeOf = rememberingTime();
  const read = (line: string): LoggedRequest | null => {
    const match = expression.exec(line);
    if (match === null) return null;
    const text = (group: number | undefined): string | null => {
      const value = group === undefined ? undefined : match[group];
      return value === undefined || value === '' || value === '-' ? null : value;
    };
    const status = Number(text(at.status));
    if (!(Number.isInteger(status) && status >= 0 && status < 1_000)) return null;
    const durationUs = totalOf(text(at.duration), unit ?? 's');
    const loggedMs = timeOf(text(at.time));
    const isLasting = isTunnel(status, text(at.method)) || isEventStream(text(at.contentType));
    return {
      atMs: isBegin && loggedMs !== null ? loggedMs + (durationUs ?? 0) / 1_000 : loggedMs,
      status,
      durationUs: isLasting ? null : durationUs,
      address: text(at.address),
      forwardedFor: text(at.forwardedFor),
      path: pathOf(text(at.path)),
      userAgent: text(at.userAgent),
      field: (name) => match[groups.get(name) ?? -1] ?? null,
    };
  };
  return Object.assign(read, {
    notes: () => notes,
    whyMissing: (name: string) =>
      skipped.get(name) ??
      `the format has no field ${name}: add it in double quotes, in the server's format and here`,
    whyUnread: (line: string) => {
      if (expression.test(line)) return 'has no valid status';
      const failed = prefixes.find(({ source }) => !new RegExp(source, 's').test(line));
      return failed === undefined
        ? 'goes on after the end of the format'
        : `differs from the format at ${failed.written} or the text beside it`;
    },
  });
}

/** The group of each role. */
function rolesOf({ groups, skipped }: LogFormat, names: FieldNames) {
  const notes = new Set<string>();
  const find = (candidates: readonly string[], isEssential: boolean): number | undefined => {
    const name = candidates.find((one) => groups.has(one));
    if (name !== undefined) return groups.get(name);
    const why = candidates.map((one) => skipped.get(one)).find((one) => one !== undefined);
    if (why !== undefined && isEssential) throw new Error(why);
    if (why !== undefined) notes.add(`a field is not read, because ${why}`);
    return undefined;
  };
  const role = (key: keyof typeof ESSENTIAL | 'path'): number | undefined => {
    const given = names[key];
    const usual = key === 'path' ? OPTIONAL.path : ESSENTIAL[key];
    if (given === undefined) return find(usual, key !== 'path');
    const group = find([given], true);
    if (group === undefined) throw new Error(`it has no field ${given}, which fields.${key} names`);
    return group;
  };
  const at = {
    status: role('status'),
    time: role('time'),
    duration: role('duration'),
    address: role('address'),
    path: role('path'),
    method: find(OPTIONAL.method, false),
    userAgent: find(OPTIONAL.userAgent, false),
    forwardedFor: find(OPTIONAL.forwardedFor, false),
    contentType: find(OPTIONAL.contentType, false),
  };
  if (at.status === undefined) throw new Error('it has no status: add $status, or %>s for Apache');
  return { at, notes: [...notes] };
}

/** `$upstream_response_time` has a time for each upstream that was tried. */
function totalOf(text: string | null, unit: DurationUnit): number | null {
  if (text?.includes(' ') !== true) return durationOf(text, unit);
  const times = text.split(/, | : /).flatMap((one) => durationOf(one, unit) ?? []);
  return times.length === 0 ? null : times.reduce((sum, one) => sum + one);
}
