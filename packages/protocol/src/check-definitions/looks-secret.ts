/** Recognises credentials that nobody marked. A wrong yes hides a value from evidence; a wrong no publishes a secret. */

const SECRET_WORD =
  /(?:secret|token|password|passwd|passphrase|passcode|apikey|accesskey|credentials?)$|^(?:auth|authorization|authentication|bearer|bypass|cookie|hmac|jwt|otp|pass|pin|psw|pw|pwd|sig|signature|session|sessionid|sessid|jsessionid|phpsessid)$/;
/** `token_type` and `auth-url` describe a secret, and are none. */
const DESCRIBES =
  /^(?:algorithm|count|date|enabled|endpoint|expires|format|length|method|mode|name|provider|scheme|timeout|type|uri|url|version)$/;
const HARMLESS_KEY = /^(?:cache|idempotency|partition|primary|public|routing|sort|surrogate)$/;
const SWITCH = /^(?:|true|false|yes|no|on|off|none|null|\d)$/i;

/** Issuers give their tokens these prefixes so that scanners find them. */
export const ISSUED =
  /\b(?:[sr]k_(?:live|test)_\w{10}|sk-[\w-]{20}|whsec_\w{10}|gh[pousr]_\w{20}|github_pat_\w{20}|glpat-[\w-]{16}|xox[abeprs]-[\w-]{10}|A[KS]IA[A-Z0-9]{16}|AIza[\w-]{30}|npm_\w{30}|SG\.[\w-]{16}|eyJ[\w-]{8,512}\.eyJ)|-----BEGIN [A-Z ]{0,20}PRIVATE KEY/;
const LOGIN = /^(?:bearer|basic|token) [\w.~+/=-]{8,}$|^[a-z][\w+]{0,20}:\/\/[^/\s:@]*:[^/\s@]+@/i;

function isSecretName(name: string): boolean {
  const words = name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z]+/)
    .filter((word) => word !== '');
  const [last = '', before = ''] = words.toReversed();
  if (DESCRIBES.test(last)) return false;
  return (last === 'key' && !HARMLESS_KEY.test(before)) || words.some((w) => SECRET_WORD.test(w));
}

/** Hexadecimal of 128 bits or more, or a long text that changes between capitals, small letters and digits. */
function isRandom(value: string): boolean {
  if (/^[0-9a-f]{32,}$/i.test(value)) return /\d/.test(value) && /[a-f]/i.test(value);
  if (!/^[\w+/-]{24,}={0,2}$/.test(value)) return false;
  if (![/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(value))) return false;
  // Names such as `getOrdersByCustomer2024` have long runs of one kind.
  const runs = value.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g) ?? [];
  return runs.length * 3.2 > value.length;
}

/** Whether a named value, such as a header or a query parameter, looks like a secret by its name or its value. */
export function looksSecret(name: string, value: string): boolean {
  if (SWITCH.test(value)) return false;
  return isSecretName(name) || ISSUED.test(value) || LOGIN.test(value) || isRandom(value);
}

const FIELDS = [
  // JSON, also inside a GraphQL query.
  /\b([\w.-]{1,128})\\?"?\s{0,8}:\s{0,8}\\?"((?:[^"\\]|\\[^"]){0,4096})/g,
  /"([\w.-]{1,128})"\s{0,8}:\s{0,8}(\d{4,64})\b/g,
  /(?:^|[&?#])([\w.%[\]-]{1,128})=([^&\s#]*)/g,
  /<(?:\w{1,32}:)?([\w.-]{1,128})(?:\s[^<>]{0,256})?>([^<]{1,4096})<\//g,
  /\bname="([^"]{1,128})"\r?\n\r?\n([^\r\n]*)/g,
];

/** The name under which a text's secret stands when no field holds it. */
const WHOLE = 'body';

const suspectFields = (text: string): { name: string; value: string }[] =>
  FIELDS.flatMap((pattern) => [...text.matchAll(pattern)])
    .map(([, name = '', value = '']) => ({ name, value: value.trim() }))
    .filter(({ name, value }) => looksSecret(name, value));

/** The names of the fields that look like secrets in JSON, a form, XML or a query. */
export function secretFieldsIn(text: string): string[] {
  const names = suspectFields(text).map(({ name }) => name);
  return names.length === 0 && ISSUED.test(text) ? [WHOLE] : [...new Set(names)];
}

/** What follows a scheme such as `Bearer`, a password in a URL, and a cookie that is more than a setting. */
const INNER = [
  /^[a-z]{1,20} ([\w.~+/=-]{8,})$/gi,
  /:\/\/[^/\s:@]{0,256}:([^/\s@]{1,4096})@/g,
  /(?:^|; ?)[\w.-]{1,128}=([^;&\s]{8,})/g,
];

/** The credentials inside a secret, such as the password in a body: a target may echo one without the rest. */
export function secretPartsOf(secret: string): string[] {
  const written = [
    ...suspectFields(secret).map(({ value }) => value),
    ...INNER.flatMap((pattern) => [...secret.matchAll(pattern)].map(([, part = '']) => part)),
  ];
  return [...written, ...written.map(withoutEscapes), ...secretsInJson(secret)];
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"' };

/** As the target reads the value of a form or of XML. */
function withoutEscapes(value: string): string {
  try {
    return decodeURIComponent(value.replaceAll('+', ' ')).replace(
      /&(amp|lt|gt|quot);/g,
      (entity, name: string) => ENTITIES[name] ?? entity,
    );
  } catch {
    return value;
  }
}

function secretsInJson(text: string): string[] {
  const found: string[] = [];
  if (!/^\s*[[{]/.test(text)) return found;
  try {
    JSON.parse(text, (name, value: unknown) => {
      if (typeof value === 'string' && looksSecret(name, value)) found.push(value);
      return value;
    });
  } catch {
    // Not JSON: the patterns have found its fields.
  }
  return found;
}

/** Names are compared without regard to case, as those of headers are. */
export const isListed = (name: string, names: readonly string[]): boolean =>
  names.some((one) => one.toLowerCase() === name.toLowerCase());
