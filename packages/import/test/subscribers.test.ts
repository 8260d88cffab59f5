/** Tables of subscribers, as people and other tools save them. */
import { expect, test } from 'vitest';
import {
  readSubscribers,
  submitSubscribers,
  summariseColumns,
  type ColumnChoices,
} from '../src/index.ts';

const NAMES = ['Shop', 'API', 'Search, Europe'];
const read = (text: string, names: string[] | null = NAMES) =>
  readSubscribers({ file: 'a.csv', bytes: new TextEncoder().encode(text) }, names);
const listLeftOut = (text: string) =>
  read(text).leftOut.map(({ where, what }) => `${where} ${what}`);
const BOTH = [{ email: 'ada@example.com' }, { email: 'ben@example.org' }];

test.each([
  'ada@example.com\nben@example.org',
  '\uFEFFEmail\r\nAda@Example.com \r\n\r\nben@example.org\r\n',
  'ada@example.com, ben@example.org',
  'Ada <ada@example.com>; Ben <ben@example.org>;',
  'Name;E-Mail-Adresse;Address\n"Lovelace; Ada";ada@example.com;1 High St\nBen;mailto:ben@example.org;',
  'sep=|\nEmail|Manager\nada@example.com|cy@example.com\nEmail|Manager\nben@example.org|cy@example.com',
  'Name,Customer email\nAda,ada@example.com\nBen,ben@example.org',
  'Email,Unsubscribe link,SMS opt-out\nada@example.com,https://a.example/1,yes\nben@example.org,https://a.example/2,',
  'Ada\tada@example.com\nBen\tben@example.org',
  'email,ada@example.com,yes\nemail,ben@example.org,no',
  '| Email | Confirmed |\n| --- | --- |\n| ada@example.com | yes |\n| ben@example.org | 2026-01-01 |',
])('%j has two subscribers', (text) => {
  expect(read(text)).toMatchObject({ subscribers: BOTH, leftOut: [] });
});

test('of the fields of Statuspage, only working subscriptions by email are taken', () => {
  const text = `id,mode,email,phone_number,endpoint,quarantined_at,components
a1,email,ada@example.com,,,,"Shop,API"
a2,sms,,5550100,,,
a3,webhook,ops@example.com,,https://hooks.example/a,,
a4,email,old@example.com,,,2026-03-01T10:00:00Z,
a5,email,ben@example.org,,,,
a6,email,cy@example,,,,
a7,email,ADA@example.com,,,,"Search, Europe"
a8,email,old@example.com,,,,`;
  expect(read(text).subscribers).toEqual([
    { where: 'a.csv:2', email: 'ada@example.com', components: ['Shop', 'API', 'Search, Europe'] },
    { where: 'a.csv:6', email: 'ben@example.org' },
  ]);
  expect(listLeftOut(text)).toEqual([
    'a.csv:3 it subscribed by sms, and only email can be added',
    'a.csv:4 ops@example.com subscribed by webhook, and only email can be added',
    'a.csv:5 old@example.com has "2026-03-01T10:00:00Z" under "quarantined_at"',
    'a.csv:7 "cy@example" is not an email address',
    'a.csv:8 ada@example.com repeats a.csv:2, and is added once',
    'a.csv:9 old@example.com is left out in a.csv:5',
  ]);
  expect(read(text, null).subscribers[0]).not.toHaveProperty('components');
});

test.each([
  ['Status', 'Active', 'Unsubscribed'],
  ['State', 'confirmed', 'pending'],
  ['Unsubscribed', 'FALSCH', 'WAHR'],
  ['Opt-out', '', 'yes'],
  ['HasOptedOutOfEmail', '0', '1'],
  ['Email Opt Out', 'false', 'true'],
  ['Do not email', '', 'x'],
  ['UNSUB_TIME', '', '2026-01-01'],
  ['Abgemeldet', 'nein', 'ja'],
  ['Opt-in', 'yes', 'no'],
  ['Consent', 'given', 'withdrawn'],
  ['Email status', 'subscribed', 'Non-subscribed'],
  ['Notes', 'Called twice', 'Opted-out'],
  ['confirmedAt', '2026-01-01', ''],
])('the column %s leaves out who has not agreed', (heading, yes, no) => {
  const text = `Our customers\nEmail,${heading}\nada@example.com,${yes}\nben@example.org,${no}`;
  expect(read(text).subscribers).toMatchObject([{ email: 'ada@example.com' }]);
  expect(listLeftOut(text)).toEqual([
    'a.csv:1 has no email address',
    `a.csv:4 ben@example.org has "${no}" under "${heading}"`,
  ]);
});

test.each([
  ['Shop; Search, Europe', ['Shop', 'Search, Europe']],
  ['[""Shop"", ""API""]', ['Shop', 'API']],
  ['Shop\nAPI', ['Shop', 'API']],
  ['[]', undefined],
  ['All', undefined],
])('the components %s', (cell, components) => {
  expect(read(`email,components\nada@example.com,"${cell}"`).subscribers[0]?.components).toEqual(
    components,
  );
});

test('an address from a word processor has its apostrophe and its dash again', () => {
  expect(read('o’neil@a–b.example').subscribers).toMatchObject([{ email: "o'neil@a-b.example" }]);
});

test('a refusal counts without a header, and on any row of its address', () => {
  expect(listLeftOut('ada@example.com,\nben@example.org,opted out\nben@example.org,')).toEqual([
    'a.csv:2 ben@example.org has "opted out"',
    'a.csv:3 ben@example.org is left out in a.csv:2',
  ]);
});

test.each([
  ['Account manager,Customer email\nA,B', '"Account manager" and "Customer email"'],
  ['Account manager,Customer email\nA,', '"Account manager"'],
  ['Owner,Customer\nA,\n,B', '"Owner" and "Customer"'],
  ['Contact,Customer\nA,B', '"Contact" and "Customer"'],
  ['Email,Customer email\nA,B', '"Email" and "Customer email"'],
  ['A,B\nA,cy@example.com', 'column 1 and column 2'],
  ['Shop,A,B', 'column 2 and column 3'],
])('%j is refused as ambiguous', (table, columns) => {
  const text = table.replaceAll(/\bA\b/g, 'ada@example.com').replace(/\bB\b/, 'ben@example.org');
  expect(() => read(text)).toThrow(
    expect.objectContaining({
      message: expect.stringContaining(`has addresses in ${columns}, and does not say`) as string,
      hint: expect.stringContaining('write "Email" above') as string,
    }),
  );
});

test.each(['Email\nada@example.com\noops', '\nada@example.com\noops'])(
  'the only cell of a row in %j is quoted',
  (text) => {
    expect(listLeftOut(text)).toEqual(['a.csv:3 "oops" is not an email address']);
  },
);

test('a table without an address is refused', () => {
  expect(() => read('name\nAda')).toThrow('has no email address');
});

test('a long table is sent in parts, and a refusal names its row', async () => {
  const table = read(Array.from({ length: 5_002 }, (_, i) => `n${i + 1}@example.com`).join('\n'));
  const result = await submitSubscribers(table, ([, second, ...rest]) =>
    Promise.resolve({
      added: rest.length + 1,
      skipped: [{ index: 1, email: second!.email, reason: 'unsubscribed', detail: 'has left' }],
    }),
  );
  expect(result).toEqual({
    added: 5_000,
    leftOut: [2, 5_002].map((n) => ({ where: `a.csv:${n}`, what: `n${n}@example.com has left` })),
  });
});

const choose = (text: string, choices: ColumnChoices) =>
  readSubscribers({ file: 'a.csv', bytes: new TextEncoder().encode(text) }, NAMES, choices);
const listUnclear = (text: string) =>
  read(text).columns.flatMap(({ name, isUnclear }) => (isUnclear ? name : []));

test.each([
  ['Wants updates', 'yes', 'no', 'consent'],
  ['Einwilligung', 'ja', 'nein', 'consent'],
  ['subscribed_to_emails', 'true', 'false', 'consent'],
  ['News', 'x', '', 'consent'],
  ['Status', '1', '0', 'consent'],
  ['gone', 'f', 't', 'opt-out'],
] as const)('the unknown column %s is unclear until it is named', (heading, yes, no, choice) => {
  const text = `id,Email,${heading}\n1,ada@example.com,${yes}\n2,ben@example.org,${no}`;
  expect(listUnclear(text)).toEqual([heading]);
  const { subscribers, columns } = choose(text, [[heading.toUpperCase(), choice]]);
  expect(subscribers).toMatchObject([{ email: 'ada@example.com' }]);
  expect(summariseColumns(columns)).toBe(
    `Columns used: "Email" (address), "${heading}" (${choice}). Ignored: "id".`,
  );
  expect(choose(text, [[heading, 'ignore']]).columns.some(({ isUnclear }) => isUnclear)).toBe(
    false,
  );
});

test.each([
  ['is_subscribed', 't', 'f'],
  ['isUnsubscribed', 'f', 't'],
])('t and f are truth values under %s', (heading, yes, no) => {
  const text = `email,${heading}\nada@example.com,${yes}\nben@example.org,${no}`;
  expect([read(text).subscribers.length, read(text).subscribers[0]?.email]).toEqual([
    1,
    'ada@example.com',
  ]);
  expect(listUnclear(text)).toEqual([]);
});

test('a column without a heading has a number, an unknown word is no consent, and a wrong name is refused', () => {
  const text = 'ada@example.com,yes\nben@example.org,no\ncy@example.com,ei';
  expect(listUnclear(text)).toEqual(['column 2']);
  expect(choose(text, [['column 2', 'consent']]).subscribers).toHaveLength(1);
  expect(() => choose(text, [['Consent', 'consent']])).toThrow('has no column "Consent"');
});

test.each<[string, ColumnChoices]>([
  ['Opt-in', []],
  ['Newsletter', [['Newsletter', 'consent']]],
])(
  'a no under %s outweighs a yes in another row, and an empty cell does not',
  (heading, choices) => {
    const rows = ['ada,no', 'ada,yes', 'ben,yes', 'BEN,no', 'cy,', 'cy,yes'];
    const text = [`Email,${heading}`, ...rows.map((row) => row.replace(',', '@example.com,'))];
    expect(choose(text.join('\n'), choices).subscribers).toMatchObject([
      { email: 'cy@example.com' },
    ]);
  },
);
