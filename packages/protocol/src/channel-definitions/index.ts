/** The channel types, in display order. packages/channels/README.md has the steps for a new one. */
import { ALERTMANAGER } from './alertmanager.ts';
import { APPRISE } from './apprise.ts';
import { DISCORD, GOOGLE_CHAT, SLACK, TEAMS } from './chat-webhooks.ts';
import { EMAIL } from './email.ts';
import { GOTIFY } from './gotify.ts';
import { JSM } from './jsm.ts';
import { MATRIX } from './matrix.ts';
import { NTFY } from './ntfy.ts';
import { OPSGENIE } from './opsgenie.ts';
import { PAGERDUTY } from './pagerduty.ts';
import { PUSHOVER } from './pushover.ts';
import { SLACK_APP } from './slack-app.ts';
import { TELEGRAM } from './telegram.ts';
import { TEMPLATE } from './template.ts';
import { TWILIO } from './twilio.ts';
import { WEB_PUSH } from './web-push.ts';
import { WEBHOOK } from './webhook.ts';

export const CHANNEL_KINDS = [
  WEBHOOK,
  TEMPLATE,
  WEB_PUSH,
  SLACK,
  SLACK_APP,
  EMAIL,
  PAGERDUTY,
  TEAMS,
  DISCORD,
  TELEGRAM,
  GOOGLE_CHAT,
  MATRIX,
  TWILIO,
  JSM,
  OPSGENIE,
  PUSHOVER,
  NTFY,
  GOTIFY,
  ALERTMANAGER,
  APPRISE,
] as const;
