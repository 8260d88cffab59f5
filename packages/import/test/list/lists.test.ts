/** Lists of URLs, as people and spreadsheets save them. */
import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { importList } from '../../src/index.ts';

const read = (content: string | Uint8Array) =>
  importList([
    { file: 'list', bytes: typeof content === 'string' ? Buffer.from(content) : content },
  ]);
const notesOf = (content: string | Uint8Array) =>
  read(content).notes.map(({ where, what }) => `${where}: ${what}`);

const SITES = [
  { name: 'Café, Bar', url: 'https://shop.example/?a=1,2', interval: '60s' },
  { name: 'Blog', url: 'https://blog.example/', interval: '300s' },
];
const table = (separator: string) =>
  [
    ['Name', 'URL', 'Interval'],
    ['"Café, Bar"', '"https://shop.example/?a=1,2"', '60'],
    ['Blog', 'https://blog.example/', '300'],
  ]
    .map((row) => row.join(separator))
    .join('\r\n');

test.each<[string, string | Uint8Array]>([
  ['commas', table(',')],
  ['semicolons, named in the first line', `sep=;\r\n${table(';')}`],
  ['tabs, in UTF-16', Buffer.from(`\uFEFF${table('\t')}`, 'utf16le')],
  ['Windows-1252', Buffer.from(table(';'), 'latin1')],
  [
    'a title and empty rows',
    `Sites of acme.example;;\n;;\n${table(';').replaceAll('\r\n', '\n;;\n')}\n\n`,
  ],
  ['spaces around cells', table(' , ')],
  ['a Markdown table', table(' | ').replace('\r\n', '\n--- | --- | ---\n')],
])('reads a table with %s', (_, content) => {
  expect(read(content).monitors).toMatchObject(SITES);
});

test('reads one target a line, of any type', () => {
  const text = `# ours
https://shop.example/?ids=1,2
- Blog: blog.example # the blog
db.example:5432
192.0.2.1
tls://mail.example:993
https://me:planted@api.example/
https://shop.example/?ids=1,2
ftp://files.example
not an address
`;
  const { monitors } = read(text);
  expect(monitors).toMatchObject([
    { name: 'shop.example', url: 'https://shop.example/?ids=1,2' },
    { name: 'Blog', url: 'https://blog.example' },
    { type: 'tcp', host: 'db.example', port: 5432 },
    { type: 'icmp', host: '192.0.2.1' },
    { type: 'tls', host: 'mail.example', port: 993 },
    { url: 'https://api.example/', http: { auth: { basic: { username: 'me' } } } },
  ]);
  expect(JSON.stringify(monitors)).not.toContain('planted');
  expect(notesOf(text)).toEqual([
    'list:9: was left out: there is no check for ftp',
    'list:10: was left out: "not an address" is not a URL or host name',
    'list:8: repeats list:2, and is imported once',
  ]);
  expect(read('a.example, b.example, c.example').monitors).toHaveLength(3);
});

test('finds columns by their content, and notes those that it does not use', () => {
  const text = '1;Shop.com;https://shop.example/;Ann\n2;Blog;https://blog.example/;Bob\n';
  expect(read(text).monitors).toMatchObject([
    { name: 'Shop.com', url: 'https://shop.example/' },
    { name: 'Blog' },
  ]);
  expect(notesOf(text)).toEqual([
    expect.stringMatching(/^list: column 1 was left out/),
    expect.stringMatching(/^list: column 4 was left out/),
  ]);
});

test('takes no category for a name', () => {
  const { monitors } = read('url,code\na.example,NEWS\nb.example,NEWS\n');
  expect(monitors.map(({ name }) => name)).toEqual(['a.example', 'b.example']);
});

test('reads the columns that it knows', () => {
  const text = `Host,Type,Port,Group,Interval (min),Keyword,Active,Tags
shop.example,,,Web,5,Cart,yes,"a, b"
db.example,port,5432,Data,soon,,no,
`;
  expect(read(text).monitors).toMatchObject([
    {
      url: 'https://shop.example',
      group: 'Web',
      interval: '5m',
      assertions: ['body contains "Cart"'],
      labels: { a: '', b: '' },
    },
    { type: 'tcp', host: 'db.example', port: 5432, enabled: false },
  ]);
  expect(notesOf(text)).toEqual(['list:3: interval "soon" was left out: write it like 60s or 5m']);
});

const workbook = (rows: string, more = '') =>
  zipSync({
    'xl/workbook.xml': strToU8(
      '<workbook><sheets><sheet name="Sites" r:id="r1"/></sheets></workbook>',
    ),
    'xl/_rels/workbook.xml.rels': strToU8(
      '<Relationships><Relationship Id="r1" Target="worksheets/a.xml"/></Relationships>',
    ),
    'xl/sharedStrings.xml': strToU8(
      '<sst><si><r><t>Sh</t></r><r><t xml:space="preserve">op &amp; Caf&#233;</t></r></si><si><t>https://shop.example/</t></si></sst>',
    ),
    'xl/worksheets/a.xml': strToU8(`<worksheet><sheetData>${rows}</sheetData>${more}</worksheet>`),
    'xl/worksheets/_rels/a.xml.rels': strToU8(
      '<Relationships><Relationship Id="l" Target="https://blog.example/"/></Relationships>',
    ),
  });

test('reads xlsx: shared and rich text, and names that link to their site', () => {
  const shop = '<row r="3"><c r="B3" t="s"><v>0</v></c><c r="D3" t="s"><v>1</v></c></row>';
  expect(read(workbook(shop)).monitors).toMatchObject([
    { name: 'Shop & Café', url: 'https://shop.example/' },
  ]);
  const blog = '<row r="1"><c r="A1" t="inlineStr"><is><t>Blog</t></is></c></row>';
  const link = '<hyperlinks><hyperlink ref="A1" r:id="l"/></hyperlinks>';
  expect(read(workbook(blog, link)).monitors).toMatchObject([
    { name: 'Blog', url: 'https://blog.example/' },
  ]);
});

test('refuses what is no list', () => {
  expect(() => read('Name\nShop\n')).toThrow('list has no URL or host name');
  expect(() => read(workbook('').subarray(0, 90))).toThrow('list is damaged');
  const huge = zipSync({ 'xl/workbook.xml': new Uint8Array(33_000_000) }, { level: 0 });
  expect(() => read(huge)).toThrow('(limit workbook-bytes)');
});

test('a line of targets loses none, and a first row that is no header is named', () => {
  expect(read('a.example b.example c.example').monitors).toHaveLength(3);
  expect(notesOf('Intranet,localhost:8080\nShop,https://shop.example/').join()).toMatch(
    /list:1: was taken for a title/,
  );
});

test('takes a bare IPv6 address, and no network, time or MAC address', () => {
  const text =
    'host,port\n2001:db8::1,\n2001:db8::2,22\n10.0.0.0/24,\n10:30:00,\n00:11:22:33:44:55,';
  expect(read(text).monitors).toMatchObject([
    { type: 'icmp', host: '2001:db8::1' },
    { type: 'tcp', host: '2001:db8::2', port: 22 },
  ]);
  expect(read(text).notes.map(({ lost }) => lost)).toEqual(['monitor', 'monitor', 'monitor']);
});

test('cuts no URL at a separator without a note', () => {
  for (const url of ['https://a.example/?ids=a,b', 'https://a.example/?a=1;b=2']) {
    expect(read(url).monitors).toMatchObject([{ url }]);
  }
  for (const separator of ['\t', ', ']) {
    expect(read(`https://a.example/?a=1${separator}Shop`).monitors).toMatchObject([
      { name: 'Shop', url: 'https://a.example/?a=1' },
    ]);
  }
  expect(notesOf('https://a.example/x,y\nhttps://b.example/x,z\nhttps://c.example/')).toEqual([
    expect.stringMatching(/^list:1: its URL ends at the separator/),
    expect.stringMatching(/^list:2: its URL ends at the separator/),
  ]);
});

test('counts a second column of URLs as missing monitors', () => {
  const { notes } = read(
    'Name,Prod,Test\nA,https://a.example,https://t.example\nB,,https://u.example',
  );
  expect(notes.find(({ lost }) => lost === 'source')?.what).toMatch(/^column 2 "Prod" has URLs/);
});

test('reads statuses and switches as people write them', () => {
  const text = 'url;status code;active\na.example;200-299;WAHR\nb.example;200.0 or 301/302;nein';
  const { monitors, notes } = read(text);
  expect(monitors.map(({ assertions, enabled }) => [assertions, enabled])).toEqual([
    [['status in 200..299'], undefined],
    [['status in 200, 301, 302'], false],
  ]);
  expect(notes).toEqual([]);
});

test('says when an id depends on the order of the source', () => {
  expect(notesOf('name,url\nWeb,a.example\nweb,b.example')).toEqual([
    expect.stringMatching(/^list:3: is named like an earlier monitor/),
  ]);
});

test.each([
  ['interval (min)', '1.5', '90s', false],
  ['interval (min)', '0,5', '30s', false],
  ['interval_hours', '.25', '900s', false],
  ['interval （min）', '2', '2m', false],
  ['interval', '1,5 min', '90s', false],
  ['interval', '1 800', '1800s', false],
  ['interval', '1.800,00', '1800s', false],
  ['interval', '1.800', '1800s', true],
  ['interval', '60.000', '60s', true],
  ['timeout (ms)', '2.500', '2500ms', true],
  ['timeout', '2,500', '2500ms', true],
])('%s of %s is %s', (heading, cell, value, isAmbiguous) => {
  const text = `url;${heading}\nshop.example;${cell}`;
  expect(read(text).monitors).toMatchObject([{ [heading.replace(/[ _].*/, '')]: value }]);
  expect(notesOf(text)).toEqual(isAmbiguous ? [expect.stringContaining('is ambiguous')] : []);
});

test.each(['Total:  5', 'Prix\u00A0: 5', "'tis ", 'a\n# b'])(
  'the keyword %j stays as written',
  (keyword) => {
    expect(read(`name,url,keyword\nA  b,shop.example,"${keyword}"`).monitors).toMatchObject([
      { name: 'A b', assertions: [`body contains ${JSON.stringify(keyword)}`] },
    ]);
  },
);

test.each([',', ';', '\t'])('a name may begin with # in a table with %j', (separator) => {
  const text = 'name,url\n# of orders,https://a.example/'.replaceAll(',', separator);
  expect(read(text).monitors).toMatchObject([{ name: '# of orders', url: 'https://a.example/' }]);
  expect(notesOf(text)).toEqual([expect.stringMatching(/^list:2: begins with #/)]);
});

test.each([
  '# See the wiki, https://a.example/',
  '# https://a.example/,a.example',
  '# a,b,a.example',
])('%s stays a comment', (line) => {
  expect(read(`name,url\n${line}\nB,https://b.example/`).monitors).toMatchObject([{ name: 'B' }]);
});

test('a comment with an address is named', () => {
  const text = 'name,url\n# ours\n// Orders,https://a.example/\n"# of carts",https://b.example/';
  expect(read(text).monitors).toMatchObject([{ name: '# of carts' }]);
  expect(notesOf(text)).toEqual([expect.stringMatching(/^list:3: is a comment, so a\.example/)]);
  expect(notesOf('#a.example\nb.example')).toEqual([
    expect.stringMatching(/^list:1: is a comment/),
  ]);
});

test('Windows-1252 has a euro sign and curly quotes', () => {
  const bytes = Buffer.from('name,url,keyword\nAda\x92s,shop.example,5 \x80', 'latin1');
  expect(read(bytes).monitors).toMatchObject([
    { name: 'Ada’s', assertions: ['body contains "5 €"'] },
  ]);
});

test.each([
  'jdbc:postgresql://127.0.0.1:5432/x?user=a&password=hush',
  '127.0.0.1:6379,password=hush,ssl=True,abortConnect=False',
  'host=127.0.0.1 port=5432 password=hush',
  'Server=x;Pwd=hush',
])('the password of %s is not repeated', (line) => {
  for (const others of ['https://a.example/', 'a.example,Shop', 'a.example;Shop']) {
    expect(JSON.stringify(read(`${line}\n${others}\n${others}`))).not.toContain('hush');
    const imported = read(`${others}\n${others}\n${line}`);
    expect(JSON.stringify(imported)).not.toContain('hush');
    expect(JSON.stringify(imported.notes)).toContain('postgres://user@host/db');
  }
});

test.each(['', 'https://a.example/\nhttps://b.example/\n'])(
  'a replica set keeps its hosts after %j',
  (others) => {
    const url = 'mongodb://a.lan:27017,b.lan:27017/shop?replicaSet=rs0';
    expect(read(`${others}${url}\n`).monitors.at(-1)?.url).toBe(url);
  },
);

test('a name after a connection string is no host', () => {
  expect(read('redis://a.lan:6379,Cache\n').monitors).toMatchObject([
    { url: 'redis://a.lan:6379' },
  ]);
});

test.each([
  [',', ';'],
  [';', ','],
])('the header tells the separator %s from the %s between tags', (outer, inner) => {
  const text = `url${outer}tags\nhttps://shop.example/${outer}env=prod${inner}web\n`;
  expect(read(text).monitors).toMatchObject([
    { url: 'https://shop.example/', labels: { env: 'prod', web: '' } },
  ]);
});
