/** Monitors of every type and with every spelling, by a release from which on all releases take them. */
const url = 'https://shop.example/';
const host = 'shop.example';
const step = (name: string, request: object = {}, assertions: string[] = []) => ({
  name,
  request: { url, ...request },
  assertions,
});
const LONG_CA = `-----BEGIN CERTIFICATE-----\n${'QUJD\n'.repeat(1_200)}-----END CERTIFICATE-----\n`;

export const SPELLED_MONITORS: Readonly<Record<string, readonly object[]>> = {
  '0.1.0': [
    { url },
    ...[0, 5, 7, 20].map((maxRedirects) => ({ url, http: { maxRedirects } })),
    { url, assertions: ['header(server) == "nginx"', 'header(etag) exists', 'body contains "a"'] },
    { type: 'tcp', host, port: 22 },
    ...['tls', 'dns', 'icmp'].map((type) => ({ type, host })),
    { type: 'heartbeat', heartbeat: { period: '1h' } },
  ],
  '0.2.0': [
    { type: 'heartbeat', heartbeat: { cron: '0 3 * * *' } },
    { type: 'plugin', plugin: 'ldap', arguments: { host, port: 389 } },
    { type: 'journey', steps: [step('Home'), step('Cart', { maxRedirects: 20 })] },
    { type: 'journey', steps: [step('Home'), step('Cart', { maxRedirects: 5 })] },
    { type: 'smtp', host },
    { type: 'grpc', host, port: 443 },
    { type: 'websocket', url: 'wss://shop.example/' },
  ],
  '0.3.0': [
    { type: 'dnssec', host },
    { type: 'udp', host, port: 53, udp: { send: 'ping' } },
    { url, assertions: ['url contains "/cart"'] },
    { url, http: { cache: 'bypass', headers: { accept: 'text/html' } } },
    { type: 'journey', steps: [step('Home', { cache: 'bypass' }, ['url matches "/$"'])] },
    { type: 'browser', url, browser: { mask: ['.price'] } },
  ],
  '0.6.0': [
    {
      type: 'browser',
      url,
      browser: { mask: ['.price'], block: ['ads.example', 'cdn.example/tags/*'], device: 'phone' },
      steps: [
        { click: { text: 'Accept' }, optional: true },
        { click: { text: 'Pay' }, popup: true, wait: '2s' },
      ],
    },
    { type: 'vendor', url: 'https://status.example', components: ['API', 'Europe / CDN'] },
  ],
  '0.7.0': [
    { url: 'postgres://monitor:secret@db.example/orders', postgres: { query: 'select\n\t1' } },
    { url: 'mysql://monitor@db.example/shop', ipFamily: 'ipv6' },
    { url: 'rediss://cache.example', redis: { tls: { ca: LONG_CA, verify: true } } },
    { url: 'snmp://router.example', snmp: { community: 'public' } },
    ...['mongodb', 'mqtt', 'amqp', 'ntp'].map((scheme) => ({ url: `${scheme}://${host}` })),
    { url: 'docker://web' },
  ],
  '0.8.0': [
    { type: 'composite', members: ['web-1', 'web-2'], downWhen: 1 },
    { type: 'composite', members: { groups: ['Web'], labels: { tier: 'front', az: 'a*' } } },
    { url: 'postgres://monitor@a.example,b.example/orders?target_session_attrs=read-write' },
    { url: 'mqtt://broker.example', mqtt: { topic: 'state', retained: false } },
  ],
  '0.10.0': [
    { url, assertions: ['text contains "Cart"', 'header(age) < 300'] },
    {
      type: 'vendor',
      url: 'https://health.aws.amazon.com/',
      vendorRegions: ['us-east-1', 'eu-west-1'],
    },
  ],
};
