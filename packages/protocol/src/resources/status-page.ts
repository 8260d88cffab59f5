/** Status pages, the public view of monitors: their input form and their stored form. */
import Type, { type Static } from 'typebox';
import { OwningClient, Selector } from '../selectors/selector.ts';
import { INPUT_LIMITS } from '../limits.ts';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { Timezone } from '../values/time-schemas.ts';

const Line = writtenText(
  Type.String({
    minLength: 1,
    maxLength: 100,
    pattern: String.raw`\S`,
    patternErrorMessage: 'must not be blank',
  }),
);
const Colour = Type.String({ pattern: '^#[0-9a-fA-F]{6}$', examples: ['#1a6b54'] });
const Colours = Strict({ background: Colour, text: Colour });
const Address = Type.String({
  maxLength: 2_048,
  pattern: '^https?://[^\\s"<>]+$',
  examples: ['https://shop.example/'],
});

const Logo = (description: string) =>
  Type.Optional(
    Type.String({
      // 64 KiB in base64, plus the prefix.
      maxLength: 87_420,
      pattern:
        '^(?:https?://[^\\s"<>]{1,2040}|data:image/(?:png|webp|jpeg);base64,[A-Za-z0-9+/]+={0,2})$',
      description,
    }),
  );

const Link = Strict({
  label: Line,
  url: Type.String({
    maxLength: 500,
    pattern: '^(?:https?://|mailto:)[^\\s"<>]+$',
    patternErrorMessage:
      'must be an address such as https://shop.example/help or mailto:help@shop.example',
    examples: ['https://shop.example/help'],
  }),
});

const RowDetails = Strict({
  description: Type.Optional(
    writtenText(
      Type.String({ maxLength: 300, description: 'Plain text beside its name.' }),
      'lines',
    ),
  ),
  url: Type.Optional(Link.properties.url),
});

const Group = Strict({
  name: Line,
  /** Without it the group has no monitors. They stand in the order of `monitors`, and then by name. */
  select: Type.Optional(Selector),
  components: Type.Optional(
    Type.Array(Strict({ id: Slug, name: Line }), {
      maxItems: 50,
      description:
        'Components that no monitor covers. Only a declared incident changes their state.',
    }),
  ),
  folded: Type.Optional(
    Type.Boolean({ description: 'The group starts folded while all of it is operational.' }),
  ),
});

/** The periods that visitors can choose, in days. */
export const PAGE_PERIODS = [30, 90, 365] as const;
export type PagePeriod = (typeof PAGE_PERIODS)[number];

/** The periods that a badge can cover, in days. */
export const BADGE_PERIODS = [1, 7, ...PAGE_PERIODS] as const;
export type BadgePeriod = (typeof BADGE_PERIODS)[number];

const MAX_GROUPS = 50;

export const StatusPage = Strict({
  id: Slug,
  title: Line,
  description: Type.Optional(writtenText(Type.String({ maxLength: 500 }), 'lines')),
  /** The title's link. */
  homepage: Type.Optional(Address),
  logo: Logo(
    'PNG, WebP or JPEG as a data URL, of at most 64 KiB: a file of the page, exported with it. ' +
      "Or an image's address, which visitors' browsers load it from.",
  ),
  darkLogo: Logo('Replaces `logo` for visitors in dark mode, and has the same form.'),
  links: Type.Optional(
    Type.Array(Link, {
      maxItems: 8,
      description: 'Links at the foot of every page, such as support, imprint and privacy.',
    }),
  ),
  footer: Type.Optional(
    writtenText(
      Type.String({ maxLength: 500, description: 'Plain text below the links.' }),
      'lines',
    ),
  ),
  /** `#rrggbb`, of links and of the line above the page. */
  accent: Type.Optional(Colour),
  /** Overrides the theme. Each pair needs a contrast of at least 4.5 to 1. */
  colours: Type.Optional(Strict({ light: Type.Optional(Colours), dark: Type.Optional(Colours) })),
  scheme: Type.Optional(
    Type.Enum(['auto', 'light', 'dark'], {
      description:
        "`auto` follows the visitor's device. It is the default, unless `css` is readable in only one scheme.",
    }),
  ),
  css: Type.Optional(
    writtenText(
      Type.String({
        maxLength: INPUT_LIMITS['style-bytes'].value,
        description:
          'A style sheet of at most 64 KiB, which follows the built-in one. It can load nothing but data URLs.',
        examples: [':root { --radius: 0 }'],
      }),
      'lines',
    ),
  ),
  days: Type.Optional(
    Type.Enum([...PAGE_PERIODS], {
      type: 'integer',
      description: 'The period that the page and its uptime badges show first; 90 by default.',
    }),
  ),
  /** In the order of the page. A monitor is shown in the first group that selects it. */
  groups: Type.Array(Group, { minItems: 1, maxItems: MAX_GROUPS }),
  /** Public display names, by monitor id. */
  names: Type.Optional(Type.Record(Slug, Line)),
  details: Type.Optional(
    Type.Record(Slug, RowDetails, {
      description: 'A `description` and a `url` for a row, by the id of its monitor or component.',
    }),
  ),
  regionNames: Type.Optional(
    Type.Record(Slug, Line, {
      description:
        'What the page calls each region, such as `eu-west: Europe`. Without a name, it says "some regions".',
    }),
  ),
  draft: Type.Optional(
    Type.Boolean({
      description:
        'Only people who are signed in can open a draft, and it notifies no subscribers.',
    }),
  ),
  language: Type.Optional(
    Type.Enum(['en', 'de', 'fr', 'es', 'pt', 'ja', 'zh', 'ar'], {
      description:
        'Of the page, its mails and its feeds; `en` by default. The others are machine-translated.',
    }),
  ),
  timezone: Type.Optional(
    Type.With(Timezone, {
      description:
        'An IANA time zone, for the times in its mails and the days of its bars; UTC by default.',
    }),
  ),
  responseTimes: Type.Optional(
    Type.Boolean({ description: 'Show median response times, and offer badges of them.' }),
  ),
  client: OwningClient,
  listed: Type.Optional(
    Type.Boolean({
      description:
        'Whether `/status` names it where there are several pages; true by default. ' +
        'An unlisted public page is at `/status/ID_LINKKEY/`.',
    }),
  ),
  linkKey: Type.Optional(
    Type.String({
      pattern: '^[a-z0-9]{20,64}$',
      patternErrorMessage: 'must be 20 to 64 lower-case letters and digits',
      description:
        "The secret part of an unlisted page's address, which the server chooses. Omit it to keep the stored one, or change it to end the old link.",
    }),
  ),
  domain: Type.Optional(
    Type.String({
      maxLength: 253,
      pattern: '^(?:[a-z0-9][a-z0-9-]{0,62}\\.)+[a-z][a-z0-9-]{1,62}$',
      patternErrorMessage: 'must be a host name in lower case, such as status.example.com',
      description:
        'Requests for this host get the page and nothing else. Setting it needs `admin`.',
      examples: ['status.example.com'],
    }),
  ),
  access: Type.Optional(
    Type.Enum(['public', 'password', 'sign-in'], {
      description:
        'Who can open the page; `public` by default. A change removes the subscribers of a private page.',
    }),
  ),
  password: Type.Optional(
    Type.String({
      minLength: 8,
      maxLength: 200,
      description: 'For `access: password`. Never returned; omit it to keep the stored one.',
    }),
  ),
  embedOrigins: Type.Optional(
    Type.Array(
      Type.String({
        maxLength: 100,
        pattern: String.raw`^https?://(?:\*\.)?[a-zA-Z0-9-]+(?:\.[a-zA-Z0-9-]+)*(?::\d{1,5})?/?$`,
        patternErrorMessage:
          'must be a site without a path, such as https://shop.example or https://*.shop.example',
        examples: ['https://shop.example'],
      }),
      { maxItems: 20, description: 'The sites that may show a public page in a frame.' },
    ),
  ),
  showBlips: Type.Optional(
    Type.Boolean({ description: 'Also list and announce outages of less than two minutes.' }),
  ),
  updates: Type.Optional(
    Strict({
      channel: Type.Optional(
        Type.String({
          maxLength: 63,
          description: 'An email channel: its server sends updates to subscribers.',
        }),
      ),
      webhooks: Type.Optional(
        Type.Boolean({ description: 'Visitors can subscribe a webhook or Slack.' }),
      ),
    }),
  ),
  evidence: Type.Optional(
    Type.Boolean({
      description:
        'Whether visitors may download the evidence files of incidents. Such a file holds the check as ' +
        'it was signed: its address, headers and assertions, but no secret. Without this the page says ' +
        'only how often its monitors are checked, and from how many regions.',
    }),
  ),
});
export type StatusPage = Static<typeof StatusPage>;

/** An exported page. Paths are relative to `base`. */
export const StatusPageFiles = Strict({
  base: Type.String({
    maxLength: 2_048,
    pattern: '^https?://[^\\s"<>?#]+/$',
    description: 'The URL it will be served at, with a trailing slash.',
    examples: ['https://status.example/'],
  }),
  files: Type.Array(
    Strict({
      path: Type.String(),
      type: Type.String(),
      text: Type.String(),
      /** For a binary file: how `text` encodes its bytes. */
      encoding: Type.Optional(Type.Literal('base64')),
    }),
  ),
});
export type StatusPageFiles = Static<typeof StatusPageFiles>;

/** A row of a status page. */
export const PageComponent = Strict({
  id: Slug,
  name: Type.String(),
  group: Type.String(),
  /** The id that visitors see, if `id` was derived from the monitor's address. */
  publicId: Type.Optional(Type.String()),
  /** False if no monitor covers it. */
  monitored: Type.Boolean(),
});
export type PageComponent = Static<typeof PageComponent>;

export const PageComponentList = Strict({ components: Type.Array(PageComponent) });

/** It has no row any more, and the page still shows its incidents or past maintenance. */
const FormerMonitor = Strict({
  id: Slug,
  name: Type.String(),
  incidents: Type.Integer({ minimum: 0 }),
});
export type FormerMonitor = Static<typeof FormerMonitor>;

export const FormerMonitorList = Strict({ monitors: Type.Array(FormerMonitor) });

/** The certificate of a page's custom domain. */
export const DomainCertificate = Strict({
  state: Type.Enum(['unmanaged', 'pending', 'issued', 'failed'], {
    description: '`unmanaged`: this server orders none, or the page is a draft or has no domain.',
  }),
  expiresAt: Nullable(Timestamp),
  /** Why the last order failed. */
  error: Nullable(Type.String()),
});
export type DomainCertificate = Static<typeof DomainCertificate>;

/** What the groups of a page select a monitor by. */
export const PlacesQuery = Strict({
  id: Type.String({ maxLength: 200 }),
  name: Type.String({ maxLength: 1_000 }),
  group: Nullable(Type.String({ maxLength: 1_000 })),
  labels: Type.Record(Type.String(), Type.String()),
  client: OwningClient,
});
export type PlacesQuery = Static<typeof PlacesQuery>;

/** What decides which monitors a status page shows, and to whom. */
export const PublicationQuery = Strict({
  id: Type.Optional(Type.With(Slug, { description: 'Omit it for a new page.' })),
  selectors: Type.Array(Selector, { maxItems: MAX_GROUPS, description: 'Those of its groups.' }),
  ...Type.Pick(StatusPage, ['client', 'access', 'listed', 'evidence']).properties,
});
export type PublicationQuery = Static<typeof PublicationQuery>;

export const PagePublication = Strict({
  client: Type.With(Nullable(Slug), { description: 'The existing client that it would have.' }),
  shown: Type.Array(
    Strict({
      id: Slug,
      name: Type.String(),
      hasPast: Type.Boolean({ description: 'False if its time with others stays hidden.' }),
    }),
    { description: 'The monitors that visitors cannot see yet.' },
  ),
  revealed: Type.Array(Strict({ id: Slug, name: Type.String() }), {
    description: 'The monitors whose evidence visitors cannot download yet.',
  }),
});
export type PagePublication = Static<typeof PagePublication>;

/** A status page that shows a monitor. */
export const PublicPlace = Strict({
  page: Slug,
  title: Type.String(),
  group: Type.String(),
  access: Type.Enum(['public', 'password', 'sign-in']),
  draft: Type.Boolean(),
  /** The page publishes the evidence of incidents, with the monitor's target. */
  evidence: Type.Boolean(),
  /** Visitors can subscribe to it. */
  notifies: Type.Boolean(),
});
export type PublicPlace = Static<typeof PublicPlace>;
