/** nginx's `log_format`: https://nginx.org/en/docs/http/ngx_http_log_module.html#log_format */
import {
  CLIENT_WORD,
  COMMON_TIME,
  LIST,
  METHOD,
  NUMBER,
  PROTOCOL,
  TEXT,
  TOKEN,
  WORD,
  fixed,
  templateOf,
  type Field,
  type Shape,
  type Template,
} from './template.ts';

const named = (shape: Shape, names: string) =>
  names.split(/\s+/).map((name) => [name, shape] as const);

const SHAPES: ReadonlyMap<string, Shape> = new Map([
  ...named(
    NUMBER,
    `status request_time msec bytes_sent body_bytes_sent request_length gzip_ratio pid connection
     connection_requests connection_time remote_port server_port realip_remote_port tcpinfo_rtt`,
  ),
  ...named(
    TOKEN,
    `remote_addr realip_remote_addr server_addr scheme https pipe request_id request_completion
     hostname nginx_version http2 http3 ssl_protocol ssl_cipher ssl_session_id ssl_session_reused
     upstream_cache_status limit_req_status limit_conn_status`,
  ),
  ...named(
    LIST,
    `upstream_addr upstream_status upstream_response_time upstream_connect_time upstream_header_time
     upstream_response_length upstream_bytes_received upstream_bytes_sent`,
  ),
  ...named(CLIENT_WORD, 'host request_uri'),
  ['server_name', WORD],
  ['request_method', METHOD],
  ['server_protocol', PROTOCOL],
  ['time_local', COMMON_TIME],
  ['time_iso8601', fixed(String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[+-]\d\d:\d\d`)],
]);

const VARIABLE = /(\$\{\w+\}|\$\w+)/;
/** One word of a configuration file: a comment, a quoted string, the end, or bare text. */
const WORDS = /#.*|'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"|;|[^\s;]+/g;
const ESCAPED: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n' };

/** Takes the whole directive, its quoted strings, or the bare format. */
export function nginxTemplate(text: string): Template {
  const isQuoted = /^(?:log_format\s|#|')|^"(?:[^"\\]|\\.)*"\s*;?$/.test(text);
  const { format, escape } = isQuoted
    ? directiveOf(text)
    : { format: unescaped(text), escape: 'default' };
  const template = templateOf(
    format.split(VARIABLE).map((part, index) => (index % 2 === 0 ? part : fieldOf(part))),
  );
  const forged = template.fields.find(({ shape }) => shape.writer === 'client');
  if (escape === 'none' && forged !== undefined) {
    throw new Error(
      `with escape=none, a client can write whole fields and lines into ${forged.written}: remove escape=none in nginx and here`,
    );
  }
  return template;
}

function directiveOf(text: string): { readonly format: string; readonly escape: string } {
  const words = (text.match(WORDS) ?? []).filter((word) => !word.startsWith('#'));
  const end = words.includes(';') ? words.indexOf(';') : words.length;
  if (words.lastIndexOf('log_format') > 0) {
    throw new Error('it has several log_format directives: keep the one that this log uses');
  }
  const strings = words.slice(words[0] === 'log_format' ? 2 : 0, end);
  const escape = /^escape=(.*)/.exec(strings[0] ?? '')?.[1];
  const format = strings.slice(escape === undefined ? 0 : 1).map((word) => {
    if (!/^['"]/.test(word)) return unescaped(word);
    if (word.length < 2 || word.at(-1) !== word[0]) {
      throw new Error(`the quote before ${word.slice(1)} is not closed`);
    }
    return unescaped(word.slice(1, -1));
  });
  return { format: format.join(''), escape: escape ?? 'default' };
}

const unescaped = (text: string): string =>
  text.replaceAll(/\\(["'\\trn])/g, (_all, char: string) => ESCAPED[char] ?? char);

function fieldOf(written: string): Field {
  const name = written.replaceAll(/[${}]/g, '').toLowerCase();
  return { written, name, shape: SHAPES.get(name) ?? TEXT };
}
