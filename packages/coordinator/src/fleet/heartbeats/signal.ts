/** What a request to a ping URL says, in our own form and in those of other tools. Pure. */
import type { PingResource } from '@trustmonitor/protocol';
import type { IncomingHttpHeaders } from 'node:http';
import Type, { type Static } from 'typebox';

/** Only `ok` counts as a success; `log` changes nothing. */
export type PingKind = PingResource['kind'];

const MAX_RID_CHARS = 128;

const parameter = (description: string) => Type.Optional(Type.String({ description }));

/** Other parameters, such as Uptime Kuma's `ping` and Gatus's `duration`, are ignored. */
export const PingQuery = Type.Object({
  status: parameter('`up` or `down`, as in Uptime Kuma.'),
  msg: parameter('The reason for a failure, as in Uptime Kuma.'),
  success: parameter('`true` or `false`, as in Gatus.'),
  error: parameter('The reason for a failure, as in Gatus.'),
  rid: parameter('An id that pairs the start of a run with its end, as in Healthchecks.'),
});
export type PingQuery = Static<typeof PingQuery>;

/** A ping is never refused for its query: the job would be reported as missed. Of a repeated parameter the last counts. */
export function readQuery(query: Readonly<Record<string, string | string[]>>): PingQuery {
  const read = (name: string): string =>
    [query[name] ?? ''].flat().at(-1)?.replaceAll('\0', '') ?? '';
  return {
    status: read('status'),
    msg: read('msg'),
    success: read('success'),
    error: read('error'),
    rid: read('rid').slice(-MAX_RID_CHARS),
  };
}

const SUCCESS =
  /^(?:|up|ok|true|yes|success(?:ful)?|succeeded|finished|done|completed?|pass(?:ed)?|healthy)$/i;
const FAILURE =
  /^(?:down|false|no|fail(?:ed|ure)?|error|fatal|critical|unhealthy|time(?:d[ _-]?)?out)$/i;

/** A `status` may be an exit status or an HTTP status, and `success` a truth value. Exit statuses go up to 255. */
const NUMBERS = {
  status: { ok: /^(?:0|20[0-6])$/, fail: /^[45]\d\d$/ },
  success: { ok: /^1$/, fail: /^0$/ },
};

export interface Signal {
  readonly kind: PingKind;
  /** Of a failure: the parameter that is neither a known success nor a known failure, as `status=aborted`. */
  readonly unknown: string | null;
}

/** Only a known success is a success. A start or a log may say anything, such as `status=running`, but a known failure. */
export function readSignal(ofPath: PingKind, query: PingQuery): Signal {
  for (const name of ['status', 'success'] as const) {
    const value = query[name]?.trim() ?? '';
    if (SUCCESS.test(value) || NUMBERS[name].ok.test(value)) continue;
    if (FAILURE.test(value) || NUMBERS[name].fail.test(value))
      return { kind: 'fail', unknown: null };
    if (ofPath === 'ok') return { kind: 'fail', unknown: `${name}=${value.slice(0, 64)}` };
  }
  return { kind: ofPath, unknown: null };
}

/** By name: jobs such as certbot, and monitors such as UptimeRobot, have "bot" in theirs too. */
const PREVIEWERS = new RegExp(
  [
    'Slackbot',
    'Slack-ImgProxy',
    'Discordbot',
    'TelegramBot',
    'WhatsApp',
    'facebookexternalhit',
    'Twitterbot',
    'LinkedInBot',
    'SkypeUriPreview',
    'MicrosoftPreview',
    'BingPreview',
    'Mattermost-Bot',
    'Rocket\\.Chat',
    'ZulipURLPreview',
    '^Synapse',
    'Mastodon',
    'Google-PageRenderer',
    'Googlebot',
    'bingbot',
    'Applebot',
    'Iframely',
    'Embedly',
  ].join('|'),
  'i',
);

/** Whether a chat, a crawler or a browser fetches the URL only to show what is behind it. */
export function isPreview(method: string, headers: IncomingHttpHeaders): boolean {
  if (method === 'POST') return false;
  const purpose = [headers['sec-purpose'], headers['purpose'], headers['x-purpose']].join();
  return /prefetch|preview/i.test(purpose) || PREVIEWERS.test(headers['user-agent'] ?? '');
}
