/** An Uptime Kuma backup, the monitors that it converts to, and a database. */

const usual = { active: true, interval: 60, maxretries: 0, accepted_statuscodes: ['200-299'] };

/** A version 1 backup with one monitor of each type. */
export const BACKUP = {
  version: '1.23.11',
  notificationList: [
    { id: 2, name: 'Sms', config: '{"type":"smsir"}' },
    { id: 1, name: 'Team chat', config: '{"type":"slack","slackwebhookURL":"planted-hook"}' },
  ],
  monitorList: [
    { ...usual, id: 1, type: 'group', name: 'Shop' },
    { ...usual, id: 2, type: 'group', name: 'Payment', parent: 1 },
    {
      ...usual,
      id: 3,
      type: 'keyword',
      name: 'Checkout ${X}',
      parent: 2,
      timeout: 48,
      url: 'https://pay.example/',
      method: 'POST',
      body: '{"a":1}',
      maxretries: 3,
      retryInterval: 20,
      notificationIDList: { 1: true, 2: true },
      resendInterval: 60,
      headers: '{"X-Api-Key":"planted-key","Accept":"text/html"}',
      ignoreTls: true,
      keyword: 'all "good"',
      invertKeyword: false,
      maxredirects: 0,
      expiryNotification: true,
      authMethod: 'basic',
      basic_auth_user: 'me',
      basic_auth_pass: 'planted-pass',
      accepted_statuscodes: ['200-299', '304'],
      tags: [{ name: 'team', value: 'pay' }],
    },
    {
      ...usual,
      id: 4,
      type: 'http',
      name: 'Checkout ${X}',
      url: 'http://b.example',
      active: false,
    },
    {
      ...usual,
      id: 5,
      type: 'json-query',
      name: 'Stock',
      url: 'https://c.example/',
      jsonPath: 'items[0].left',
      expectedValue: '5',
      jsonPathOperator: '>=',
      proxyId: 2,
    },
    {
      ...usual,
      id: 6,
      type: 'json-query',
      name: 'Sum',
      url: 'https://c.example/',
      jsonPath: '$sum(items.left)',
      expectedValue: '5',
    },
    { ...usual, id: 7, type: 'port', name: 'Db', hostname: 'db.example', port: 5432 },
    { ...usual, id: 8, type: 'ping', name: 'Router', hostname: '192.0.2.9', interval: 20 },
    {
      ...usual,
      id: 9,
      type: 'dns',
      name: 'Name',
      hostname: 'shop.example',
      port: 53,
      dns_resolve_server: '1.1.1.1, 9.9.9.9',
      dns_resolve_type: 'MX',
    },
    { ...usual, id: 10, type: 'push', name: 'Backup', interval: 86_400, pushToken: 'planted-push' },
    {
      ...usual,
      id: 11,
      type: 'grpc-keyword',
      name: 'Rpc',
      grpcUrl: 'rpc.example:50051',
      grpcEnableTls: false,
    },
    { ...usual, id: 12, type: 'smtp', name: 'Mail', hostname: 'm.example', port: 465 },
    {
      ...usual,
      id: 13,
      type: 'websocket-upgrade',
      name: 'Chat',
      url: 'wss://chat.example/',
      accepted_statuscodes: ['1000'],
    },
    {
      ...usual,
      id: 14,
      type: 'postgres',
      name: 'Pg',
      databaseQuery: 'select now()',
      databaseConnectionString: 'postgres://ada:planted%40pw@pg.example:5433/shop?sslmode=require',
    },
    { ...usual, id: 15, type: 'docker', name: 'Box', docker_container: 'box' },
    { ...usual, id: 16, type: 'http', name: 'Closed', url: 'https://d.example/', upsideDown: true },
    { ...usual, id: 17, type: 'http', name: 'Broken', url: 'ftp://d.example/' },
    {
      ...usual,
      id: 19,
      type: 'redis',
      name: 'Cache',
      databaseConnectionString: 'redis://cache.example',
    },
    {
      ...usual,
      id: 20,
      type: 'mqtt',
      name: 'Sensors',
      hostname: 'mqtt://mq.example',
      port: 1883,
      mqttTopic: 'a/b',
      mqttSuccessMessage: 'on "line"',
      mqttCheckType: 'keyword',
    },
    {
      ...usual,
      id: 21,
      type: 'rabbitmq',
      name: 'Queues',
      rabbitmqUsername: 'ada',
      rabbitmqNodes: '["https://mq.example:15671/"]',
      rabbitmqPassword: 'planted',
    },
    {
      ...usual,
      id: 22,
      type: 'snmp',
      name: 'Switch',
      hostname: '192.0.2.8',
      port: 161,
      snmpOid: '.1.3.6.1',
      snmpVersion: '2c',
      radiusPassword: 'planted',
      jsonPath: '$',
      jsonPathOperator: '>=',
      expectedValue: '5',
    },
    { ...usual, id: 18, type: 'http', name: 'Sso', url: 'https://e.example/', authMethod: 'ntlm' },
  ],
};

const password = { secret: 'pass' };
export const MONITORS = [
  {
    id: 'checkout-x',
    name: 'Checkout ${X}',
    group: 'Shop / Payment',
    labels: { team: 'pay' },
    interval: '60s',
    timeout: '48000ms',
    confirm: { rounds: 4, after: '60s' },
    alerts: [{ notify: 'team-chat', remindEvery: '3600s' }],
    url: 'https://pay.example/',
    http: {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        'x-api-key': { secret: 'key' },
        accept: 'text/html',
      },
      body: '{"a":1}',
      auth: { basic: { username: 'me', password: { secret: 'pass' } } },
      followRedirects: false,
      tls: { verify: false },
    },
    assertions: ['status in 200..299, 304', 'body contains "all \\"good\\""'],
  },
  { id: 'checkout-x-2', url: 'http://b.example', enabled: false },
  { id: 'stock', assertions: ['status in 200..299', 'json($.items[0].left) >= 5'] },
  { id: 'sum', assertions: ['status in 200..299'] },
  { id: 'db', type: 'tcp', host: 'db.example', port: 5432 },
  { id: 'router', type: 'icmp', host: '192.0.2.9', interval: '20s' },
  { id: 'name', type: 'dns', dns: { server: '1.1.1.1', recordType: 'MX' } },
  { id: 'backup', type: 'heartbeat', heartbeat: { period: '86400s', grace: '1s' } },
  { id: 'rpc', type: 'grpc', host: 'rpc.example', port: 50051, grpc: { tls: false } },
  { id: 'mail', type: 'smtp', host: 'm.example', port: 465, smtp: { security: 'none' } },
  { id: 'chat', type: 'websocket', url: 'wss://chat.example/' },
  {
    id: 'pg',
    url: 'postgres://pg.example:5433/shop?sslmode=verify-full',
    postgres: { username: 'ada', password, query: 'select now()' },
  },
  { id: 'box', url: 'docker://box' },
  { id: 'cache', url: 'redis://cache.example' },
  {
    id: 'sensors',
    url: 'mqtt://mq.example:1883',
    mqtt: { topic: 'a/b' },
    assertions: ['body contains "on \\"line\\""'],
  },
  {
    id: 'queues',
    url: 'https://mq.example:15671/api/health/checks/alarms',
    http: { auth: { basic: { username: 'ada', password } } },
  },
  {
    id: 'switch',
    url: 'snmp://192.0.2.8:161',
    snmp: { version: '2c', community: password, oid: '1.3.6.1' },
    assertions: ['json($) >= 5'],
  },
  { id: 'sso', url: 'https://e.example/' },
];
export const ENV = {
  TEAM_CHAT_URL: 'https://hooks.example/x',
  CHECKOUT_X_HTTP_HEADERS_X_API_KEY: 'key',
  CHECKOUT_X_HTTP_AUTH_PASSWORD: 'pass',
  PG_POSTGRES_PASSWORD: 'pass',
  QUEUES_HTTP_AUTH_PASSWORD: 'pass',
  SWITCH_SNMP_COMMUNITY: 'pass',
};

export const DATABASE = `
  create table monitor (id integer primary key, name text, type text, active boolean, url text,
    interval integer, maxretries integer, hostname text, port integer, parent integer,
    accepted_statuscodes_json text, keyword text, invert_keyword boolean, ignore_tls boolean,
    upside_down boolean, basic_auth_user text, basic_auth_pass text, timeout double);
  create table tag (id integer primary key, name text, color text);
  create table monitor_tag (id integer primary key, monitor_id integer, tag_id integer, value text);
  create table notification (id integer primary key, name text, config text);
  create table monitor_notification (monitor_id integer, notification_id integer);
  create table maintenance (id integer primary key, title text, strategy text, active boolean,
    start_time text, end_time text, weekdays text, timezone text, duration integer, cron text);
  create table monitor_maintenance (monitor_id integer, maintenance_id integer);
  create table status_page (id integer primary key, slug text, title text, published boolean);
  create table "group" (id integer primary key, name text, status_page_id integer, weight integer);
  create table monitor_group (id integer primary key, monitor_id integer, group_id integer, weight integer);
  insert into monitor values
    (1, 'Shop', 'group', 1, null, 60, 0, null, null, null, '["200-299"]', null, 0, 0, 0, null, null, 48),
    (2, 'It''s up', 'keyword', 1, 'https://a.example/', 30, 1, null, null, 1, '["200-299","418"]',
     'down', 1, 1, 0, 'me', 'planted-pass', 0.8),
    (3, 'Db', 'port', 0, 'https://', 60, 0, 'db.example', 5432, null, '["200-299"]', null, 0, 0, 0,
     null, null, 0);
  insert into tag values (1, 'team', '#fff');
  insert into monitor_tag values (1, 2, 1, 'pay');
  insert into notification values (1, 'Mail', '{"type":"smtp","smtpHost":"mx.example","smtpPort":587,
    "smtpFrom":"\\"Kuma\\" <a@b.example>","smtpTo":"c@d.example","smtpUsername":"u","smtpPassword":"planted"}');
  insert into monitor_notification values (2, 1);
  insert into maintenance values (1, 'Weekly restart', 'recurring-weekday', 1, '23:30', '00:30', '[0,6]',
    'Europe/Berlin', 3600, null);
  insert into monitor_maintenance values (1, 1), (2, 1);
  insert into status_page values (1, 'public', 'Our services', 1);
  insert into "group" values (1, 'Shop', 1, 1);
  insert into monitor_group values (1, 2, 1, 1);`;
