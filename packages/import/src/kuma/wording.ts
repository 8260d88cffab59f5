/** The Liquid templates of Uptime Kuma's notifications (`renderTemplate` in notification-provider.js) -> a wording. */
import { MAX_WORDING_CHARS, WORDING_FIELDS } from '@trustmonitor/protocol';
import type { AddNote } from '../notes.ts';
import { isTrue, textOf, type Fields } from '../values.ts';
import { findDifference, showsState, STATE_WORDS, type State } from './renderings.ts';
import { TAG, translate } from './translate.ts';

interface Source {
  readonly title?: string;
  readonly text: string;
  /** The setting that turns the templates on. */
  readonly switch?: string;
  readonly isOn: (config: Fields) => boolean;
  /** The language of the text, unless it is plain. */
  readonly markupOf?: (config: Fields) => string | null;
}

const bySwitch = (prefix: string): Source => ({
  text: `${prefix}Template`,
  switch: `${prefix}UseTemplate`,
  isOn: (config) => isTrue(config[`${prefix}UseTemplate`]),
});

/** By the configuration's `type`. A chat's template is its whole message, which goes below our title. */
const SOURCES: Readonly<Record<string, Source>> = {
  slack: bySwitch('slack'),
  GoogleChat: bySwitch('googleChat'),
  matrix: bySwitch('matrix'),
  telegram: {
    ...bySwitch('telegram'),
    markupOf: (config) => textOf(config['telegramTemplateParseMode']),
  },
  discord: {
    text: 'discordMessageTemplate',
    switch: 'discordMessageFormat',
    isOn({ discordMessageFormat: format, discordUseMessageTemplate: isUsed }) {
      return textOf(format) === null ? isTrue(isUsed) : format === 'custom';
    },
  },
  ntfy: { ...bySwitch('ntfy'), title: 'ntfyCustomTitle', text: 'ntfyCustomMessage' },
  smtp: {
    title: 'customSubject',
    text: 'customBody',
    isOn: () => true,
    markupOf: (config) => (isTrue(config['htmlBody']) ? 'HTML' : null),
  },
};

/** What Kuma has as a variable and we do not. */
function listAssignments(state: State, timezone: string): Readonly<Record<string, string>> {
  const assign = (name: string, value: string) => `{% assign ${name} = ${value} %}`;
  const detail = state === 'up' ? '"OK"' : 'reason';
  return {
    state: assign('state', `"${STATE_WORDS[state]}"`),
    state_code: assign('state_code', state === 'up' ? '1' : '0'),
    detail: assign('detail', detail),
    msg: assign(
      'msg',
      `"[" | append: monitor.name | append: "] [${STATE_WORDS[state]}] " | append: ${detail}`,
    ),
    // Kuma's monitors of a URL have none, and templates tell them from others by that.
    hostname:
      '{% assign scheme = monitor.target | slice: 0, 2 %}{% if scheme == "ht" or scheme == "ws" %}{% assign hostname = nil %}{% else %}{% assign hostname = monitor.target %}{% endif %}',
    local_time: assign('local_time', 'at | date: "%Y-%m-%d %H:%M:%S"'),
    utc_time: assign('utc_time', 'at | date: "%Y-%m-%d %H:%M:%S", 0'),
    zone: assign('zone', JSON.stringify(timezone)),
    zone_offset: assign('zone_offset', 'at | date: "%:z"'),
  };
}

const OF_ZONE = ['local_time', 'zone', 'zone_offset'];
const CHAT_MARKUP = /<[@!#a-z/]|\*\S[^*\n]*\*|`|\]\(|@(?:everyone|here)/;

/** `timezone`: Kuma's, which the channel gets; null if it is unknown. */
export function readWording(
  type: string,
  config: Fields,
  timezone: string | null,
  note: AddNote,
): Fields {
  const source = SOURCES[type];
  const format = type === 'discord' ? textOf(config['discordMessageFormat']) : null;
  if (format !== null && format !== 'normal' && format !== 'custom')
    note('discordMessageFormat was left out: write `wording`');
  if (source?.isOn(config) !== true) return {};
  if (source.switch && [source.title, source.text].every((key) => !textOf(config[key ?? ''])))
    note(`${source.switch} asks for a template that is empty, so the text is standard`, 'remark');
  const wording: Partial<Record<State, Fields>> = {};
  for (const field of WORDING_FIELDS) {
    const key = source[field];
    const written = key === undefined ? '' : (textOf(config[key]) ?? '').trim();
    if (written === '') continue;
    const template = asPlainText(written, field === 'text' ? source.markupOf?.(config) : null);
    const found = template === null ? 'it uses HTML or Markdown' : reword(template, timezone);
    if (typeof found === 'string') {
      note(`${key} was left out, because ${found}: write \`wording\``);
      continue;
    }
    if (CHAT_MARKUP.test(written.replace(TAG, 'x')))
      note(`${key} is plain text here: remove its markup, and put its mentions into \`mention\``);
    if (found.length === 1)
      note(
        `${key} reads the same for an outage and a recovery, so it words only outages`,
        'remark',
      );
    for (const [state, text] of found) wording[state] = { ...wording[state], [field]: text };
  }
  return Object.keys(wording).length === 0 ? {} : { wording };
}

/** Null if it has markup, which would show. */
function asPlainText(template: string, markup: string | null = null): string | null {
  const words = template.replace(TAG, 'x');
  if (markup === null || markup === 'plain') return template;
  if (markup === 'HTML') return /<[a-z/!]|&#?\w+;/i.test(template) ? null : template;
  if (/[*_~`[|]|^>/m.test(words.replaceAll(/\\./g, ''))) return null;
  return template.replaceAll(/(\{\{.*?\}\}|\{%.*?%\})|\\([^\w\s])/gs, '$1$2');
}

/** The template for each message, or why there is none. */
function reword(template: string, timezone: string | null): [State, string][] | string {
  const tooLong = `it uses more than ${MAX_WORDING_CHARS} characters`;
  if (template.length > MAX_WORDING_CHARS) return tooLong;
  const { body, used, faults } = translate(template);
  if (faults.size > 0) return `it uses ${[...faults].join(', ')}`;
  if (timezone === null && OF_ZONE.some((name) => used.has(name)))
    return "it uses Kuma's time zone, which this file does not have";
  const zone = timezone ?? 'UTC';
  const texts = (['down', 'up'] as const).map((state): [State, string] => {
    const assignments = listAssignments(state, zone);
    const needed = [...used].filter((name) => body.includes(name));
    return [state, needed.map((name) => assignments[name] ?? '').join('') + body];
  });
  if (texts.some(([, text]) => text.length > MAX_WORDING_CHARS)) return tooLong;
  const [difference] = texts.flatMap(
    ([state, text]) => findDifference(template, text, state, zone) ?? [],
  );
  return difference ?? texts.slice(0, showsState(template) ? 2 : 1);
}
