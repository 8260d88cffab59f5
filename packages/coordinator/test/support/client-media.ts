/** Reads all that a client receives: what it can fetch, what is sent to it, and what is signed for it. */
import { pagePath, type IncidentResource, type StatusPage } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect } from 'vitest';
import { openSecretBox } from '../../src/platform/runtime/secret-box.ts';
import { openDatabase } from '../../src/platform/store/database.ts';
import { loadSite, type LoadDeps } from '../../src/publishing/status-pages/load.ts';
import { MailQueue } from '../../src/recipients/channels/mail/queue.ts';
import type { List } from './api-client.ts';
import type { TestNetwork } from './network.ts';
import { openPageUpdates } from './page-updates.ts';
import { readEvidence, readPdf, readWholeMail } from './read-published.ts';
import { startReceiver } from './receiver.ts';
import { startSmtp } from './smtp.ts';
import { visitorOf } from './visitor.ts';

/** By medium. */
export type Texts = Record<string, string>;

/** The query of a report. */
export type Choice = Readonly<Record<string, string>>;

export type ClientMedia = Awaited<ReturnType<typeof openClientMedia>>;

/** Call at the top level of a test file, on a network that moves its clock and has a log. */
export async function openClientMedia(network: TestNetwork) {
  const { api, sql, config } = network;
  const [smtp, receiver] = [await startSmtp(), await startReceiver()];
  const database = await openDatabase({ url: config.databaseUrl });
  await visitorOf(network).write('POST', '/v1/channels', smtp.channel);
  const token = await network.token();
  const newsDeps = {
    database,
    secretBox: await openSecretBox(config.secretKeyFile),
    clock: () => Date.now() + 1,
    log: network.log(),
    publicUrl: api.url,
    subscriberNetworks: [],
    settleMs: 0,
  };
  const queue = new MailQueue(newsDeps);
  const news = openPageUpdates(newsDeps, queue);
  afterAll(async () => {
    await queue.stop();
    await Promise.all([smtp.close(), receiver.close(), database.close()]);
  });

  /** Waits for the period to settle, and for the witnesses. Null if there is nothing to get. */
  async function download(path: string, body?: object): Promise<Buffer | null> {
    const { bytes } = await network.fastForwardUntil(path, async () => {
      const response = await fetch(api.url + path, {
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        ...(body && { method: 'POST', body: JSON.stringify(body) }),
      });
      const content = Buffer.from(await response.arrayBuffer());
      if (response.ok) return { bytes: content };
      if (/evidence\.pending|being signed|too recent/.test(content.toString())) return false;
      expect([404, 409], `${path}: ${content.toString()}`).toContain(response.status);
      return { bytes: null };
    });
    return bytes;
  }

  const readText = async (path: string, body?: object): Promise<string> =>
    (await download(path, body))?.toString() ?? '';

  /** What a status page serves, as of `nowMs`. */
  async function readPage(id: string, nowMs: number): Promise<Texts> {
    const page = await api.get<StatusPage>(`/v1/status-pages/${id}`);
    const deps = {
      database,
      clock: () => nowMs,
      // No page waits for witnesses, whose timing would change its bytes.
      keyRings: { members: [], current: { ring: { document: { policy: { witness: null } } } } },
      settings: { publicUrl: api.url },
    };
    const site = await loadSite(page, `${api.url}/status/${id}/`, deps as unknown as LoadDeps);
    const files: Texts = {};
    for (const [path, render] of site)
      if (/^(index|history|feed|calendar|incidents|badges|api)/.test(path))
        files[path] = String(await render());
    return files;
  }

  async function readPreview(choice: Choice): Promise<string> {
    const text = await readText(`/v1/reports/preview?${new URLSearchParams(choice).toString()}`);
    return text.includes('Nothing was measured') ? '' : text;
  }

  /** Delivers all that is due to channels and subscribers. */
  async function deliver(): Promise<void> {
    await network.stored();
    await news.sendDue();
    await until('an empty outbox', async () => !(await sql.count('outbox_turn')));
  }

  const listMail = (address: string) =>
    smtp.mails.filter(({ to }) => to.includes(address)).map(({ text }) => readWholeMail(text));

  const readChannel = (client: string, isSettling: boolean): string =>
    receiver
      .of(`/hook/${client}`)
      .filter(({ body }) => (body['type'] === 'monitor.settled') === isSettling)
      .map(({ body }) => JSON.stringify(body))
      .join('\n');

  /** The end of flapping comes with time, and so at any later step. */
  const readLate = (client: string): Texts => ({ 'end of flapping': readChannel(client, true) });

  const readSent = (client: string): Texts => ({
    channel: readChannel(client, false),
    'subscriber mail': listMail(`fan@${client}.example`)
      .map(({ text }) => text)
      .join('\n'),
  });

  /** Signs the report, and returns the path of its link. Null if nothing was measured. */
  async function share(choice: Choice): Promise<string | null> {
    const text = await readText('/v1/report-links', choice);
    return text === '' ? null : `/report/${(JSON.parse(text) as { id: string }).id}`;
  }

  /** Mails the report, and reads the mail with its PDF and the signed files in that. */
  async function readMailedReport(client: string, choice: Choice): Promise<Texts> {
    const to = `boss@${client}.example`;
    const email = { channel: smtp.channel.id, to: [to] };
    if ((await download('/v1/report-emails', { ...choice, email })) === null) return {};
    const mail = listMail(to).at(-1)!;
    const { text, evidence } = readPdf(mail.pdfs[0]!);
    return { 'report mail': mail.text, 'report PDF': text, 'signed report': evidence };
  }

  /** The signed files that a page and a link offer for any of these monitors. */
  async function readOffered(page: string | null, link: string | null, ids: readonly string[]) {
    const paths = link === null ? [] : ids.map((id) => `${link}/files/${id}`);
    const home = page && pagePath(await api.get<StatusPage>(`/v1/status-pages/${page}`));
    for (const id of home === null ? [] : ids) {
      const { data } = await api.get<List<IncidentResource>>(`/v1/incidents?monitor=${id}`);
      paths.push(...data.map((incident) => `${home}evidence/${incident.id}.json`));
    }
    const texts: string[] = [];
    for (const path of paths) texts.push(readEvidence(await readText(path)));
    return texts.join('');
  }

  return {
    mailer: smtp.channel.id,
    hookUrl: receiver.url,
    readText,
    readPage,
    readPreview,
    deliver,
    readSent,
    readLate,
    share,
    readMailedReport,
    readOffered,
  };
}
