/** Bodies whose smallest valid value the server would refuse, or which would teach nothing. A test sends every example. */
const selector = { monitors: ['checkout'] };
const night = { from: '2099-01-31T01:00:00Z', until: '2099-01-31T03:00:00Z' };
const reason = 'Database upgrade';
const report = { monitor: 'checkout', month: '2026-11' };
const person = 'ada@example.com';

/** By path, which for a resource is that of its list. The second is for PATCH. */
const BY_PATH: Readonly<Record<string, readonly [object, object?]>> = {
  '/v1/monitors': [
    { id: 'checkout', name: 'Checkout', url: 'https://shop.example/health' },
    { interval: '1m' },
  ],
  '/v1/monitors/{id}/sla': [
    { credits: [{ below: 99.9, credit: 10 }] },
    { timezone: 'Europe/Berlin' },
  ],
  '/v1/channels': [
    { id: 'hook', type: 'webhook', url: 'https://hooks.example/alerts' },
    { url: 'https://hooks.example/pages' },
  ],
  '/v1/personal-channels': [{ id: 'ada-mail', person, by: 'mail', to: person }, { after: '5m' }],
  '/v1/rotations': [
    {
      id: 'primary',
      timezone: 'Europe/Berlin',
      people: [person],
      start: '2026-01-05T09:00',
      every: '7d',
    },
    { name: 'First line' },
  ],
  '/v1/rotations/{id}/overrides': [{ person, from: '2099-03-01T09:00', until: '2099-03-02T09:00' }],
  '/v1/routing': [{ notify: ['ops'] }, { remindEvery: '1h' }],
  '/v1/silences/preview': [{ match: { monitors: ['checkout'] } }],
  '/v1/channel-samples': [{ only: { groups: ['Bakery'] } }],
  '/v1/public-monitors': [{ client: 'bakery', selectors: [{ groups: ['Bakery'] }] }],
  '/v1/routing/preview': [{ monitor: 'checkout' }],
  '/v1/replay': [
    { monitor: { id: 'checkout', url: 'https://shop.example/', confirm: { after: '90s' } } },
  ],
  '/v1/wording/preview': [{ wording: { down: { title: 'Outage: {{ monitor.name }}' } } }],
  '/v1/sources': [{ id: 'prometheus', type: 'alertmanager' }, { labels: { team: 'payments' } }],
  '/v1/slos': [{ id: 'checkout', name: 'Checkout', selector, target: 99.9 }, { target: 99.5 }],
  '/v1/slas': [
    {
      id: 'bakery',
      name: 'Bakery',
      selector: { groups: ['Bakery'] },
      credits: [{ below: 99.9, credit: 10 }],
    },
    { timezone: 'Europe/Berlin' },
  ],
  '/v1/maintenance': [{ id: 'upgrade', selector, ...night, reason }, { reason: 'Network upgrade' }],
  '/v1/maintenance/{id}/lease': [{ duration: '2m' }],
  '/v1/status-pages': [
    {
      id: 'checkout',
      title: 'Acme',
      groups: [{ name: 'Shop', select: selector }],
      updates: { channel: 'ops' },
    },
    { title: 'Acme status' },
  ],
  '/v1/teams': [
    { id: 'payments', selector: { labels: { team: 'payments' } } },
    { name: 'Payments' },
  ],
  '/v1/moves': [{ ids: ['checkout'], teams: ['payments'] }],
  '/v1/silences': [{ match: selector, ...night, reason }],
  '/v1/bulk': [{ action: 'pause', match: selector }],
  '/v1/deleted-monitors/restore': [{ ids: ['checkout'] }],
  '/v1/clients': [{ id: 'florist', name: 'Florist' }, { selector: { groups: ['Florist'] } }],
  '/v1/client-removals': [{ group: 'Bakery', dryRun: true }],
  '/v1/recovery/file': [{}],
  '/v1/recovery/confirmation': [
    { backupKeyDigest: '0f'.repeat(32), rootKeyId: 'aVBtapLd11SUVKIMGJfPzOEDuN0sXcmzJQNVT-_sKEU' },
  ],
  '/v1/recovery/dead-man-switch': [{ url: 'https://heartbeats.example/ping/7c1e' }],
  '/v1/operator': [{ name: 'Northwind Web' }],
  '/v1/report-links': [report],
  '/v1/report-emails': [{ ...report, email: { channel: 'ops', to: ['billing@example.com'] } }],
  '/v1/regions': [{ id: 'eu-west', group: 'hetzner' }],
  '/v1/regions/{region}': [{ private: false }, { private: false }],
  '/v1/regions/{region}/plan': [{ action: 'change', private: true }],
  '/v1/globalping': [{ enabled: false }],
  '/v1/on-call/me/order': [{ channels: [{ id: 'ada-mail', after: '5m' }] }],
};

export const findRequestExample = (method: string, path: string): object | undefined =>
  BY_PATH[path.replace(/\/\{id\}$/, '')]?.[method === 'patch' ? 1 : 0];
