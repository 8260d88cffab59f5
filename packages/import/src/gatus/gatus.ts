/** A configuration of Gatus (gatus.io, version 5) -> monitors, channels and maintenance. */
import { formatDuration } from '@trustmonitor/protocol';
import {
  NEW_PING_URL,
  settle,
  type Draft,
  type Imported,
  type Note,
  type SourceText,
} from '../draft.ts';
import { goDuration } from '../duration.ts';
import { refused } from '../json-source.ts';
import { at, fieldsOf, given, isFalse, listOf, textOf, type Fields } from '../values.ts';
import { readYaml, type YamlSource } from '../yaml-source.ts';
import { readAlerting, type AlertingOf } from './alerting.ts';
import { draftEndpoint } from './endpoint.ts';
import { windowOf } from './maintenance.ts';
import { asIfSet, withOurReferences } from './references.ts';

/** Sections that are not imported, and what to use instead. */
const SECTIONS: Readonly<Record<string, string>> = {
  suites: 'is not translated: monitors do not build on each other; write them one by one',
  remote: 'is not translated: import the configuration of each instance separately',
  tunneling: 'is not translated: run an agent inside the network instead',
  announcements: 'are not translated: post updates to incidents instead',
};

/** Conditions that also match other responses; noted once per import. */
const CAVEATS: readonly { of: RegExp; kind?: string; where: string; what: string }[] = [
  {
    of: /\[BODY\](?:\.|\[)/i,
    where: 'conditions about fields of [BODY]',
    what: 'hold in Gatus for some content that is no JSON object too; here the monitor is down',
  },
  {
    of: /^\[BODY\](?:\.|\[).* [<>]=? /i,
    where: 'conditions with < and > about [BODY]',
    what: 'take a text such as "12" for a number in Gatus; here only numbers are compared',
  },
  {
    of: /\[BODY\]/i,
    kind: 'dns',
    where: 'conditions about DNS answers',
    what: 'look at the last answer only in Gatus; here at all of them',
  },
  {
    of: /\[RESPONSE_TIME\]/i,
    kind: 'http',
    where: 'conditions about [RESPONSE_TIME]',
    what: 'end with the headers of an answer in Gatus; here the content counts too',
  },
];

/** Gatus has no retries. */
const DEFAULTS = { retries: 0 };

/** `files`: one, or all of a folder. Throws `input.malformed`. */
export function importGatus(files: readonly SourceText[]): Imported {
  const sources = files.map((source) => {
    const read = readYaml(source);
    return { ...read, value: withOurReferences(read.value) };
  });
  const has = (section: string) => sources.some(({ value }) => at(value, [section]) !== undefined);
  if (!has('endpoints') && !has('external-endpoints')) {
    const where = files.map(({ file }) => file).join(', ');
    throw refused(
      where,
      'has no endpoints',
      'pass the Gatus configuration file, or all files in its folder',
    );
  }
  const notes = sources.flatMap((source) =>
    Object.entries(SECTIONS).flatMap(([section, what]): Note[] =>
      at(source.value, [section]) === undefined ? [] : [{ where: source.placeOf([section]), what }],
    ),
  );
  const alerting = alertingOf(sources, notes);
  const drafts = sources.flatMap((source) => [
    ...itemsOf(source, 'endpoints').flatMap(({ fields, where }) =>
      draftEndpoint(fields, where, notes, alerting),
    ),
    ...itemsOf(source, 'external-endpoints').flatMap(({ fields, where }) =>
      draftExternal(fields, where, notes, alerting),
    ),
  ]);
  const maintenance = sources.flatMap((source) => maintenanceOf(source, notes));
  notes.push(...caveatsOf(drafts));
  const around = { defaults: DEFAULTS, channels: alerting.channels, maintenance };
  return settle(drafts, notes, around, asIfSet);
}

/** The section may be spread over several files. */
function alertingOf(sources: readonly YamlSource[], notes: Note[]): AlertingOf {
  const [source] = sources.filter(({ value }) => at(value, ['alerting']) !== undefined);
  const all = sources.map(({ value }) => fieldsOf(at(value, ['alerting'])));
  const alerting = Object.assign({}, ...all) as Fields;
  return readAlerting({ alerting }, source?.placeOf(['alerting']) ?? 'alerting', notes);
}

function caveatsOf(drafts: readonly Draft[]): Note[] {
  const applies = ({ of, kind }: (typeof CAVEATS)[number]) =>
    drafts.some(({ input, assertions = [] }) => {
      const type = input['type'] ?? 'http';
      const fits = kind === undefined ? type !== 'dns' : type === kind;
      return fits && assertions.some(({ source }) => of.test(source));
    });
  return CAVEATS.filter(applies).map(({ where, what }) => ({ where, what }));
}

function maintenanceOf(source: YamlSource, notes: Note[]): { where: string; input: Fields }[] {
  const where = source.placeOf(['maintenance']);
  const note = (what: string) => notes.push({ where, what });
  const window = windowOf(fieldsOf(at(source.value, ['maintenance'])), note);
  return window === null ? [] : [{ where, input: { id: 'maintenance', selector: {}, ...window } }];
}

function itemsOf(source: YamlSource, section: string): { fields: Fields; where: string }[] {
  return listOf(at(source.value, [section])).flatMap((item, i) => {
    if (typeof item !== 'object' || item === null) return [];
    const fields = item as Fields;
    const where = source.placeOf([section, String(i)]);
    return [{ fields, where: `${where} ${textOf(fields['name']) ?? 'without a name'}` }];
  });
}

/** An external endpoint, which pushes its results. */
function draftExternal(
  fields: Fields,
  where: string,
  notes: Note[],
  { settingsOf }: AlertingOf,
): Draft[] {
  const note = (what: string) => notes.push({ where, what });
  const ms = goDuration(at(fields, ['heartbeat', 'interval']));
  if (ms === null || ms < 1_000) {
    const what = 'was left out: it has no heartbeat.interval to expect reports in';
    note(`${what}; write a monitor of type heartbeat with its period`);
    return [];
  }
  note(NEW_PING_URL);
  const input = {
    name: textOf(fields['name']) ?? '',
    ...given({
      group: textOf(fields['group']),
      enabled: isFalse(fields['enabled']) ? false : null,
    }),
    type: 'heartbeat',
    heartbeat: { period: formatDuration(ms), grace: 0 },
    ...settingsOf(fields, ms, note),
  };
  return [{ where, input }];
}
