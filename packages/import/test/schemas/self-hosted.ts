/** The fields of Gatus, Uptime Kuma, blackbox_exporter and Prometheus Operator. */
import { each, PEM, url, type Schema } from './schema.ts';

/** config/endpoint/endpoint.go, client/config.go, alerting/alert/alert.go */
export const GATUS_ENDPOINT: Schema[] = [
  {
    base: { name: 'a', url, conditions: ['[STATUS] == 200'], alerts: [{ type: 'slack' }] },
    fields: {
      ...each(
        'name group body alerts.0.description alerts.0.type client.tunnel headers.X-A extra-labels.a',
        'x',
      ),
      ...each(
        'graphql always-run client.insecure client.ignore-redirect client.store-cookies alerts.0.send-on-resolved ui.hide-url',
        true,
      ),
      ...each('enabled alerts.0.enabled', false),
      ...each('interval client.timeout alerts.0.minimum-reminder-interval', '7m'),
      ...each('alerts.0.failure-threshold alerts.0.success-threshold', 7),
      ...each(
        'url client.proxy-url client.oauth2.token-url alerts.0.provider-override.webhook-url',
        'https://b.example/',
      ),
      ...each(
        'store.a ssh.username client.dns-resolver client.identity-aware-proxy.audience client.tls.certificate-file client.tls.renegotiation alerts.0.provider-override.title',
        'x',
      ),
      method: 'POST',
      'client.network': 'ip6',
      'conditions.1': '[DOMAIN_EXPIRATION] > 720h',
      'dns.query-name': 'shop.example',
      'maintenance-windows': [{ start: '01:00', duration: '1h' }],
    },
  },
];

/** alerting/provider */
export const GATUS_PROVIDERS: Readonly<Record<string, Schema>> = {
  slack: {
    base: { 'webhook-url': url },
    fields: {
      title: 'x',
      'default-alert.failure-threshold': 9,
      'default-alert.description': 'x',
      overrides: [{ group: 'g', 'webhook-url': `${url}g` }],
    },
  },
  discord: { base: { 'webhook-url': url }, fields: each('title message-content', 'x') },
  mattermost: {
    base: { 'webhook-url': url },
    fields: { channel: 'x', 'client.insecure': true, 'client.proxy-url': url },
  },
  opsgenie: {
    base: { 'api-key': '${K}' },
    fields: { ...each('priority source entity-prefix alias-prefix', 'x'), tags: ['x'] },
  },
  telegram: {
    base: { token: '${K}', id: '1' },
    fields: { id: '2', 'topic-id': 7, 'api-url': url },
  },
  ntfy: {
    base: { topic: 't' },
    fields: {
      ...each('token email click', 'x'),
      url,
      priority: 5,
      ...each('disable-firebase disable-cache', true),
    },
  },
  gotify: { base: { 'server-url': url, token: 't' }, fields: { priority: 9, title: 'x' } },
  pushover: {
    base: { 'application-token': '${T}', 'user-key': '${U}' },
    fields: { ...each('title sound device', 'x'), ...each('priority resolved-priority ttl', 1) },
  },
  twilio: {
    base: each('sid token from to', '${T}'),
    fields: each('text-twilio-triggered text-twilio-resolved', 'x'),
  },
  email: {
    base: { host: 'mail.example', from: 'a@b.example', to: 'c@b.example', password: 'p' },
    fields: { port: 465, username: 'u', 'client.insecure': true },
  },
};

/** db/knex_init_db.js and db/knex_migrations */
export const KUMA_MONITOR: Schema[] = [
  {
    base: { type: 'keyword', url, keyword: 'ok', body: '{}' },
    fields: {
      ...each(
        'ignore_tls upside_down invert_keyword cache_bust expiry_notification domain_expiry_notification save_response',
        1,
      ),
      ...each('interval timeout maxretries maxredirects', 7),
      ...each('name description keyword body', 'x'),
      active: 0,
      method: 'PUT',
      headers: '{"a":"b"}',
      http_body_encoding: 'xml',
      accepted_statuscodes_json: '["404"]',
      ip_family: 'ipv6',
      auth_method: 'ntlm',
      tags: [{ name: 'x' }],
      proxy: { protocol: 'http', host: 'proxy.example', port: 1 },
      a_column_of_a_later_release: 0,
    },
  },
  {
    base: { type: 'json-query', url, json_path: 'a', expected_value: '1' },
    fields: { json_path: 'b', expected_value: '2', json_path_operator: '!=' },
  },
  {
    base: { type: 'ping', hostname: 'a.example' },
    fields: {
      packet_size: 1_400,
      ping_count: 3,
      ping_numeric: 0,
      ping_per_request_timeout: 9,
      ip_family: 'ipv6',
    },
  },
  {
    base: { type: 'port', hostname: 'a.example', port: 1, expiry_notification: 1 },
    fields: { port: 2, smtp_security: 'secure', expected_tls_alert: 'x' },
  },
  {
    base: { type: 'dns', hostname: 'a.example' },
    fields: {
      dns_resolve_type: 'MX',
      dns_resolve_server: '192.0.2.1',
      conditions: '[{"operator":"equals","value":"x"}]',
    },
  },
  {
    base: {
      type: 'grpc-keyword',
      grpc_url: 'a.example:1',
      grpc_service_name: 'Health',
      grpc_method: 'check',
    },
    fields: {
      ...each('grpc_protobuf grpc_body grpc_metadata grpc_method keyword', 'x'),
      grpc_enable_tls: 1,
    },
  },
  {
    base: { type: 'websocket-upgrade', url: 'wss://a.example/' },
    fields: { ws_subprotocol: 'x', ws_ignore_sec_websocket_accept_header: 1 },
  },
  {
    base: { type: 'mqtt', hostname: 'ws://a.example', mqtt_username: 'a', mqtt_topic: 'a' },
    fields: {
      ...each('mqtt_topic mqtt_success_message mqtt_websocket_path mqtt_password', 'x'),
      conditions: '[{"variable":"message","operator":"equals","value":"x"}]',
    },
  },
  {
    base: { type: 'docker', docker_container: 'a' },
    fields: { daemon: { docker_type: 'tcp', docker_daemon: 'tcp://a.example:2375' } },
  },
  { base: { type: 'real-browser', url }, fields: { remote_browser: 1 } },
  {
    base: { type: 'ntp', hostname: 'a.example' },
    fields: each(
      'ntp_stratum_threshold ntp_time_offset_threshold ntp_root_dispersion_threshold',
      7,
    ),
  },
  {
    base: { type: 'redis', database_connection_string: 'rediss://a.example' },
    fields: { ignore_tls: 1 },
  },
];

/** server/notification-providers */
export const KUMA_NOTIFICATION: Schema[] = [
  {
    base: { type: 'slack' },
    fields: {
      ...each('slackTemplate slackbutton slackchannel slackiconemo slackusername', 'x'),
      ...each('slackUseTemplate slackchannelnotify slackrichmessage slackIncludeGroupName', true),
    },
  },
  {
    base: { type: 'discord' },
    fields: {
      ...each(
        'discordChannelType discordMessageFormat discordPrefixMessage discordUsername postName threadId',
        'x',
      ),
      ...each('disableUrl discordSuppressNotifications', true),
    },
  },
  {
    base: { type: 'telegram', telegramChatID: '1' },
    fields: {
      telegramMessageThreadID: 7,
      telegramServerUrl: url,
      telegramTemplate: 'x',
      ...each('telegramProtectContent telegramSendSilently', true),
    },
  },
  {
    base: { type: 'PagerDuty' },
    fields: {
      pagerdutyIntegrationUrl: 'https://events.eu.pagerduty.com/v2/enqueue',
      pagerdutyAutoResolve: '0',
      pagerdutyPriority: 'info',
    },
  },
  { base: { type: 'Opsgenie' }, fields: { opsgeniePriority: 1, opsgenieRegion: 'eu' } },
  {
    base: { type: 'pushover' },
    fields: each(
      'pushoverdevice pushoverpriority pushoversounds pushoversounds_up pushovertitle pushoverttl',
      'x',
    ),
  },
  {
    base: { type: 'ntfy', ntfyserverurl: url },
    fields: {
      ...each(
        'ntfyCall ntfyCustomTitle ntfyIcon ntfyPriority ntfyPriorityDown ntfypassword ntfyusername',
        'x',
      ),
      ntfyAuthenticationMethod: 'usernamePassword',
    },
  },
  {
    base: {
      type: 'smtp',
      smtpHost: 'mail.example',
      smtpFrom: 'a@b.example',
      smtpTo: 'c@b.example',
    },
    fields: {
      ...each('smtpCC smtpBCC', 'd@b.example'),
      ...each(
        'customBody customSubject smtpAdditionalHeaders smtpDkimDomain smtpDkimPrivateKey smtpUsername',
        'x',
      ),
      ...each('htmlBody smtpIgnoreSTARTTLS smtpIgnoreTLSError smtpSecure', true),
    },
  },
];

/** CONFIGURATION.md */
export const BLACKBOX_MODULE: Schema[] = [
  {
    base: { prober: 'http' },
    fields: {
      timeout: '2s',
      ...each(
        'http.fail_if_ssl http.fail_if_not_ssl http.enable_http3 http.proxy_from_environment http.skip_resolve_phase_with_proxy http.tls_config.insecure_skip_verify',
        true,
      ),
      ...each('http.follow_redirects http.enable_http2 http.ip_protocol_fallback', false),
      ...each(
        `http.body http.body_file http.body_size_limit http.compression http.no_proxy http.headers.a http.oauth2.client_id
        http.fail_if_body_json_matches_cel http.fail_if_body_json_not_matches_cel http.basic_auth.username http.basic_auth.username_file
        http.authorization.credentials http.tls_config.ca_file http.tls_config.cert_file http.tls_config.server_name`,
        'x',
      ),
      ...each(
        'http.fail_if_body_matches_regexp http.fail_if_body_not_matches_regexp http.proxy_connect_header.a http.http_headers.a.values',
        ['x'],
      ),
      ...each('http.fail_if_header_matches http.fail_if_header_not_matches', [
        { header: 'a', regexp: 'x' },
      ]),
      ...each('http.tls_config.min_version http.tls_config.max_version', 'TLS13'),
      'http.tls_config.ca': PEM,
      'http.valid_status_codes': [404],
      'http.valid_http_versions': ['HTTP/1.1'],
      'http.method': 'PUT',
      'http.proxy_url': url,
    },
  },
  {
    base: { prober: 'tcp' },
    fields: {
      'tcp.tls': true,
      'tcp.source_ip_address': 'x',
      'tcp.query_response': [{ expect: 'x' }],
    },
  },
  {
    base: { prober: 'icmp' },
    fields: { 'icmp.dont_fragment': true, ...each('icmp.payload_size icmp.ttl', 9) },
  },
  {
    base: { prober: 'grpc' },
    fields: { 'grpc.service': 'x', 'grpc.tls': true, 'grpc.metadata.a': ['x'] },
  },
  {
    base: { prober: 'dns', dns: { query_name: 'a.example', query_type: 'A' } },
    fields: {
      ...each(
        'dns.validate_answer_rrs.fail_if_all_match_regexp dns.validate_authority_rrs.fail_if_matches_regexp dns.validate_additional_rrs.fail_if_matches_regexp',
        ['x'],
      ),
      'dns.query_class': 'CH',
      'dns.transport_protocol': 'tcp',
      'dns.dns_over_tls': true,
      'dns.recursion_desired': false,
      'dns.valid_rcodes': ['NXDOMAIN'],
    },
  },
];

/** `ProbeSpec` of monitoring.coreos.com/v1 */
export const PROBE: Schema[] = [
  {
    base: { spec: { targets: { staticConfig: { static: [url] } } } },
    fields: {
      ...each(
        'spec.jobName spec.targets.staticConfig.labels.a spec.prober.url spec.scrapeClass',
        'x',
      ),
      ...each('spec.interval spec.scrapeTimeout', '7s'),
      'spec.module': 'http_post_2xx',
      'spec.params': [{ name: 'hostname', values: ['b.example'] }],
      'spec.targets.staticConfig.relabelingConfigs': [{ targetLabel: 'a', replacement: 'b' }],
      'spec.targets.ingress.namespaceSelector.any': true,
      'spec.metricRelabelings': [{ action: 'drop' }],
    },
  },
];
