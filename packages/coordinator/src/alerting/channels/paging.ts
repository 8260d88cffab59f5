/** The channels that wake people up. Warnings reach them only by a route, and quiet notices never. */
import type { ChannelType } from '@trustmonitor/protocol';

export const PAGING: readonly ChannelType[] = [
  'pagerduty',
  'opsgenie',
  'jsm',
  'twilio',
  'pushover',
];
