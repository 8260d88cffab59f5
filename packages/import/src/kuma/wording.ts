/** The Liquid templates of Uptime Kuma's notifications (`renderTemplate` in notification-provider.js) -> a wording. */
import { MAX_WORDING_CHARS } from '@trustmonitor/protocol';
import type { AddNote } from '../notes.ts';
import { isTrue, textOf, type Fields } from '../values.ts';

interface Source {
  readonly title?: string;
  readonly text: string;
  /** The setting that turns the templates on. */
  readonly switch?: string;
  readonly isOn: (config: Fields) => boolean;
  /** Whether the text is written in HTML or Markdown, with escapes that would show. */
  readonly isMarkup?: (config: Fields) => boolean;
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
    isMarkup: (config) => (textOf(config['telegramTemplateParseMode']) ?? 'plain') !== 'plain',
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
    isMarkup: (config) => isTrue(config['htmlBody']),
  },
};

/** What Kuma has as a variable and we do not, assigned before the template. */
const ASSIGNED: Readonly<Record<string, string>> = {
  state: choose('state', '"✅ Up"', '"🔴 Down"'),
  state_code: choose('state_code', '1', '0'),
  detail: choose('detail', '"OK"', 'reason'),
  // Kuma's monitors of a URL have none, and templates tell them from others by that.
  hostname:
    '{% assign scheme = monitor.target | slice: 0, 2 %}{% if scheme == "ht" or scheme == "ws" %}{% assign hostname = nil %}{% else %}{% assign hostname = monitor.target %}{% endif %}',
  local_time: '{% assign local_time = at | date: "%Y-%m-%d %H:%M:%S" %}',
  utc_time: '{% assign utc_time = at | date: "%Y-%m-%d %H:%M:%S", 0 %}',
};

function choose(name: string, up: string, down: string): string {
  return `{% if status == "resolved" %}{% assign ${name} = ${up} %}{% else %}{% assign ${name} = ${down} %}{% endif %}`;
}

const VARIABLES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'monitor.name': 'name NAME monitorJSON.name',
    'monitor.target': 'hostnameOrURL HOSTNAME_OR_URL monitorJSON.url',
    hostname: 'monitorJSON.hostname',
    title: 'msg',
    state: 'status STATUS',
    state_code: 'heartbeatJSON.status',
    detail: 'heartbeatJSON.msg',
    local_time: 'heartbeatJSON.localDateTime',
    utc_time: 'heartbeatJSON.time',
  }).flatMap(([ours, theirs]) => theirs.split(' ').map((one) => [one, ours] as const)),
);

/** Templates ask for these to tell an alert from a test. */
const OBJECTS = ['monitorJSON', 'heartbeatJSON'];
const KEYWORDS = 'and or contains true false nil null empty blank'.split(' ');
const BLOCKS = ['if', 'unless', 'case'];
const BRANCHES = ['elsif', 'else', 'when'];
/** Kuma ignores a filter that does not exist, and the server refuses it. */
const FILTERS =
  `append capitalize date default downcase escape first json last lstrip prepend remove remove_first
  replace replace_first rstrip size slice split strip strip_html strip_newlines truncate truncatewords upcase
  url_encode`.split(/\s+/);

const TAG = /\{\{(.*?)\}\}|\{%(-?\s*)(\w*)(.*?)%\}/gs;
const WORD = /"[^"]*"|'[^']*'|\|\s*(\w+)|([A-Za-z_]\w*(?:\.\w+|\[(?:"\w+"|'\w+')\])*)/g;
const CHAT_MARKUP = /<[@!#a-z/]|\*\S[^*\n]*\*|`|\]\(|@(?:everyone|here)/;

export function readWording(type: string, config: Fields, note: AddNote): Fields {
  const source = SOURCES[type];
  const format = type === 'discord' ? textOf(config['discordMessageFormat']) : null;
  if (format !== null && format !== 'normal' && format !== 'custom')
    note('discordMessageFormat was left out: write `wording`');
  if (source?.isOn(config) !== true) return {};
  if (source.switch && [source.title, source.text].every((key) => !textOf(config[key ?? ''])))
    note(`${source.switch} asks for a template that is empty, so the text is standard`, 'remark');
  const entries = (['title', 'text'] as const).flatMap((field) => {
    const key = source[field];
    const template = key === undefined ? '' : (textOf(config[key]) ?? '').trim();
    if (template === '') return [];
    const { text, faults } = translate(template);
    if (field === 'text' && source.isMarkup?.(config)) faults.add('HTML or Markdown');
    if (faults.size > 0) {
      note(`${key} was left out, because it uses ${[...faults].join(', ')}: write \`wording\``);
      return [];
    }
    if (CHAT_MARKUP.test(template.replace(TAG, 'x')))
      note(`${key} is plain text here: remove its markup, and put its mentions into \`mention\``);
    return [[field, text] as const];
  });
  return entries.length === 0 ? {} : { wording: Object.fromEntries(entries) };
}

/** `faults`: what has no counterpart. */
function translate(template: string): { text: string; faults: Set<string> } {
  const tooLong = `more than ${MAX_WORDING_CHARS} characters`;
  if (template.length > MAX_WORDING_CHARS) return { text: '', faults: new Set([tooLong]) };
  const [faults, used, open] = [new Set<string>(), new Set<string>(), [] as string[]];
  const rename = (code: string, isCondition: boolean): string =>
    code.replace(WORD, (word, filter?: string, path?: string) => {
      if (filter !== undefined && !FILTERS.includes(filter)) faults.add(`the filter ${filter}`);
      if (path === undefined || KEYWORDS.includes(path)) return word;
      const name = path.replace(/\[.(\w+).\]/g, '.$1');
      const ours = isCondition && OBJECTS.includes(name) ? 'monitor' : VARIABLES.get(name);
      if (ours === undefined) faults.add(name);
      else used.add(ours);
      return ours ?? word;
    });
  const body = template.replace(TAG, (_, output?: string, lead = '', tag = '', code = '') => {
    if (output !== undefined) return `{{${rename(output, false)}}}`;
    const name = String(tag);
    if (BLOCKS.includes(name)) open.push(name);
    else if (name === `end${open.at(-1)}`) open.pop();
    else if (!BRANCHES.includes(name) || open.length === 0) {
      faults.add(`the tag ${name.replace(/^end/, '')}`);
      return '';
    }
    return `{%${String(lead)}${name}${rename(String(code), true)}%}`;
  });
  if (open.length > 0 || /\{[{%]/.test(template.replace(TAG, ''))) faults.add('an unclosed tag');
  const assigned = [...used].map((name) => ASSIGNED[name] ?? '').join('');
  // Kuma knows only up and down, and would call a warning down.
  const text = assigned.includes('status')
    ? `{% if kind == "outage" and status != "ended" %}${assigned}${body}{% endif %}`
    : assigned + body;
  if (text.length > MAX_WORDING_CHARS) faults.add(tooLong);
  return { text, faults };
}
