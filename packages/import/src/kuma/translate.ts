/** Rewrites a Liquid template of Uptime Kuma (`renderTemplate` in notification-provider.js) in our variables. */

/** By Kuma's names. Those that we lack are assigned before the template. */
const VARIABLES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'monitor.name': 'name NAME monitorJSON.name',
    'monitor.target': 'hostnameOrURL HOSTNAME_OR_URL monitorJSON.url',
    hostname: 'monitorJSON.hostname',
    msg: 'msg',
    state: 'status STATUS',
    state_code: 'heartbeatJSON.status',
    detail: 'heartbeatJSON.msg',
    local_time: 'heartbeatJSON.localDateTime',
    utc_time: 'heartbeatJSON.time',
    zone: 'heartbeatJSON.timezone',
    zone_offset: 'heartbeatJSON.timezoneOffset',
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

export const TAG = /\{\{(.*?)\}\}|\{%(-?\s*)(\w*)(.*?)%\}/gs;
const WORD = /"[^"]*"|'[^']*'|\|\s*(\w+)|([A-Za-z_]\w*(?:\.\w+|\[(?:"\w+"|'\w+')\])*)/g;
const COMMENT = /\{%(-?)\s*comment\s*-?%\}.*?\{%-?\s*endcomment\s*(-?)%\}/gs;
const ASSIGNMENT = /\{%-?\s*assign\s+([A-Za-z_]\w*)/g;

export interface Translation {
  readonly body: string;
  /** Our variables that it reads. */
  readonly used: ReadonlySet<string>;
  readonly hasBranches: boolean;
  /** What has no counterpart. */
  readonly faults: Set<string>;
}

/** Kuma's clock is in its own zone, so "now" is the local time of the check. */
export const withoutClock = (template: string): string =>
  template.replaceAll(/(["'])(?:now|today)\1(?=\s*\|\s*date\b)/g, 'heartbeatJSON.localDateTime');

export function translate(template: string): Translation {
  const [faults, used, open] = [new Set<string>(), new Set<string>(), [] as string[]];
  const own = new Set([...template.matchAll(ASSIGNMENT)].map(([, name]) => name));
  const rename = (code: string, isCondition: boolean): string =>
    code
      .replace(WORD, (word, filter?: string, path?: string) => {
        if (filter !== undefined && !FILTERS.includes(filter)) faults.add(`the filter ${filter}`);
        if (path === undefined || KEYWORDS.includes(path)) return word;
        const name = path.replace(/\[.(\w+).\]/g, '.$1');
        const ours = isCondition && OBJECTS.includes(name) ? 'monitor' : VARIABLES.get(name);
        if (ours !== undefined) used.add(ours);
        else if (!own.has(name.split('.')[0])) faults.add(name);
        return ours ?? word;
      })
      // These texts have no zone, so `date` would take them for times of the server.
      .replace(/\blocal_time(?=\s*\|\s*date\b)/, 'at')
      .replace(/\butc_time(\s*\|\s*date\s*:\s*(?:"[^"]*"|'[^']*'))(?!\s*,)/, 'at$1, 0');
  let hasBranches = false;
  // An empty comment still trims the space around it.
  const bare = withoutClock(template).replace(COMMENT, (_, before: string, after: string) =>
    before + after === '' ? '' : `{{${before} "" ${after}}}`,
  );
  const body = bare.replace(TAG, (_, output?: string, lead = '', tag = '', code = '') => {
    if (output !== undefined) return `{{${rename(output, false)}}}`;
    const name = String(tag);
    hasBranches ||= BLOCKS.includes(name);
    if (BLOCKS.includes(name)) open.push(name);
    else if (name === `end${open.at(-1)}`) open.pop();
    else if (name !== 'assign' && (!BRANCHES.includes(name) || open.length === 0)) {
      faults.add(`the tag ${name.replace(/^end/, '')}`);
      return '';
    }
    return `{%${String(lead)}${name}${rename(String(code), name !== 'assign')}%}`;
  });
  if (open.length > 0 || /\{[{%]/.test(bare.replace(TAG, ''))) faults.add('an unclosed tag');
  return { body, used, hasBranches, faults };
}
