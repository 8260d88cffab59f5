/** The columns and settings of Uptime Kuma 1 and 2 that are not read (db/, server/model/monitor.js). */
import type { Guide } from '../read-fields.ts';

const HTTP = 'http keyword json-query';
const DATABASES = 'postgres mysql redis mongodb';

/** Columns by the types that use them. Kuma keeps their values when a monitor's type changes. */
const COLUMNS: readonly (readonly [types: string, columns: string])[] = [
  [HTTP, 'method body http_body_encoding maxredirects proxy cache_bust'],
  [`${HTTP} websocket-upgrade`, 'url headers accepted_statuscodes* auth_method'],
  [`${HTTP} redis`, 'ignore_tls'],
  [`${HTTP} ping`, 'ip_family'],
  ['keyword grpc-keyword', 'keyword invert_keyword'],
  ['json-query snmp mqtt mongodb', 'json_path expected_value'],
  ['json-query snmp', 'json_path_operator'],
  ['json-query', 'retry_only_on_status_code_failure'],
  ['dns', 'dns_resolve_*'],
  ['dns mqtt mysql', 'conditions'],
  ['ping', 'packet_size ping_*'],
  ['port', 'expected_tls_alert'],
  ['port smtp', 'smtp_security'],
  ['docker', 'docker_* daemon'],
  ['mqtt', 'mqtt_*'],
  ['grpc-keyword', 'grpc_*'],
  ['websocket-upgrade', 'ws_*'],
  ['snmp', 'snmp_*'],
  ['rabbitmq', 'rabbitmq_*'],
  [DATABASES, 'database_connection_string'],
  ['postgres mysql mongodb', 'database_query'],
  ['ntp', 'ntp_*'],
  ['real-browser', 'remote_browser'],
  [
    'types that are left out',
    `radius_* game gamedig_* kafka_* manual_status system_service_name subtype location
     protocol`,
  ],
];

export const monitorGuide = (type: string): Guide => ({
  defaults: {
    packet_size: 56,
    ping_numeric: true,
    ping_per_request_timeout: 2,
    json_path: '$',
    json_path_operator: '==',
  },
  off: 'invert_keyword ignore_tls ws_ignore_sec_websocket_accept_header *expiry_notification retry_only_*',
  numbers: 'interval timeout maxretries retry_interval resend_interval',
  harmless: {
    'Kuma ignores it for this type': COLUMNS.filter(([types]) => !types.split(' ').includes(type))
      .map(([, columns]) => columns)
      .join(' '),
    'is state, or derived from other columns': `user_id created_date weight dns_last_result path
      path_name children_ids force_inactive maintenance include_sensitive_data screenshot proxy_id
      notification_idlist tags.id tags.monitor_id tags.tag_id tags.color proxy.id proxy.user_id
      proxy.default proxy.created_date docker_host daemon.id daemon.user_id daemon.name`,
    'describes the call, which is imported or noted': 'grpc_protobuf grpc_body grpc_method',
    'only delays its screenshot': 'screenshot_delay',
    'counts only with its `auth_method`, which is imported or noted':
      'basic_auth_* bearer_token oauth_* auth_domain auth_workstation tls_ca tls_cert tls_key',
    'becomes a variable': 'proxy.password rabbitmq_password',
    'is replaced by the ping URL': 'push_token',
    'nothing waits for a push': type === 'push' ? 'timeout' : '',
    'evidence keeps an excerpt of failures':
      'save_response save_error_response response_max_length',
  },
  instead: {
    'each agent runs its own browser': 'remote_browser',
    'write `grpc.headers`': 'grpc_metadata',
    'write assertions': 'conditions json_path expected_value keyword',
  },
});

const ANY_MONITOR = monitorGuide('group');

export const GROUP: Guide = {
  ...ANY_MONITOR,
  harmless: {
    ...ANY_MONITOR.harmless,
    'is read with each of its monitors':
      'id type name parent active interval maxretries retry_interval resend_interval',
    'a group checks nothing': 'hostname port timeout *expiry_notification',
  },
  instead: { 'a group has no labels, so write `labels` on its monitors': 'tags description' },
};

export const MAINTENANCE: Guide = {
  harmless: {
    'is state': 'user_id last_start_date',
    'counts only with another `strategy`':
      'cron duration weekdays days_of_month interval_day start_time end_time',
  },
  instead: { 'a window has one text, its `reason`': 'description' },
};

export const PAGE: Guide = {
  defaults: { icon: '/icon.svg', theme: ['auto', 'light'], search_engine_index: true },
  off: 'show_*',
  harmless: {
    'is state': 'created_date modified_date',
    "changes only Kuma's own page": 'show_powered_by auto_refresh_interval',
  },
  instead: { 'write `logo`': 'icon', 'write `access: password` and `password`': 'password' },
};

/** A monitor's place on a page. */
export const PAGE_MEMBER: Guide = {
  off: 'send_url',
  harmless: { 'places it': 'id group_id weight' },
};

/** Keys of a notification's configuration, by its type and our name. */
export const CHANNEL_KEYS: Readonly<Record<string, string>> = {
  'slack url': 'slackwebhookURL',
  'mattermost url': 'mattermostWebhookUrl',
  'rocket.chat url': 'rocketwebhookURL',
  'discord url': 'discordWebhookUrl',
  'teams url': 'webhookUrl',
  'GoogleChat url': 'googleChatWebhookURL',
  'telegram botToken': 'telegramBotToken',
  'PagerDuty routingKey': 'pagerdutyIntegrationKey',
  'Opsgenie apiKey': 'opsgenieApiKey',
  'twilio authToken': 'twilioAuthToken',
  'gotify token': 'gotifyapplicationToken',
  'pushover token': 'pushoverapptoken',
  'pushover user': 'pushoveruserkey',
  'matrix accessToken': 'accessToken',
  'ntfy topic': 'ntfytopic',
  'ntfy token': 'ntfyaccesstoken',
  'smtp password': 'smtpPassword',
  'webhook url': 'webhookURL',
};

/** Keys by the type that uses them. Kuma keeps them when a notification's type changes. */
const KEYS: Readonly<Record<string, string>> = {
  slack: 'slack*',
  mattermost: 'mattermost*',
  'rocket.chat': 'rocket*',
  discord: 'discord* postName threadId disableUrl',
  teams: 'teams* webhookUrl',
  GoogleChat: 'googleChat*',
  telegram: 'telegram*',
  PagerDuty: 'pagerduty*',
  Opsgenie: 'opsgenie*',
  twilio: 'twilio*',
  gotify: 'gotify*',
  pushover: 'pushover*',
  matrix: 'matrix* accessToken homeserverUrl internalRoomId',
  ntfy: 'ntfy*',
  smtp: 'smtp* customBody customSubject htmlBody',
};

export const notificationGuide = (type: string): Guide => ({
  defaults: {
    discordChannelType: 'channel',
    discordMessageFormat: 'normal',
    telegramTemplateParseMode: 'plain',
    gotifyPriority: 8,
    ntfyPriority: 5,
    pagerdutyAutoResolve: 'resolve',
  },
  off: `*UseTemplate *UseMessageTemplate *Silently *ProtectContent *SuppressNotifications disableUrl
    slackrichmessage slackIncludeGroupName teamsEnableTags htmlBody smtpIgnore*`,
  harmless: {
    'is read from its row': 'id name type active userId isDefault applyExisting',
    'becomes a variable': Object.values(CHANNEL_KEYS).join(' '),
    'Kuma ignores it for this type': Object.entries(KEYS)
      .flatMap(([other, keys]) => (other === type ? [] : [keys]))
      .join(' '),
    'deliveries have their own retries': 'googleChatMaxRetries',
  },
  instead: {
    'the priority follows the severity': '*Priority *priority ntfyPriorityDown',
    'messages go to the channel of the webhook': 'slackchannel mattermostchannel rocketchannel',
    'a recovery always resolves the incident here': 'pagerdutyAutoResolve',
    'add ?thread_id= to the URL': 'threadId',
    "write the server's certificate as `ca`": 'smtpIgnoreTLSError',
    'Kuma does not use it either; for other words, write `wording`':
      '*Template custom* ntfyCustom*',
  },
});
