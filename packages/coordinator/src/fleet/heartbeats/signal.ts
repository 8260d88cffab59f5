/** What a request to a ping URL says, in our own form and in those of other tools. Pure. */
import { TrustMonitorError, type PingResource } from '@trustmonitor/protocol';
import type { IncomingHttpHeaders } from 'node:http';
import Type, { type Static } from 'typebox';

/** Only `ok` counts as a success; `log` changes nothing. */
export type PingKind = PingResource['kind'];

const parameter = (description: string) => Type.Optional(Type.String({ description }));

/** Other parameters, such as Uptime Kuma's `ping` and Gatus's `duration`, are ignored. */
export const PingQuery = Type.Object({
  status: parameter('`up` or `down`, as in Uptime Kuma.'),
  msg: parameter('The reason for a failure, as in Uptime Kuma.'),
  success: parameter('`true` or `false`, as in Gatus.'),
  error: parameter('The reason for a failure, as in Gatus.'),
  rid: Type.Optional(
    Type.String({
      maxLength: 128,
      description: 'An id that pairs the start of a run with its end, as in Healthchecks.',
    }),
  ),
});
export type PingQuery = Static<typeof PingQuery>;

const SUCCESS = /^(?:|up|ok|true|success)$/i;
const FAILURE = /^(?:down|false|fail|failed|failure|error)$/i;

/** A failure in the query outweighs the path. Throws `input.invalid` for a value that says neither. */
export function pingKindOf(ofPath: PingKind, query: PingQuery): PingKind {
  const { status = '', success = '' } = query;
  if (FAILURE.test(status) || FAILURE.test(success)) return 'fail';
  if (!SUCCESS.test(status)) throw unclear('status', 'up or down');
  if (!SUCCESS.test(success)) throw unclear('success', 'true or false');
  return ofPath;
}

function unclear(name: string, values: string): TrustMonitorError {
  return new TrustMonitorError('input.invalid', `/${name} must be ${values}`, {
    where: `/${name}`,
    hint: 'The ping was not recorded.',
  });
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
