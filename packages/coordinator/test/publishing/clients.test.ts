/**
 * Five clients share a host, and each has a marker in every name, address and text. Whatever fails, no marker reaches
 * another client. Each medium must also hold the client's own marker, or its reader would be blind.
 */
// @module-tag scenario
// @module-tag soak
import {
  formatTimestamp,
  type IncidentResource,
  type NamedSlaResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import { spawnSync } from 'node:child_process';
import { afterAll, expect, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { openSecretBox } from '../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../src/platform/store/database.ts';
import { openPageUpdates } from '../support/page-updates.ts';
import type { List } from '../support/api-client.ts';
import {
  EVERYTHING,
  describeAnnex,
  describePart,
  habits,
  isMoving,
  isShared,
  type Client,
  type Habits,
} from '../support/client-habits.ts';
import { failAt } from '../support/fail-at.ts';
import { THREE, testNetwork } from '../support/network.ts';
import { readEvidence, readPdf, readWholeMail } from '../support/read-published.ts';
import { startSmtp } from '../support/smtp.ts';
import { visitorOf } from '../support/visitor.ts';

const smtp = await startSmtp();
afterAll(smtp.close);
const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);
const token = await network.token();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
const news = openPageUpdates({
  database,
  secretBox: await openSecretBox(network.config.secretKeyFile),
  clock: () => Date.now() + 1,
  log: network.log(),
  publicUrl: api.url,
  subscriberNetworks: [],
  settleMs: 0,
});
await write('POST', '/v1/channels', smtp.channel);
await write('PUT', '/v1/operator', { name: 'Northwind Web' });

const ANIMALS = ['aardvark', 'bandicoot', 'capybara', 'dormouse', 'pangolin'];
const SHARED_ADDRESS = '192.0.2.7';
const SHARED_REASON = 'A new rack for all';

const now = () => formatTimestamp(Date.now());

async function addClient(client: Client, host: string): Promise<void> {
  const { marker, neighbour } = client;
  const selector =
    client.selectsBy === 'group' ? { groups: [`Group ${marker}`] } : { labels: { client: marker } };
  const named = (part: string) => describePart(marker, part);
  const needed = {
    nothing: null,
    'the host': host,
    'a neighbour': neighbour && `${neighbour}-site`,
  }[client.dependsOn];
  for (const part of ['site', 'shop']) {
    const url = `https://${marker}.example/${marker}-${part}`;
    await network.watch(`${marker}-${part}`, {
      ...named(part),
      url,
      ...(needed && { dependsOn: [needed] }),
    });
  }
  if (isMoving(client)) await network.watch(client.annexId, describeAnnex(client, marker));
  if (client.composite !== 'none') {
    const members = [`${marker}-shop`, isShared(client) ? `${neighbour}-site` : host];
    await write('PUT', `/v1/monitors/${marker}-whole`, {
      ...named('whole'),
      type: 'composite',
      members,
      downWhen: 1,
    });
  }
  await write('POST', '/v1/status-pages', {
    id: marker,
    title: `${marker} Ltd`,
    footer: `Ask ${marker}.`,
    groups: [{ name: `Sites of ${marker}`, select: selector }],
    evidence: true,
    showBlips: true,
    updates: { channel: 'mail' },
  });
  const subscribers = [{ email: `fan@${marker}.example` }];
  await write('POST', `/v1/status-pages/${marker}/subscribers`, { subscribers, confirmed: true });
  await write('POST', '/v1/slas', {
    id: marker,
    name: `SLA of ${marker}`,
    selector,
    credits: [{ below: 99.9, credit: 10 }],
  });
}

/** Each of the two clients explains the outage of the site while it is theirs. */
async function moveAnnexes(clients: readonly Client[], when: Habits['annex']): Promise<void> {
  for (const client of clients.filter((one) => isMoving(one) && one.annex === when)) {
    const { annexId, neighbour } = client;
    const { spec } = await api.monitor(annexId);
    await write('PUT', `/v1/monitors/${annexId}`, {
      ...spec,
      ...describeAnnex(client, neighbour!),
    });
    if (when === 'moves after its outage') continue;
    const { id: incident } = await api.incidentOf(annexId, 'open');
    await write('POST', '/v1/status-updates', {
      incident,
      text: `Now ${neighbour} has the annex.`,
    });
  }
}

/** One window for everybody, whose id names them all. It ends early. */
async function maintainAll(clients: readonly Client[]): Promise<void> {
  const id = clients.map(({ marker }) => marker).join('-');
  await write('POST', '/v1/maintenance', {
    id,
    selector: { groups: clients.map(({ marker }) => `Group ${marker}`) },
    from: now(),
    until: formatTimestamp(Date.now() + 3_600_000),
    reason: SHARED_REASON,
  });
  await network.fastForward(1_000);
  await write('POST', `/v1/maintenance/${id}/end`);
}

/** The host fails, and every client explains it in their own words. Then the rest of their habits. */
async function liveThrough(clients: readonly Client[], host: string): Promise<void> {
  const listShops = (how: Habits['shop']) =>
    clients.filter(({ shop }) => shop === how).map(({ marker }) => `${marker}-shop`);
  const failing = [
    ...clients.map(({ marker }) => `${marker}-site`),
    ...listShops('fails with the host'),
    ...clients.filter(isMoving).map(({ annexId }) => annexId),
  ];
  for (const id of listShops('has a gap'))
    await write('POST', '/v1/bulk', { action: 'pause', ids: [id] });
  await network.trigger(host, failAt(SHARED_ADDRESS));
  for (const id of failing) await network.trigger(id, failAt(SHARED_ADDRESS));
  for (const [i, id] of listShops('fails alone').entries())
    await network.trigger(id, failAt(`198.51.100.${i + 1}`));
  const { id: ofHost } = await api.incidentOf(host, 'open');
  await until('the outages to be one group', async () => {
    const sameGroup = 'group_id = (select group_id from incident_group_member where incident = $1)';
    return (await sql.count('incident_group_member', sameGroup, [ofHost])) > failing.length;
  });
  await write('POST', '/v1/status-updates', { incident: ofHost, text: 'The host has lost power.' });
  const outages = new Map<string, string>();
  for (const { marker, declares } of clients) {
    const { id: incident } = await api.incidentOf(`${marker}-site`, 'open');
    outages.set(marker, incident);
    await write('POST', '/v1/status-updates', {
      incident,
      phase: 'identified',
      text: `Sorry, customers of ${marker}.`,
    });
    if (declares === 'nothing') continue;
    await write('POST', '/v1/declared-incidents', {
      page: marker,
      title: `Trouble at ${marker}`,
      impact: 'down',
      incidents: [
        {
          'its outage': incident,
          'the host': ofHost,
          'the first outage': [...outages.values()][0],
        }[declares],
      ],
      phase: 'identified',
      text: `The server of ${marker} is off.`,
    });
  }
  for (const { marker, annexId } of clients.filter(isMoving)) {
    const { id: incident } = await api.incidentOf(annexId, 'open');
    await write('POST', '/v1/status-updates', { incident, text: `The annex of ${marker} is off.` });
  }
  for (const { marker } of clients.filter(isShared))
    await api.incidentOf(`${marker}-whole`, 'open');
  await network.fastForward(2_000);
  await news.run();
  await moveAnnexes(clients, 'moves during its outage');
  await network.trigger([host, ...failing, ...listShops('fails alone')], 'up');
  await moveAnnexes(clients, 'moves after its outage');
  await maintainAll(clients);
  for (const { marker, correction, hasMaintenance } of clients) {
    if (correction !== null)
      await write('POST', `/v1/incidents/${outages.get(marker)}/corrections`, {
        kind: correction,
        reason: `A test by ${marker}`,
      });
    if (!hasMaintenance) continue;
    const until = formatTimestamp(Date.now() + 3_600_000);
    await write('POST', '/v1/maintenance', {
      id: `${marker}-work`,
      selector: { groups: [`Group ${marker}`] },
      from: now(),
      until,
      reason: `New disks for ${marker}`,
    });
  }
  await network.fastForward(2_000);
  await news.run();
}

/** Waits for the period to settle, and for the witnesses. */
const download = (path: string, body?: object): Promise<Buffer> =>
  network.fastForwardUntil(path, async () => {
    const response = await fetch(api.url + path, {
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    const bytes = Buffer.from(await response.arrayBuffer());
    return response.status === 200 && bytes;
  });

const readText = async (path: string, body?: object) => (await download(path, body)).toString();

/** Those of the files that are there. */
async function readOffered(paths: readonly string[]): Promise<string> {
  const texts: string[] = [];
  for (const path of paths)
    if ((await api.call('GET', path)).status !== 404) texts.push(await readText(path));
  return texts.join('\n');
}

const mailsTo = (address: string) =>
  smtp.mails.filter(({ to }) => to.includes(address)).map(({ text }) => readWholeMail(text));

/** All that the client gets, by medium. */
async function readAll({ marker }: Client, period: { from: string; to: string }) {
  const readFiles = async (paths: readonly string[]) => {
    const texts: string[] = [];
    for (const path of paths) texts.push(await readText(`/status/${marker}/${path}`));
    return texts.join('\n');
  };
  const choice = { group: `Group ${marker}`, ...period };
  const { id: link } = JSON.parse(await readText('/v1/report-links', choice)) as { id: string };
  await download('/v1/report-emails', {
    ...choice,
    email: { channel: 'mail', to: [`boss@${marker}.example`] },
  });
  const [mail] = mailsTo(`boss@${marker}.example`);
  const report = readPdf(mail!.pdfs[0]!);
  const { monitors } = await api.get<NamedSlaResource>(`/v1/slas/${marker}`);
  const incidents = (await api.get<List<IncidentResource>>('/v1/incidents?limit=100')).data.filter(
    ({ monitor }) => monitor.startsWith(marker),
  );
  const signed: string[] = [];
  for (const { id } of incidents) {
    const { status } = await api.call('PUT', `/v1/incidents/${id}/proof-link`);
    if (status !== 409) signed.push(await readText(`/proof/${id}/evidence`));
  }
  const site = incidents.find(({ monitor }) => monitor === `${marker}-site`)!;
  const proof = readPdf(await download(`/v1/incidents/${site.id}/evidence?format=pdf`));
  const pages = await readFiles(['', 'history.html', 'about.html', 'proof.json']);
  const linked = new Set(pages.match(/incidents\/[\w-]+\.html/g));
  const offered = await readOffered([
    ...(await api.get<List<IncidentResource>>('/v1/incidents?limit=100')).data.map(
      ({ id }) => `/status/${marker}/evidence/${id}.json`,
    ),
    ...monitors.map((id) => `/report/${link}/files/${id}`),
  ]);
  return {
    'signed files of the page and the link': readEvidence(offered),
    'status page': pages,
    'incident pages': await readFiles([...linked]),
    feeds: await readFiles([
      'feed.atom',
      'feed.rss',
      'calendar.ics',
      'api/v2/summary.json',
      'api/v2/incidents.json',
    ]),
    'subscriber mail': mailsTo(`fan@${marker}.example`)
      .map(({ text }) => text)
      .join('\n'),
    'monitors of the monthly report': monitors.join(),
    'report page': await readText(`/report/${link}`),
    'report mail': mail!.text,
    'report PDF': report.text,
    'evidence in the report': report.evidence,
    'incident PDF': proof.text,
    evidence: readEvidence(signed.join('\n')) + proof.evidence,
  };
}

const NAME_THE_SENDER = [
  'status page',
  'subscriber mail',
  'report page',
  'report mail',
  'report PDF',
  'incident PDF',
] as const;

test("no client's marker reaches another", { timeout: 1_800_000 }, async ({ skip }) => {
  skip(spawnSync('pdftotext', ['-v']).error !== undefined, 'needs poppler-utils');
  let run = 0;
  const holds = fc.property(fc.array(habits, { minLength: 5, maxLength: 5 }), async (all) => {
    run += 1;
    const [host, markers] = [`host-${run}`, ANIMALS.map((animal) => `${animal}${run}x`)];
    const clients = all.map((one, i) => ({
      ...one,
      marker: markers[i]!,
      neighbour: markers[i - 1] ?? null,
      annexId: `annex-${run}-${i}`,
    }));
    await network.watch(host, { alerts: [] });
    for (const client of clients) await addClient(client, host);
    const from = now();
    await network.fastForward(1_000);
    await liveThrough(clients, host);
    const period = { from, to: now() };
    await until('mail to all subscribers', () =>
      markers.every((marker) => mailsTo(`fan@${marker}.example`).length > 0),
    );

    const faults: string[] = [];
    for (const client of clients) {
      const media = await readAll(client, period);
      for (const [medium, text] of Object.entries(media)) {
        if (!text.includes(client.marker))
          faults.push(`${medium} of ${client.marker} lacks their own marker`);
        for (const animal of ANIMALS.filter((one) => !client.marker.startsWith(one))) {
          const leak = new RegExp(`.{0,40}${animal}.{0,20}`, 'i').exec(text)?.[0];
          if (leak !== undefined) faults.push(`${medium} of ${client.marker} has: ${leak}`);
        }
      }
      for (const medium of NAME_THE_SENDER)
        if (!media[medium].includes('Northwind Web'))
          faults.push(`${medium} of ${client.marker} lacks the sender`);
      if (media['evidence in the report'].includes(SHARED_REASON))
        faults.push(`the report of ${client.marker} has the reason of the shared window`);
      const kept = [
        ...(isMoving(client) ? [`The annex of ${client.marker} is off.`] : []),
        ...clients
          .filter(
            (one) => one.neighbour === client.marker && one.annex === 'moves during its outage',
          )
          .map(() => `Now ${client.marker} has the annex.`),
      ];
      for (const text of kept.filter((one) => !media['incident pages'].includes(one)))
        faults.push(`the page of ${client.marker} lacks: ${text}`);
      // What the operator posts on the host is for everybody.
      if (client.declares === 'nothing' && !media['incident pages'].includes('lost power'))
        faults.push(`the page of ${client.marker} lacks the update on the host`);
    }
    expect(faults).toEqual([]);
  });
  await fc.assert(holds, {
    examples: [[EVERYTHING]],
    // The example counts as a run.
    numRuns: isLongRun ? 12 : 1,
    endOnFailure: true,
  });
});
