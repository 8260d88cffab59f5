/** Recognises known phrases in an error page or JSON message. */
import { majorityRule } from '../rule.ts';
import { findingOf } from '../scene.ts';

/** Whole phrases, because a single word can occur in any text. */
const PHRASES: readonly (readonly [subject: string, phrase: RegExp])[] = [
  [
    'the database',
    /error establishing a database connection|\bSQLSTATE\b|(?:can(?:no|')t|could not|unable to|failed to) connect to (?:the )?(?:local )?(?:database|db|mysql|mariadb|postgres(?:ql)?|mongodb)\b|database (?:connection|server) (?:error|failed|refused|timed out|unavailable)|remaining connection slots are reserved|too many connections for (?:role|database)|too many clients already/i,
  ],
  ['the disk', /no space left on device|disk (?:is )?full|\bENOSPC\b/i],
  [
    'memory',
    /\bout of memory\b|java heap space|cannot allocate memory|memory size of \d+ bytes exhausted/i,
  ],
  ['the hosting account', /account (?:has been |is )?suspended|bandwidth limit exceeded/i],
  ['the domain', /domain (?:name )?(?:has )?expired|domain is for sale/i],
  [
    'maintenance',
    /(?:down|closed|unavailable|offline|undergoing) (?:for |due to )?(?:scheduled |planned )?maintenance|^(?:scheduled |site )?maintenance(?: mode)?$|maintenance in progress/i,
  ],
  ['overload', /\boverloaded\b|over capacity|server (?:is )?too busy|too many connections/i],
  ['a rate limit', /\btoo many requests\b|rate limit(?:ed| exceeded)/i],
];

export const blameErrorText = majorityRule((scene, witness) => {
  const page = findingOf(scene, witness, 'http_page') ?? findingOf(scene, witness, 'http_says');
  if (page === null) return undefined;
  const { title = [], lines = [], fields = [] } = page.values;
  const texts = [
    ...title,
    ...lines,
    ...fields.map((field) => field.slice(field.indexOf(': ') + 2)),
  ];
  for (const text of texts) {
    const subject = PHRASES.find(([, phrase]) => phrase.test(text))?.[0];
    if (subject !== undefined) return { key: subject, text: `the answer says "${text}"` };
  }
  return null;
}, true);

/** RFC 6585 section 4. */
export const blameRateLimit = majorityRule((_scene, { response, reason }) =>
  response?.status === 429 ? { key: 'a rate limit', text: reason ?? 'HTTP 429' } : null,
);
