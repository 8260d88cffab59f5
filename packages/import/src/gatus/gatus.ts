/** A configuration of Gatus (gatus.io, version 5) -> monitors, channels and maintenance. */
import { formatDuration } from '@trustmonitor/protocol';
import { settle, type Draft, type Imported, type SourceText } from '../draft.ts';
import { goDuration } from '../duration.ts';
import { refused } from '../json-source.ts';
import { noteNewPingUrl, notesAt, skip, type AddNote, type Note } from '../notes.ts';
import { readFields } from '../read-fields.ts';
import { asIfSet, withOurReferences } from '../references.ts';
import { at, fieldsOf, given, isFalse, merged, textOf, type Fields } from '../values.ts';
import { itemsAt, readYaml, type YamlSource } from '../yaml-source.ts';
import { Alerting } from './alerting.ts';
import { draftEndpoint } from './endpoint.ts';
import { configGuide, ENDPOINT } from './fields.ts';
import { windowOf, windowsOf } from './maintenance.ts';
import { holdsInSilence } from './silence.ts';

interface Caveat {
  readonly of: RegExp;
  readonly kind?: string;
  readonly where: string;
  readonly what: string;
  /** Whether it can change the verdict of this condition; by default it can. */
  readonly matters?: (condition: string) => boolean;
}

/** Conditions that also match other responses; noted once per import. */
const CAVEATS: readonly Caveat[] = [
  {
    of: /\[BODY\](?:\.|\[)/i,
    where: 'conditions about fields of [BODY]',
    what: 'hold in Gatus for some content that is not a JSON object too; here the monitor is down',
    matters: holdsInSilence,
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
    // Such a limit only warns.
    matters: () => false,
  },
];

/** Gatus has no retries. */
const DEFAULTS = { retries: 0 };

/** `files`: one, or all of a folder. Throws `input.malformed`. */
export function importGatus(files: readonly SourceText[]): Imported {
  const notes: Note[] = [];
  const sources = files
    .flatMap((file) => readYaml(file))
    .map((read) => ({ ...read, value: withOurReferences(read.value) }));
  const items = sources.flatMap((source) =>
    Object.entries(SECTIONS).flatMap(([section, draft]) =>
      itemsAt(source, section, notes).map((item) => ({ ...item, draft })),
    ),
  );
  if (items.length === 0) {
    const hint = 'pass the Gatus configuration file, or all files in its folder';
    throw refused(files.map(({ file }) => file).join(', '), 'has no endpoints', hint);
  }
  const maintenance = sources.flatMap((source) => readConfig(source, notes));
  const alerting = alertingOf(sources, notes);
  const drafts = items.flatMap(({ fields, where, draft }) => {
    const note = notesAt(notes, where);
    return readFields(fields, ENDPOINT, note, (item) => draft(item, where, note, alerting));
  });
  noteCaveats(drafts, notes);
  const around = {
    judgesAnyStatus: true,
    defaults: DEFAULTS,
    channels: alerting.channels,
    maintenance,
  };
  return settle(drafts, notes, around, asIfSet);
}

const SECTIONS = { endpoints: draftEndpoint, 'external-endpoints': draftExternal };

/** The section may be spread over several files. */
function alertingOf(sources: readonly YamlSource[], notes: Note[]): Alerting {
  const source = sources.find(({ value }) => at(value, ['alerting']) !== undefined);
  const all = sources.map(({ value }) => fieldsOf(at(value, ['alerting'])));
  return new Alerting(all.reduce(merged, {}), source?.placeOf(['alerting']) ?? 'alerting', notes);
}

function noteCaveats(drafts: readonly Draft[], notes: Note[]): void {
  for (const { of, kind, where, what, matters = () => true } of CAVEATS) {
    const conditions = drafts.flatMap(({ input, assertions = [] }) => {
      const type = input['type'] ?? 'http';
      const fits = kind === undefined ? type !== 'dns' : type === kind;
      return fits ? assertions.map(({ source }) => source).filter((one) => of.test(one)) : [];
    });
    if (conditions.length === 0) continue;
    notesAt(notes, where)(what, conditions.some(matters) ? 'difference' : 'remark');
  }
}

/** Returns the maintenance of all endpoints, the only other section that is imported. */
function readConfig(source: YamlSource, notes: Note[]): { where: string; input: Fields }[] {
  const where = source.placeOf(['maintenance']);
  const guide = configGuide(source.templates);
  const window = readFields(
    fieldsOf(source.value),
    guide,
    notesAt(notes, source.placeOf([])),
    (config) => windowOf(fieldsOf(config['maintenance']), notesAt(notes, where)),
  );
  return window === null ? [] : [{ where, input: { id: 'maintenance', selector: {}, ...window } }];
}

/** An external endpoint, which pushes its results. */
function draftExternal(fields: Fields, where: string, note: AddNote, alerting: Alerting): Draft[] {
  const ms = goDuration(at(fields, ['heartbeat', 'interval']));
  if (ms === null || ms < 1_000) {
    const why = 'it has no heartbeat.interval to expect reports in';
    return skip(`${why}; write a monitor of type heartbeat with its period`, note);
  }
  noteNewPingUrl(note);
  const input = {
    name: textOf(fields['name']) ?? '',
    ...given({
      group: textOf(fields['group']),
      enabled: isFalse(fields['enabled']) ? false : null,
    }),
    type: 'heartbeat',
    heartbeat: { period: formatDuration(ms), grace: 0 },
    ...alerting.settingsOf(fields, ms, note),
  };
  return [{ where, input, maintenance: windowsOf(fields, note) }];
}
