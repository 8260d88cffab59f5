/**
 * The feeds of vendors with formats of their own, for `startStatusPage`. The texts are ours. The shapes follow
 * captures of the real feeds in these repositories on GitHub:
 *
 * - AWS: mimobn/aws-status-archive (`fixtures/`, `data/services.json`).
 * - Google Cloud: junxit/ai-status-archive (`raw/google.json`, during an incident on 2026-10-20).
 * - Google Workspace, and Azure during incidents: bocan/ultrastatus (`tests/fixtures/`).
 * - Azure without incidents: ayushgupta07xx/cloud-incident-atlas (`tests/fixtures/azure.xml`).
 * - Slack, Heroku, Salesforce Trust and RSS: TeamStarWolf/intelligence-hub (`tests/fixtures/status/documents/`).
 *
 * No capture has an open incident of Slack or Heroku. Slack's follows its history and its API reference.
 * Heroku's follow its captured maintenance, and the fixtures of heroku/cli.
 */

const SINCE = '2026-01-30T03:20:00+00:00';
const SINCE_S = Date.parse(SINCE) / 1_000;

const AWS_NAMES: Readonly<Record<string, string>> = {
  ec2: 'Amazon Elastic Compute Cloud',
  s3: 'Amazon Simple Storage Service',
  certificatemanager: 'AWS Certificate Manager',
  cloudfront: 'Amazon CloudFront',
  multipleservices: 'Multiple services',
};
const AWS_REGIONS: Readonly<Record<string, string>> = {
  'us-east-1': 'N. Virginia',
  'eu-west-1': 'Ireland',
  'me-central-1': 'UAE',
};
const nameAwsService = (key: string) => AWS_NAMES[key.split('-')[0] ?? ''];

/** `key` is such as `ec2-us-east-1`. `impacted` has the current status of other keys. */
export function awsEvent(key: string, status: string, impacted: Record<string, string> = {}) {
  const region = key.split('-').slice(1).join('-');
  const summary = `${status === '0' ? '[RESOLVED] ' : ''}Slow requests`;
  return {
    date: String(SINCE_S),
    arn: `arn:aws:health:${region || 'global'}::event/X/AWS_X_OPERATIONAL_ISSUE/AWS_X_1`,
    region_name: AWS_REGIONS[region] ?? '',
    status,
    service: key,
    service_name: nameAwsService(key),
    summary,
    ...(status === '0' && { end_time: SINCE_S + 60 }),
    event_log: [{ summary, message: 'We are looking into it.', status: 1, timestamp: SINCE_S }],
    impacted_services: Object.fromEntries(
      Object.entries(impacted).map(([one, current]) => [
        one,
        { service_name: nameAwsService(one), current, max: '3' },
      ]),
    ),
    impacted_service_status_changes: [],
  };
}

export function awsFiles(...events: object[]) {
  const rows = Object.entries(AWS_NAMES).flatMap(([key, name]) => {
    const code = key === 'certificatemanager' ? 'ACM' : key.toUpperCase();
    const row = { event_type_code: `AWS_${code}_OPERATIONAL_ISSUE`, service_name: name };
    if (key === 'cloudfront') return [{ ...row, service: key }];
    return Object.entries(AWS_REGIONS).map(([id, region]) => ({
      ...row,
      service: `${key}-${id}`,
      region_id: id,
      region_name: region,
    }));
  });
  return {
    '/public/currentevents': Buffer.from(`\ufeff${JSON.stringify(events)}`, 'utf16le').swap16(),
    '/services.json': rows,
  };
}

const CLOUD_PRODUCTS = [
  { id: 'r', title: 'Cloud Run', current_title: 'Cloud Run' },
  { id: 's', title: 'Google Cloud Storage', current_title: 'Google Cloud Storage' },
  { id: 'c', title: 'Google Cloud Composer', current_title: 'Managed Airflow' },
];
const WORKSPACE_PRODUCTS = [
  { id: 'm', title: 'Gmail' },
  { id: 'd', title: 'Google Drive' },
];

/** `status` is that of its latest update. Without `regions`, it is Workspace's. */
export function googleIncident(status: string, product: string, regions?: string[]) {
  const locate = (ids: string[]) => ids.map((id) => ({ id, title: `Somewhere (${id})` }));
  const isOver = status === 'AVAILABLE';
  return {
    id: 'i',
    begin: SINCE,
    ...(isOver && { end: '2026-01-30T05:00:00+00:00' }),
    external_desc: regions
      ? 'Slow requests'
      : '**Summary:**\nSlow requests\n**Description:**\nMore',
    most_recent_update: { when: SINCE, status, text: '**Summary**\nWe are looking into it.' },
    status_impact: 'SERVICE_OUTAGE',
    severity: 'high',
    service_name: 'Multiple Products',
    affected_products: [...CLOUD_PRODUCTS, ...WORKSPACE_PRODUCTS].filter(
      ({ title }) => title === product,
    ),
    ...(regions && {
      currently_affected_locations: locate(isOver ? [] : regions),
      previously_affected_locations: locate(['asia-east1']),
    }),
  };
}

export const googleCloudFiles = (...incidents: object[]) => ({
  '/incidents.json': [...incidents, googleIncident('AVAILABLE', 'Cloud Run', [])],
  '/products.json': { products: CLOUD_PRODUCTS },
});

export const workspaceFiles = (...incidents: object[]) => ({
  '/appsstatus/dashboard/incidents.json': [...incidents, googleIncident('AVAILABLE', 'Gmail')],
  '/appsstatus/dashboard/products.json': { products: WORKSPACE_PRODUCTS },
});

export const azureItem = (title: string, ...categories: string[]) => `
    <item>
      <guid
        isPermaLink="false">an-item</guid>
      <link>https://status.example/en-us/status/</link>
      ${categories.map((name) => `<category>${name}</category>`).join('')}
      <title>${title} </title>
      <description>&lt;p&gt;We are looking into it.&amp;nbsp;&lt;/p&gt;</description>
      <pubDate>Fri, 30 Jan 2026 03:20:00 Z</pubDate>
    </item>`;

export const azureFiles = (...items: string[]) => ({
  '/en-us/status/feed/': `<?xml version="1.0" encoding="utf-8"?>
<rss xmlns:a10="http://www.w3.org/2005/Atom"
  version="2.0">
  <channel xmlns:dc="http://purl.org/dc/elements/1.1/">
    <title>Azure Status</title>
    <lastBuildDate>Fri, 30 Jan 2026 04:00:00 Z</lastBuildDate>${items.join('')}
  </channel>
</rss>`,
});

export const slackIncident = (type: string, services: string[], status = 'active') => ({
  id: 7,
  title: 'Slow requests',
  type,
  status,
  date_created: '2026-01-29T19:20:00-08:00',
  notes: [{ body: '<p>We are looking into it.</p>', date_created: '2026-01-29T19:20:00-08:00' }],
  services,
});

export const slackFiles = (...incidents: object[]) => ({
  '/api/v2.0.0/current': {
    status: incidents.length === 0 ? 'ok' : 'active',
    date_updated: '2026-01-29T19:20:00-08:00',
    active_incidents: incidents,
  },
});

export const herokuIncident = (system: string, colour: string, tags: string[]) => ({
  id: 7,
  title: 'Slow requests',
  state: 'open',
  created_at: SINCE,
  resolved: false,
  resolved_at: null,
  systems: [{ name: system, status: colour, services: [system] }],
  tags,
  updates: [],
});

/** `apps`: the colour of that system. The real feed also kept maintenance as upcoming for weeks after its end. */
export const herokuFiles = (apps: string, ...incidents: object[]) => ({
  '/api/v4/current-status': {
    status: ['Apps', 'Data', 'Tools'].map((system) => ({
      system,
      status: system === 'Apps' ? apps : 'green',
    })),
    incidents,
    scheduled: [{ ...herokuIncident('Apps', 'green', ['EMEA', 'NA']), state: 'upcoming' }],
  },
});

export const trustIncident = (severity: string, service: string, instance: string) => ({
  id: 7,
  affectsAll: false,
  status: 'Active',
  type: 'Disruption',
  createdAt: '2026-01-30T04:00:00.000Z',
  instanceKeys: [instance],
  serviceKeys: [service],
  IncidentImpacts: [
    { startTime: '2026-01-30T01:00:00.000Z', endTime: SINCE, severity: 'major' },
    { startTime: SINCE, endTime: null, severity },
  ],
});

export const trustFiles = (...incidents: object[]) => ({
  '/v1/instances?products=Heroku': Object.entries({ VIRGINIA: 'NA', DUBLIN: 'EMEA' }).map(
    ([name, location]) => ({
      key: `HEROKU${name}`,
      location,
      status: 'OK',
      isActive: true,
      Services: ['HerokuApps', 'HerokuData', 'CLI'].map((key) => ({ key, isCore: false })),
    }),
  ),
  '/v1/incidents/active': [trustIncident('major', 'Communities', 'AP52'), ...incidents],
});
