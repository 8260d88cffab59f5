/** What each type of channel gets for an incident group. Programs and other pagers track each incident themselves. */
import type { ChannelType } from '@trustmonitor/protocol';

export const PER_GROUP: Readonly<Record<ChannelType, 'each' | 'page' | 'summary'>> = {
  alertmanager: 'each',
  jsm: 'each',
  opsgenie: 'each',
  pagerduty: 'each',
  template: 'each',
  webhook: 'each',
  apprise: 'page',
  gotify: 'page',
  ntfy: 'page',
  pushover: 'page',
  twilio: 'page',
  webpush: 'page',
  discord: 'summary',
  email: 'summary',
  googlechat: 'summary',
  matrix: 'summary',
  slack: 'summary',
  teams: 'summary',
  telegram: 'summary',
};
