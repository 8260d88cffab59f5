/** Where the probe and a client differ, and the probe is right. */
export interface Disagreement {
  readonly client: 'curl' | 'chromium' | 'c-ares' | 'dig';
  /** Substrings of the names of oddities that occur together. */
  readonly oddities: readonly string[];
  readonly why: string;
}

const asChromium = (...oddities: readonly string[]): Disagreement => ({
  client: 'curl',
  oddities,
  why: 'Chromium shows it like that',
});
const refusedByBrowsers = (oddity: string): Disagreement => ({
  client: 'curl',
  oddities: [oddity],
  why: 'Chromium and Firefox show an error page',
});

export const DISAGREEMENTS: readonly Disagreement[] = [
  ...[
    'gzip with a wrong checksum',
    'gzip with something behind it',
    'an unknown content encoding',
    'a length that is no number',
    'an empty length',
    'an unknown transfer encoding',
    'HTTP/1.2',
    'no status',
    'a status of two digits',
    'a header without a colon',
    'an empty line first',
  ].map((oddity) => asChromium(oddity)),
  asChromium('HTTP/1.0', 'chunk'),
  asChromium('HTTP/2 in the status line', 'chunk'),
  // It is sent as `gzip, chunked`: the same two cases.
  asChromium('HTTP/1.0', 'gzip as a transfer encoding'),
  asChromium('HTTP/2 in the status line', 'gzip as a transfer encoding'),
  {
    client: 'curl',
    oddities: ['raw deflate', ' bytes'],
    why: 'it decodes the same bytes when they arrive at once, and fails on some ways to split them',
  },
  refusedByBrowsers('a common name only'),
  {
    client: 'curl',
    oddities: ['a password', 'home again'],
    why: 'browsers do not send a password again after another host was asked (Fetch, "HTTP-redirect fetch")',
  },
  {
    client: 'curl',
    oddities: ['a fragment', 'a query alone'],
    why: 'it writes the query behind the fragment, and loses it; browsers and RFC 3986 section 5.2 keep it',
  },
  refusedByBrowsers('two different lengths'),
  refusedByBrowsers('two dispositions'),
  {
    client: 'chromium',
    oddities: ['gzip as a transfer encoding'],
    why: 'it shows the compressed bytes; curl and RFC 9112 section 6.1 have the content',
  },
  {
    client: 'chromium',
    oddities: ['over HTTP/2', 'more length than content'],
    why: 'it shows the part that came, which it refuses over HTTP/1.1; RFC 9113 section 8.1.1 calls it malformed',
  },
  ...(['curl', 'chromium'] as const).map((client) => ({
    client,
    oddities: ['gzip in several members'],
    why: 'RFC 1952 section 2.2: the content is all members; newer curl and Firefox read them',
  })),
  ...['no EDNS', 'EDNS is not implemented'].map((oddity) => ({
    client: 'dig' as const,
    oddities: [oddity],
    why: 'it shows the first answer; resolvers ask again without EDNS (RFC 6891 section 6.2.2)',
  })),
];
