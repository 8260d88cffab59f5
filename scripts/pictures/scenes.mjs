// What each picture shows. A scene's `prepare` adds what the month did not, and stays for the later scenes.
import { until } from '@trustmonitor/testkit/until';

const CONSOLE = 'packages/console/src';
const PUBLISHING = 'packages/coordinator/src/publishing';

/** What the team tells its customers, by the monitor that was down. */
const CAUSES = {
  search: 'We had to rebuild the search index.',
  checkout: 'A faulty load balancer dropped requests.',
  'shipping-api': "Our carrier's access token has expired. We are renewing it.",
};

const LOGO = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 48 48" width="192" height="192">
  <rect width="48" height="48" rx="10" fill="#1f5199"/><path d="M24 10 38 37h-8l-6-12-6 12h-8z" fill="#fff"/></svg>`;

/** `source` is the folder that has the words of a picture. It fails with fewer than `charts` charts. */
export async function listScenes({ call, shop }) {
  const [open] = (await call('GET', '/v1/incidents?limit=1')).data;
  const month = new Date(new Date(shop.endMs).setUTCDate(0)).toISOString().slice(0, 7);
  const scenes = [
    { name: 'console', path: '/?range=30d', act: dismissAdvice, charts: 1 },
    { name: 'monitor', path: '/monitors/checkout', charts: 1 },
    { name: 'phone', path: `/incidents/${open.id}`, device: 'phone', colorScheme: 'dark' },
    { name: 'incident', path: `/incidents/${open.id}`, charts: 1 },
    { name: 'on-call', path: '/on-call' },
    { name: 'add-monitor', path: '/monitors/new', device: 'laptop' },
    { name: 'channels', path: '/notifications', device: 'laptop', prepare: addChannels },
    { name: 'routing', path: '/notifications?form=routing' },
    {
      name: 'status-page',
      path: '/status/shop/',
      device: 'tablet',
      source: PUBLISHING,
      prepare: publish,
    },
    { name: 'report', pdf: `/v1/reports/pdf?group=Shop&month=${month}`, source: PUBLISHING },
  ];
  return scenes.map((scene) => ({
    device: 'desktop',
    colorScheme: 'light',
    source: CONSOLE,
    ...scene,
  }));
}

/** The overview says that the regions share a machine, until somebody has read that. They are the demo's, which the shop's are not. */
async function dismissAdvice(page) {
  const button = page.getByRole('button', { name: 'Dismiss advice' });
  if (await button.isVisible()) await button.click();
  await page.locator('.tour').evaluateAll((all) => all.forEach((one) => one.remove()));
}

/** The example of docs/alerts.md. */
async function addChannels({ call, targets }) {
  const channels = [
    { id: 'chat', type: 'slack', url: `${targets.receiverUrl}/chat` },
    { id: 'pager', type: 'pagerduty', routingKey: '0'.repeat(32), apiUrl: targets.receiverUrl },
  ];
  for (const channel of channels) await call('POST', '/v1/channels', channel);
  for (const id of ['chat', 'pager', 'ops-mail']) await call('POST', `/v1/channels/${id}/test`);
  const route = {
    match: { groups: ['Shop'] },
    severity: ['critical'],
    notify: ['chat', 'pager'],
    escalate: [{ after: '15m', notify: ['ops-mail'] }],
  };
  await call('POST', '/v1/apply', { monitors: [], routing: { notify: ['chat'], routes: [route] } });
}

/** A brand, an SLA, a status page, and the causes of the outages. */
async function publish({ call, url }, browser) {
  const page = await browser.newPage();
  await page.setContent(LOGO);
  const image = await page.locator('svg').screenshot({ omitBackground: true });
  const logo = `data:image/png;base64,${image.toString('base64')}`;
  await call('PUT', '/v1/operator', { name: 'Acme', logo });
  const credits = [{ below: 99.9, credit: 10 }];
  await call('POST', '/v1/slas', { name: 'Shop', selector: { groups: ['Shop'] }, credits });
  const monitors = ['home-page', 'checkout', 'search', 'shipping-api'];
  const groups = [{ name: 'Shop', select: { monitors } }];
  await call('POST', '/v1/status-pages', { id: 'shop', title: 'Example Shop', days: 30, groups });
  for (const { id, monitor } of (await call('GET', '/v1/incidents')).data) {
    const text = CAUSES[monitor];
    if (text) await call('POST', '/v1/status-updates', { incident: id, phase: 'identified', text });
  }
  await until('the update on the status page', async () =>
    (await (await fetch(`${url}/status/shop/`)).text()).includes('We are renewing it'),
  );
}
