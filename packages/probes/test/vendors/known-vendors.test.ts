/** The vendors with formats of their own, on a local copy of their feeds. */
import { vendorFeeds } from '@trustmonitor/testkit/targets';
import { describe, expect, test } from 'vitest';
import { listFeedPlaces } from '../../src/vendors/locate.ts';
import { read, sentenceOf, serve, verdictOf } from '../support/vendor-page.ts';

const { awsEvent, awsFiles, azureFiles, azureItem, googleCloudFiles, googleIncident } = vendorFeeds;
const { herokuFiles, herokuIncident, slackFiles, slackIncident } = vendorFeeds;
const { trustFiles, trustIncident, workspaceFiles } = vendorFeeds;

const SINCE = 'since 2026-01-30 03:20 UTC';

/** The key is the choice, such as `EC2, S3 @ us-east-1`. The value is the verdict, or the reason for none. */
async function expectVerdicts(url: string, expected: Record<string, unknown>) {
  const verdicts: Record<string, unknown> = {};
  for (const choice of Object.keys(expected)) {
    const [components, vendorRegions = []] = choice
      .split('@')
      .map((part) => part.split(',').flatMap((name) => name.trim() || []));
    const seen = await read(url, components, { vendorRegions });
    verdicts[choice] = seen.outcome === 'abstain' ? seen.failure?.detail : verdictOf(seen);
  }
  expect(verdicts).toEqual(expected);
}
const says = (text: string): unknown => expect.stringContaining(text);

test.each([
  ['https://health.aws.amazon.com/health/status', 'https://health.aws.amazon.com/'],
  ['https://status.aws.amazon.com', 'https://health.aws.amazon.com/'],
  ['https://status.aws.amazon.com/rss/ec2-us-east-1.rss', 'https://status.aws.amazon.com/rss/'],
  ['https://status.cloud.google.com/regional/europe', 'https://status.cloud.google.com/'],
  ['https://www.google.com/appsstatus', 'https://www.google.com/appsstatus/dashboard/'],
  ['https://azure.status.microsoft/de-de/status', 'https://rssfeed.azure.status.microsoft/'],
  ['https://status.slack.com/2026-10/58a30c', 'https://slack-status.com/'],
  ['https://status.heroku.com/incidents/2965', 'https://status.heroku.com/'],
  ['https://status.salesforce.com/products/Heroku', 'https://api.status.salesforce.com/'],
  ['https://status.heroku.com.example/', 'https://status.heroku.com.example/'],
])('the feed of %s is sought at %s', (url, base) => {
  expect(listFeedPlaces(url)[0]?.base).toBe(base);
});

describe('AWS', () => {
  const serveAws = (...events: object[]) => serve(awsFiles(...events), '/health/status');
  const lasting = awsEvent('multipleservices-me-central-1', '3', {
    'ec2-me-central-1': '3',
    's3-me-central-1': '0',
    cloudfront: '1',
  });

  test('is up without open events, and refuses a name that it does not list', async () => {
    const { url } = await serveAws(awsEvent('ec2-us-east-1', '0'));
    expect(sentenceOf(await read(url))).toBe('AWS reports no problem');
    await expectVerdicts(url, {
      'EC2, Amazon S3, ACM, Certificate Manager @ us-east-1, Ireland': 'up',
      'Cloud Frnt': says('no service "Cloud Frnt". Write one of these: Amazon'),
      '@ us-east1': says('no region "us-east1". Write one of these: us-east-1'),
      'us-east-1': says('Write it under `vendorRegions`'),
    });
  });

  test('an event counts for its own services and region, each by its current status', async () => {
    const { url } = await serveAws(lasting, awsEvent('certificatemanager-eu-west-1', '2'));
    await expectVerdicts(url, {
      '': 'degraded',
      EC2: 'degraded',
      '@ me-central-1': 'down',
      'EC2, Misspelt @ UAE': 'down',
      'S3 @ me-central-1': 'up',
      'EC2 @ us-east-1': 'up',
      '@ us-east-1': 'up',
      'CloudFront @ us-east-1': 'degraded',
      'ACM @ eu-west-1': 'degraded',
    });
    expect(sentenceOf(await read(url, ['EC2'], { vendorRegions: ['UAE'] }))).toBe(
      `AWS reports: Amazon Elastic Compute Cloud: Slow requests (me-central-1), ${SINCE}`,
    );
    expect(sentenceOf(await read(url, ['S3']))).toMatch(/^AWS reports, only for other services/);
  });

  test('a global event counts everywhere, and one without services may be about any', async () => {
    const events = [awsEvent('cloudfront', '3'), awsEvent('multipleservices-us-east-1', '3')];
    await expectVerdicts((await serveAws(...events)).url, {
      '': 'down',
      'CloudFront @ eu-west-1': 'down',
      'EC2 @ us-east-1': 'degraded',
      'EC2 @ eu-west-1': 'up',
    });
  });

  test('asks for the list of services once, and sees an outage without it', async () => {
    const page = await serveAws();
    await expectVerdicts(page.url, { EC2: 'up', S3: 'up' });
    expect(page.requests.filter((line) => line.includes('services'))).toHaveLength(1);
    const files = { ...awsFiles(lasting), '/services.json': 503 };
    await expectVerdicts((await serve(files, '/health/status')).url, { 'EC2 @ UAE': 'down' });
  });

  test('lists its services and regions on request', async () => {
    const [, services, regions] = (await read((await serveAws()).url, ['*'])).findings ?? [];
    expect(services?.values['names1']).toContain('Amazon CloudFront');
    expect(regions?.values['names1']).toEqual(['eu-west-1', 'me-central-1', 'us-east-1']);
  });

  test('a status that is not known is no verdict', async () => {
    const { url } = await serveAws(awsEvent('ec2-us-east-1', '7'));
    await expectVerdicts(url, { EC2: says('no known status'), S3: 'up' });
  });
});

describe('Google', () => {
  test('Cloud counts the latest update, in the regions that are still affected', async () => {
    const page = await serve(googleCloudFiles());
    await expectVerdicts(page.url, {
      '': 'up',
      'Cloud Storage @ us-central1, northamerica-northeast2, eu': 'up',
      '@ us-central-1': says('no region "us-central-1". Write it like us-central1'),
      GKE: says('no service "GKE"'),
    });
    page.files = googleCloudFiles(
      googleIncident('SERVICE_OUTAGE', 'Cloud Run', ['europe-west2']),
      googleIncident('SERVICE_DISRUPTION', 'Google Cloud Composer', ['global', 'us-east1']),
    );
    await expectVerdicts(page.url, {
      'Cloud Run @ europe-west2': 'down',
      'Cloud Run': 'degraded',
      'Cloud Run @ asia-east1': 'up',
      'Cloud Storage @ europe-west2': 'up',
      'Cloud Composer @ us-west1': 'degraded',
      'Managed Airflow': 'degraded',
    });
  });

  test.each([
    [1, 'degraded'],
    [37, 'down'],
    [0, 'down'],
  ])('an outage of `global` and %i regions is %s elsewhere', async (length, verdict) => {
    const named = Array.from({ length }, (_, i) => `us-west${i + 1}`);
    const page = await serve(
      googleCloudFiles(googleIncident('SERVICE_OUTAGE', 'Cloud Run', ['global', ...named])),
    );
    await expectVerdicts(page.url, {
      'Cloud Run @ us-west1': 'down',
      'Cloud Run @ europe-west1': verdict,
    });
  });

  test('Workspace has products and no regions', async () => {
    const page = await serve(workspaceFiles(), '/appsstatus/dashboard/incidents');
    await expectVerdicts(page.url, { '': 'up', Gmail: 'up', '@ eu': says('has no regions') });
    page.files = workspaceFiles(googleIncident('SERVICE_OUTAGE', 'Google Drive'));
    await expectVerdicts(page.url, { '': 'down', Drive: 'down', Gmail: 'up' });
    expect(sentenceOf(await read(page.url))).toBe(
      `Google Workspace reports: Slow requests, ${SINCE}`,
    );
  });
});

describe('Azure', () => {
  const FEED = '/en-us/status/feed/';
  const storage = azureItem(
    'Active - Slow storage',
    ...['Storage Accounts', 'Azure Kubernetes Service (AKS)', 'Azure IoT Central'],
    ...['South Central US', 'Public Non-Regional'],
  );

  test('an item is a degradation of the services and regions among its categories', async () => {
    const page = await serve(azureFiles());
    await expectVerdicts(page.url, {
      '': 'up',
      'Storage @ West Europe': 'up',
      '@ us-east-1': says('Write it like West Europe'),
      'West Europe': says('Write it under `vendorRegions`'),
    });
    page.files = azureFiles(storage, azureItem('Key Vault - East US 2 - Mitigated'));
    await expectVerdicts(page.url, {
      '': 'degraded',
      'AKS @ southcentralus': 'degraded',
      'IoT Central': 'degraded',
      'Storage @ Central US': 'up',
      'Key Vault': 'up',
    });
    expect(sentenceOf(await read(page.url))).toBe(
      `Azure reports: Active - Slow storage (South Central US), ${SINCE}`,
    );
    page.files = azureFiles(azureItem('Something is wrong'));
    await expectVerdicts(page.url, { 'Key Vault @ West Europe': 'degraded' });
  });

  test('a feed that was cut off is not taken for an empty one', async () => {
    const whole = azureFiles(storage)[FEED];
    const { url } = await serve({ [FEED]: whole.slice(0, whole.indexOf('<item>')) });
    expect((await read(url)).outcome).toBe('abstain');
  });
});

test('Slack is down for an outage, degraded for an incident, and up for the rest', async () => {
  const page = await serve(slackFiles());
  await expectVerdicts(page.url, { '': 'up', Huddles: 'up', Mesaging: says('these: Messaging') });
  page.files = slackFiles(
    slackIncident('outage', ['Messaging']),
    slackIncident('incident', ['Login/SSO', 'A new feature']),
    slackIncident('notice', ['Search']),
    slackIncident('outage', ['Files'], 'scheduled'),
  );
  await expectVerdicts(page.url, {
    '': 'down',
    Messaging: 'down',
    SSO: 'degraded',
    'A new feature': 'degraded',
    'Search, Files': 'up',
  });
  expect(sentenceOf(await read(page.url))).toBe(`Slack reports: Slow requests, ${SINCE}`);
});

describe('Heroku', () => {
  test('its own page gives each system a colour, and each incident its regions', async () => {
    const page = await serve(herokuFiles('green'));
    expect(sentenceOf(await read(page.url))).toBe('Heroku reports no problem');
    page.files = herokuFiles('red', herokuIncident('Apps', 'red', ['EMEA']));
    await expectVerdicts(page.url, { '': 'down', 'Apps @ EU': 'down', '@ NA': 'up', Data: 'up' });
    page.files = herokuFiles('green', herokuIncident('Apps', 'red', ['EMEA']));
    await expectVerdicts(page.url, { Apps: 'degraded' });
    page.files = herokuFiles('red');
    await expectVerdicts(page.url, { 'Apps @ NA': 'down' });
    page.files = herokuFiles('blue');
    expect(sentenceOf(await read(page.url))).toMatch(/^Heroku reports maintenance/);
  });

  test("Salesforce Trust counts only the open impacts on Heroku's instances", async () => {
    const page = await serve(trustFiles(), '/products/Heroku');
    await expectVerdicts(page.url, { '': 'up' });
    page.files = trustFiles(
      trustIncident('major', 'HerokuData', 'HEROKUDUBLIN'),
      trustIncident('minor', 'CLI', 'HEROKUVIRGINIA'),
    );
    await expectVerdicts(page.url, {
      '': 'down',
      'Data @ Dublin': 'down',
      'Data @ NA': 'up',
      'Tools @ US': 'degraded',
      Apps: 'up',
    });
  });
});
