/** Removes credentials from what jobs and targets say: their errors quote connection strings, commands and headers. */
import { ISSUED } from './looks-secret.ts';

const NAME = String.raw`(?:pass(?:word|wd|phrase)|secret|token|credentials?|(?:api|access|account|private|secret)[_-]?key|(?<![a-z])(?:pass|pwd|sig|signature))`;
/** Quoted, also inside JSON or without its end, or else a word. MySQL reports `(using password: YES)`. */
const VALUE = String.raw`(?!(?:yes|no)\)|\[secret\])(?:\\"(?:[^\\\n]|\\[^"\n])*(?:\\")?|"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'?|[^\s;,&]+)`;

const after = (lead: string): RegExp => new RegExp(`(${lead})${VALUE}`, 'gi');

/** The first group of each is kept, and the rest of its match is the credential. */
const CREDENTIALS = [
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]*/g,
  /(\/\/)[^\s/]+(?=@)/g,
  // The connection strings of Go's drivers have no scheme.
  /(\w:)[^\s:]{1,256}(?=@(?:tcp|unix)\()/g,
  /(\b(?:Bearer|Basic) )(?=[a-z]*[\dA-Z])[\w.~+/=-]{8,}/g,
  /(\b(?:authorization|cookie): )(?!(?:Bearer|Basic) \[secret\])[^\n"'\\]+/gi,
  /(hooks\.slack\.com\/|\/api\/webhooks\/|api\.telegram\.org\/bot)[\w/:-]+/g,
  new RegExp(String.raw`()(?:${ISSUED.source}|\beyJ[\w-]{1,512}\.\w)(?<!PRIVATE KEY)[\w.-]*`, 'g'),
  after(String.raw`${NAME}(?:\\?["'])?[ \t]{0,8}(?:=>|[=:])[ \t]{0,8}`),
  after(String.raw`--[a-z-]{0,20}${NAME} (?!-)`),
  after(String.raw`\b(?:password|identified by) (?=')`),
  after(String.raw`\b(?:mysql|mariadb)[\w-]{0,12} (?:[^\n,;|&]{0,200}? )?-p(?=[^\s\d])`),
  after(String.raw`(?:^|\s)(?:-u|--user) ?[\w.@-]{1,128}:`),
];

/** Call it before the text is cut short, because a part of a credential may not be recognised. */
export const withoutCredentials = (text: string): string =>
  CREDENTIALS.reduce((rest, pattern) => rest.replaceAll(pattern, '$1[secret]'), text);
