/** The fields of hosted services that are not read, after their API documents and SDKs. */
import type { Guide } from '../read-fields.ts';

const WHO_IS_NOTIFIED = 'says who is notified, which is noted once';
const REGIONS = 'name your own `regions`';

export const BETTER_STACK: Guide = {
  defaults: {
    http_method: ['get', 'GET'],
    follow_redirects: true,
    verify_ssl: true,
    remember_cookies: true,
    maintenance_timezone: 'UTC',
  },
  off: 'critical_alert',
  numbers: 'check_frequency request_timeout confirmation_period recovery_period grace',
  harmless: {
    'is state': `status created_at updated_at paused_at last_checked_at team_name sort_index
      request_headers.id`,
    'becomes a variable': 'auth_password',
    'is replaced by the ping URL': 'url',
    [WHO_IS_NOTIFIED]: 'call sms email push policy_id',
    'counts only with `maintenance_from`': 'maintenance_days maintenance_timezone',
  },
  instead: {
    'write an escalation in `routing`': 'team_wait expiration_policy_id critical_alert',
    'redirects always keep cookies here': 'remember_cookies',
    'write `heartbeat.cron` with its `timezone`': 'server_timezone',
  },
};

export const BETTER_STACK_SCHEDULE: Guide = {
  off: 'use_existing_slack_group',
  harmless: {
    'is state': 'team_name slack_groups',
    'says who is notified, which the note on `routing` covers': 'default_calendar',
  },
};

export const BETTER_STACK_ROTATION: Guide = {
  instead: {
    'its people are on call all day, unless `ical` names its calendar feed instead':
      'working_hours',
  },
};

/** In snake case, as both versions are read. */
export const UPTIME_ROBOT: Guide = {
  defaults: {
    auth_type: ['NONE', 'HTTP_BASIC'],
    http_method_type: ['HEAD', 'GET'],
    post_value_type: 'KEY_VALUE',
    success_http_response_codes: ['2xx', '3xx'],
    follow_redirections: true,
    grace_period: 30,
    timeout: 30,
  },
  off: `port group_id keyword_* check_sslerrors follow_redirections grace_period timeout is_group_main
    *_reminder response_time_threshold assigned_alert_contacts.* alert_contacts.* ssl.*`,
  numbers: 'interval timeout grace_period',
  harmless: {
    'is state': `ssl_brand ssl_expiry_date_time domain_expire_date current_state_duration user_id
      last_incident* last_day_uptimes create_date* api_key logs response_times average_response_time
      *_uptime_* ssl.brand ssl.product ssl.expires tags.id tags.color`,
    'becomes a variable': 'http_password',
    [WHO_IS_NOTIFIED]:
      '*alert_contacts.alertContactId alert_contacts.id alert_contacts.type alert_contacts.value',
  },
  instead: {
    'write `maintenance`': 'maintenance_windows mwindows',
    'create a status page': 'psps',
    [REGIONS]: 'regional_data',
    'write `remindEvery` in `alerts`': '*alert_contacts.recurrence',
    'one reply within the timeout is enough': 'config.udp.packetLossThreshold',
    'write `retries`': 'config.applicationErrorRetries',
  },
};

/** Checks and their groups. */
export const CHECKLY: Guide = {
  defaults: {
    'request.ipFamily': 'IPv4',
    'request.protocol': 'UDP',
    'request.bodyType': 'NONE',
    'request.sslConfig.ipFamily': 'IPv4',
    'alertSettings.reminders.interval': 5,
    'alertSettings.parallelRunFailureThreshold.percentage': 10,
    degradedPacketLossThreshold: 10,
  },
  off: `runParallel doubleCheck sslCheck alertSettings.reminders.amount alertSettings.*.enabled
    retryStrategy.sameRegion`,
  numbers: 'frequency maxResponseTime degradedResponseTime',
  harmless: {
    'is state': `created_at createdAt updated_at updatedAt groupOrder runtimeId scriptPath
      *.assertions.edit *.assertions.order *.*.locked`,
    'spreads runs over time, as our scheduler does': 'frequencyOffset concurrency',
    'becomes a variable': '*.basicAuth.password',
    'is replaced by the ping URL': 'heartbeat.pingToken heartbeat.pingUrl',
    'counts only while it is enabled': 'alertSettings.sslCertificates.alertThreshold',
    [WHO_IS_NOTIFIED]: 'alertChannelSubscriptions alertChannels',
  },
  instead: {
    [REGIONS]: 'locations privateLocations',
    'write a journey': '*SnippetId local*Script script',
    'write `mode: all`': 'runParallel',
    'write `quorum`': 'alertSettings.parallelRunFailureThreshold',
    'write `remindEvery` in `alerts`': 'alertSettings.reminders',
    'write the values where they are used': 'environmentVariables',
    'failures are confirmed from other regions': 'doubleCheck retryStrategy.sameRegion',
  },
};
