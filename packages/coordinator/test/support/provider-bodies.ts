/**
 * Each provider's request body schema and limits, written from its documentation independently of
 * the code under test.
 */
import Type, { type TProperties } from 'typebox';

export const strict = (properties: TProperties) =>
  Type.Object(properties, { additionalProperties: false });
export const text = (maxLength: number) => Type.String({ minLength: 1, maxLength });
const Url = Type.String({ pattern: '^https?://[^\\s<>|"]+$', maxLength: 3_000 });
const optional = Type.Optional;

/** https://docs.slack.dev/reference/block-kit */
const plain = (max: number) =>
  strict({ type: Type.Literal('plain_text'), text: text(max), emoji: Type.Literal(false) });
const slackBlock = Type.Union([
  strict({ type: Type.Literal('header'), text: plain(150) }),
  strict({ type: Type.Literal('section'), text: plain(3_000) }),
  strict({
    type: Type.Literal('section'),
    fields: Type.Array(plain(2_000), { minItems: 1, maxItems: 10 }),
  }),
  // The only markup allowed is our own links.
  strict({
    type: Type.Literal('section'),
    text: strict({
      type: Type.Literal('mrkdwn'),
      text: Type.String({
        pattern:
          '^<https?://[^\\s<>|]+\\|[A-Z][a-z]+(?: of [\\w.: -]+)?>(?:  ·  <https?://[^\\s<>|]+\\|[A-Z][a-z]+(?: of [\\w.: -]+)?>)*$',
        maxLength: 3_000,
      }),
    }),
  }),
  strict({
    type: Type.Literal('context'),
    elements: Type.Array(plain(3_000), { minItems: 1, maxItems: 10 }),
  }),
]);
export const slack = strict({
  text: Type.String({ pattern: '^[^<>]+$', maxLength: 40_000 }),
  unfurl_links: Type.Literal(false),
  unfurl_media: Type.Literal(false),
  blocks: Type.Array(slackBlock, { minItems: 1, maxItems: 50 }),
});

const slackButtons = strict({
  type: Type.Literal('actions'),
  elements: Type.Array(
    strict({
      type: Type.Literal('button'),
      action_id: text(255),
      text: plain(75),
      value: text(2_000),
    }),
    { minItems: 1, maxItems: 25 },
  ),
});
const slackMentions = strict({
  type: Type.Literal('section'),
  text: strict({ type: Type.Literal('mrkdwn'), text: Type.String({ pattern: '^<[!@]' }) }),
});
export const slackBlocks = Type.Array(Type.Union([slackBlock, slackButtons, slackMentions]), {
  minItems: 1,
  maxItems: 50,
});

/** https://docs.slack.dev/reference/methods/chat.postMessage */
export const slackApp = strict({ ...slack.properties, channel: text(30) });

/** https://developer.pagerduty.com/docs/events-api-v2/trigger-events */
export const pagerduty = Type.Union([
  strict({
    routing_key: Type.String({ pattern: '^[A-Za-z0-9]{32}$' }),
    event_action: Type.Literal('trigger'),
    dedup_key: text(255),
    client: text(255),
    payload: strict({
      summary: text(1_024),
      source: text(255),
      severity: Type.Enum(['critical', 'error', 'warning', 'info']),
      timestamp: Type.String({ pattern: '^\\d{4}-\\d{2}-\\d{2}T' }),
      class: text(255),
      custom_details: Type.Record(Type.String(), Type.String()),
    }),
    links: Type.Array(strict({ href: Url, text: text(255) })),
  }),
  strict({
    routing_key: Type.String({ pattern: '^[A-Za-z0-9]{32}$' }),
    event_action: Type.Enum(['resolve', 'acknowledge']),
    dedup_key: text(255),
  }),
]);

/** https://core.telegram.org/bots/api#sendmessage; mentions and tags begin with no joiner. */
export const telegram = strict({
  chat_id: Type.String(),
  message_thread_id: Type.Integer(),
  text: Type.String({
    pattern:
      '^(?:[^<>@#&]|&(?:amp|lt|gt);|[@#]\\u2060|</?(?:b|code)>|<a href="https?://[^\\s<>"]+">|</a>)+$',
  }),
  parse_mode: Type.Literal('HTML'),
  disable_notification: Type.Optional(Type.Boolean()),
  link_preview_options: strict({ is_disabled: Type.Literal(true) }),
});

/** https://discord.com/developers/docs/resources/webhook#execute-webhook */
export const discord = strict({
  username: text(80),
  allowed_mentions: strict({ parse: Type.Array(Type.String(), { maxItems: 0 }) }),
  embeds: Type.Array(
    strict({
      title: Type.String({ pattern: '^(?:[^@<*_`]|\\\\[@<*_`])+$', maxLength: 256 }),
      description: Type.String({ maxLength: 4_096 }),
      color: Type.Integer({ minimum: 0, maximum: 0xffffff }),
      timestamp: Type.String(),
      fields: Type.Array(
        strict({
          name: text(256),
          value: Type.String({ pattern: '^(?:[^@<*_`]|\\\\[@<*_`])+$', maxLength: 1_024 }),
          inline: Type.Boolean(),
        }),
        { maxItems: 25 },
      ),
    }),
    { minItems: 1, maxItems: 10 },
  ),
});

/** https://adaptivecards.io/explorer; excludes elements that render Markdown. */
const run = strict({
  type: Type.Literal('TextRun'),
  text: Type.String({ minLength: 1 }),
  weight: optional(Type.Enum(['lighter', 'default', 'bolder'])),
  size: optional(Type.Enum(['small', 'default', 'medium', 'large', 'extraLarge'])),
  color: optional(Type.Enum(['default', 'accent', 'good', 'warning', 'attention'])),
  fontType: optional(Type.Enum(['default', 'monospace'])),
  selectAction: optional(strict({ type: Type.Literal('Action.OpenUrl'), url: Url })),
});
export const teams = strict({
  type: Type.Literal('message'),
  attachments: Type.Array(
    strict({
      contentType: Type.Literal('application/vnd.microsoft.card.adaptive'),
      contentUrl: Type.Null(),
      content: strict({
        $schema: Type.String(),
        type: Type.Literal('AdaptiveCard'),
        version: Type.Literal('1.4'),
        msteams: strict({ width: Type.Literal('Full') }),
        body: Type.Array(
          strict({
            type: Type.Literal('RichTextBlock'),
            inlines: Type.Array(run, { minItems: 1 }),
          }),
        ),
        actions: Type.Array(
          strict({ type: Type.Literal('Action.OpenUrl'), title: text(100), url: Url }),
          { maxItems: 6 },
        ),
      }),
    }),
    { minItems: 1, maxItems: 1 },
  ),
});

/** https://docs.ntfy.sh/publish/#publish-as-json */
export const ntfy = strict({
  topic: Type.String({ pattern: '^[A-Za-z0-9_-]{1,64}$' }),
  title: text(250),
  message: text(4_096),
  priority: Type.Integer({ minimum: 1, maximum: 5 }),
  tags: Type.Array(Type.String()),
  click: optional(Url),
  actions: Type.Array(strict({ action: Type.Literal('view'), label: text(100), url: Url }), {
    maxItems: 3,
  }),
});

/** https://docs.opsgenie.com/docs/alert-api */
export const opsgenieCreate = strict({
  message: text(130),
  alias: text(512),
  description: text(15_000),
  details: Type.Record(Type.String(), Type.String()),
  entity: text(512),
  priority: Type.Enum(['P1', 'P2', 'P3', 'P4', 'P5']),
  source: text(100),
  tags: Type.Array(text(50), { maxItems: 20 }),
});
export const opsgenieClose = strict({ source: text(100), note: text(25_000) });

/** https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml */
const labelSet = Type.Record(Type.String({ pattern: '^[a-zA-Z_][a-zA-Z0-9_]*$' }), text(100_000));
const rfc3339 = Type.String({ pattern: '^\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}\\.\\d{3}Z$' });
export const alertmanager = Type.Array(
  strict({
    labels: labelSet,
    annotations: labelSet,
    startsAt: rfc3339,
    endsAt: optional(rfc3339),
    generatorURL: optional(Url),
  }),
  { minItems: 1 },
);

/** https://github.com/caronc/apprise-api */
export const apprise = strict({
  urls: Type.String({ minLength: 1 }),
  title: text(250),
  body: text(32_768),
  type: Type.Enum(['info', 'success', 'warning', 'failure']),
  format: Type.Enum(['text', 'markdown', 'html']),
});

/** https://spec.matrix.org/latest/client-server-api/#mroommessage */
export const matrix = strict({
  msgtype: Type.Literal('m.text'),
  body: text(60_000),
  format: Type.Literal('org.matrix.custom.html'),
  formatted_body: Type.String({
    pattern:
      '^(?:[^<>&]|&(?:amp|lt|gt|quot);|</?(?:strong|ul|li|p|code)>|<a href="https?://[^\\s<>"]+">|</a>)+$',
  }),
  'm.mentions': strict({}),
});

/** https://developers.google.com/workspace/chat/api/reference/rest/v1/cards */
const simpleHtml = Type.String({
  pattern: '^(?:[^<>&]|&(?:amp|lt|gt|quot);)+(?:<a href="https?://[^\\s<>"]+">[A-Z][a-z]+</a>)?$',
});
const chatWidget = Type.Union([
  strict({
    decoratedText: strict({ topLabel: text(100), text: simpleHtml, wrapText: Type.Boolean() }),
  }),
  strict({ textParagraph: strict({ text: simpleHtml }) }),
  strict({
    buttonList: strict({
      buttons: Type.Array(
        strict({ text: text(100), onClick: strict({ openLink: strict({ url: Url }) }) }),
        { minItems: 1 },
      ),
    }),
  }),
]);
export const googlechat = strict({
  fallbackText: text(4_096),
  thread: strict({ threadKey: text(4_000) }),
  cardsV2: Type.Array(
    strict({
      cardId: text(100),
      card: strict({
        header: strict({ title: text(1_000) }),
        sections: Type.Array(
          strict({ widgets: Type.Array(chatWidget, { minItems: 1, maxItems: 100 }) }),
          { minItems: 1 },
        ),
      }),
    }),
    { minItems: 1 },
  ),
});

/** https://pushover.net/api */
export const pushover = strict({
  token: Type.String({ pattern: '^[A-Za-z0-9]{30}$' }),
  user: Type.String({ pattern: '^[A-Za-z0-9]{30}$' }),
  title: text(250),
  message: text(1_024),
  timestamp: Type.String({ pattern: '^\\d{10}$' }),
  url: optional(Type.String({ pattern: '^https?://', maxLength: 512 })),
  url_title: optional(text(100)),
  device: optional(Type.String({ pattern: '^[A-Za-z0-9_-]{1,25}$' })),
  priority: Type.Enum(['-2', '-1', '0', '1', '2']),
  retry: optional(Type.String({ pattern: '^\\d{2,4}$' })),
  expire: optional(Type.Enum(['3000'])),
  tags: optional(text(1_000)),
});

/** https://gotify.net/api-docs */
export const gotify = strict({
  title: text(1_000),
  message: text(100_000),
  priority: Type.Integer({ minimum: 0, maximum: 10 }),
  extras: strict({
    'client::display': strict({ contentType: Type.Enum(['text/plain', 'text/markdown']) }),
    'client::notification': optional(strict({ click: strict({ url: Url }) })),
  }),
});

/** https://www.twilio.com/docs/messaging/api/message-resource#create-a-message */
export const twilio = strict({
  To: Type.String({ pattern: '^\\+[1-9]\\d{1,14}$' }),
  From: Type.String({ pattern: '^\\+[1-9]\\d{1,14}$' }),
  Body: text(1_600),
});
