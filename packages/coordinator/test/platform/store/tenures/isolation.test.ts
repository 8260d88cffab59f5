/**
 * Nothing that is done to one client changes a byte that another receives, except a site that is handed to it, from that
 * moment on. The clients share a host, and each has a marker in every text that is written for it.
 */
// @module-tag scenario
import { formatTimestamp, type NamedSlaResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import * as fc from 'fast-check';
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { isLongRun } from '../../../../../../test/support/long-run.ts';
import { AgencyDesk, shapes, type Client, type Shape } from '../../../support/client-actions.ts';
import { openClientMedia, type Texts } from '../../../support/client-media.ts';
import { THREE, testNetwork } from '../../../support/network.ts';

const network = await testNetwork(THREE, { movesClock: true, hasLog: true });
await network.start();
const media = await openClientMedia(network);

const ACTIONS = [
  'the host fails',
  'a site fails',
  'add a site',
  'rename a site',
  'delete a site',
  'hand a site on',
  'take a site that was left',
  'rename',
  'delete a part',
  'delete its parts',
  'delete its parts and sites',
  'remove',
  'remove with its sites',
  'arrive',
] as const;

/** The numbers choose among what exists at that time. */
type Step = readonly [action: (typeof ACTIONS)[number], who: number, other: number];

const pick = <T>(all: readonly T[], n: number): T | undefined => all[n % all.length];

class Agency {
  readonly #name: string;
  readonly #desk: AgencyDesk;
  readonly #shapes: readonly Shape[];
  readonly #fromMs = Date.now();
  /** Figures are compared up to this time. */
  #horizonMs = 0;
  #clients: Client[] = [];
  /** Also those who have gone, whose inboxes and links are still read. */
  readonly #received = new Map<Client, Texts | null>();
  readonly #links = new Map<Client, string | null>();
  /** The sites of removed clients. */
  readonly #leftSites: string[] = [];

  constructor(name: string, drawn: readonly Shape[]) {
    this.#name = name;
    this.#desk = new AgencyDesk(network, media, name);
    this.#shapes = drawn;
  }

  async open(): Promise<void> {
    for (const shape of this.#shapes) await this.#arrive(shape);
    await this.#failHost();
    for (const client of this.#clients)
      this.#links.set(client, await media.share(this.#choose(client)));
    await this.#compare('the host fails', this.#clients);
  }

  async take(step: Step): Promise<void> {
    await this.#compare(step[0], await this.#act(step));
  }

  /** PDFs and signed files are costly, so they are read once, for the whole time. */
  async close(): Promise<void> {
    const { known } = this;
    await network.fastForward(1_000);
    this.#horizonMs = Date.now();
    for (const client of this.#clients) {
      const page = client.parts.includes('status-pages') ? client.id : null;
      const texts = {
        ...(await media.readMailedReport(client.id, this.#choose(client))),
        'signed files': await media.readOffered(page, this.#links.get(client) ?? null, known),
      };
      this.#expectOwn(client, texts, 'in the end');
      if (!this.#links.get(client)) continue;
      for (const medium of ['report PDF', 'signed report', 'signed files'])
        expect((texts as Texts)[medium], `${medium} of ${client.id}`).toMatch(/-site\d+x/);
    }
    for (const client of this.#clients) await this.#desk.dismantle(client);
  }

  get known(): string[] {
    return [...new Set([...this.#received.keys()].flatMap(({ known }) => [...known]))];
  }

  #choose(client: Client, fromMs = this.#fromMs, toMs = this.#horizonMs) {
    const period = { from: formatTimestamp(fromMs), to: formatTimestamp(toMs) };
    return { ...this.#desk.subjectOf(client), ...period };
  }

  async #arrive(shape: Shape): Promise<void> {
    const fromMs = Date.now();
    const client = await this.#desk.arrive(shape);
    this.#clients.push(client);
    this.#received.set(client, null);
    if (shape.sites !== 'had no group') return;
    const past = `Long ago, says ${client.id}`;
    const report = await media.readPreview(this.#choose(client, fromMs, Date.now()));
    const { 'feed.atom': feed } = await media.readPage(client.id, Date.now());
    expect(feed, 'the feed after a first group').toContain(past);
    expect(report, 'the report after a first group').toContain(past);
  }

  async #failHost(): Promise<void> {
    const served = this.#clients.filter(({ sites }) => sites.length > 0);
    if (served.length === 0) return;
    await this.#desk.runOutage(
      served.flatMap(({ sites }) => sites),
      served,
    );
    await this.#desk.runMaintenance(served);
    this.#horizonMs = Date.now();
    await network.fastForward(4_000);
  }

  /** Returns the clients to whom it is done. */
  async #act([action, who, other]: Step): Promise<readonly Client[]> {
    const [desk, client] = [this.#desk, pick(this.#clients, who)];
    if (action === 'arrive' || client === undefined) {
      await this.#arrive(pick(this.#shapes, other)!);
      return [];
    }
    const [site, others] = [pick(client.sites, other), this.#clients.filter((c) => c !== client)];
    switch (action) {
      case 'the host fails':
        await this.#failHost();
        return this.#clients;
      case 'hand a site on': {
        const next = pick(others, other);
        if (site === undefined || next === undefined) return [];
        await this.#handOver(site, client, next);
        return [client, next];
      }
      case 'take a site that was left':
        for (const left of this.#leftSites.splice(0, 1)) await this.#handOver(left, null, client);
        break;
      case 'a site fails':
        if (site !== undefined) await desk.runOutage([site], [client]);
        break;
      case 'rename a site':
        if (site !== undefined) await desk.renameSite(client, site);
        break;
      case 'delete a site':
        if (site !== undefined) await desk.deleteSite(client, site);
        break;
      case 'add a site':
        await desk.addSite(client);
        break;
      case 'rename':
        await desk.rename(client);
        break;
      case 'delete a part':
        await desk.deleteParts(client, [pick(client.parts, other) ?? []].flat());
        break;
      case 'delete its parts':
        await desk.deleteParts(client, client.parts);
        break;
      case 'delete its parts and sites':
        await desk.dismantle(client);
        this.#clients = others;
        break;
      case 'remove':
      case 'remove with its sites':
        await this.#remove(client, action === 'remove with its sites');
        this.#clients = others;
    }
    return [client];
  }

  async #handOver(site: string, from: Client | null, to: Client): Promise<void> {
    const isNew = !to.known.has(site);
    await this.#desk.handOver(site, from, to);
    if (!isNew || !to.parts.includes('status-pages')) return;
    const files = await media.readPage(to.id, this.#horizonMs);
    expect(files[`badges/${site}/uptime.json`], `the badge of ${site}`).not.toContain('%');
    expect(files['feed.atom'], `the feed of ${to.id}`).not.toContain(site);
  }

  async #remove(client: Client, withSites: boolean): Promise<void> {
    const { id, parts } = client;
    this.#leftSites.push(...(await this.#desk.remove(client, withSites)));
    const paths = [...parts.map((part) => `/v1/${part}/${id}`), this.#links.get(client) ?? []];
    for (const path of paths.flat())
      expect((await network.api.call('GET', path)).status, `${path} after the removal`).toBe(404);
  }

  async #read(client: Client): Promise<Texts> {
    const { id, parts, group } = client;
    const link = this.#links.get(client);
    const texts = {
      ...media.readSent(id),
      ...(link && { link: await media.readText(link) }),
      ...(parts.includes('status-pages') && (await media.readPage(id, this.#horizonMs))),
    };
    if (!this.#clients.includes(client)) return texts;
    const report = (await media.readPreview(this.#choose(client))).replaceAll(group, 'GROUP');
    if (!parts.includes('slas')) return { ...texts, report };
    const { monitors } = await network.api.get<NamedSlaResource>(`/v1/slas/${id}`);
    return { ...texts, report, covered: monitors.join() };
  }

  #expectOwn({ id, known }: Client, texts: Texts, when: string): void {
    const marker = new RegExp(`${this.#name}-(client|site)\\d+x`, 'g');
    for (const [medium, text] of Object.entries(texts)) {
      const foreign = [...new Set(text.match(marker))].filter((m) => m !== id && !known.has(m));
      expect(foreign, `${medium} of ${id} ${when}`).toEqual([]);
    }
  }

  async #compare(action: Step[0], concerned: readonly Client[]): Promise<void> {
    await media.deliver();
    for (const [client, before] of this.#received) {
      const [texts, when] = [await this.#read(client), `after "${action}"`];
      this.#received.set(client, texts);
      this.#expectOwn(client, { ...texts, ...media.readLate(client.id) }, when);
      if (before === null) this.#expectRead(client, texts);
      else if (!concerned.includes(client))
        expect(texts, `what ${client.id} gets ${when}`).toEqual(before);
      else if (texts.report !== undefined && KEEP_THE_PAST.includes(action))
        expect(texts.report, `the report of ${client.id} ${when}`).toBe(before.report);
    }
  }

  /** A reader that gets nothing would prove nothing. */
  #expectRead(client: Client, texts: Texts): void {
    const { id, parts, sites } = client;
    if (!this.#links.has(client) || sites.length === 0) return;
    for (const medium of ['feed.atom', 'subscriber mail', 'report', 'link'])
      expect(texts[medium], `${medium} of ${id}`).toContain(`Sorry, says ${id}`);
    if (parts.includes('channels')) expect(texts.channel, `channel of ${id}`).toContain(sites[0]);
  }
}

/** These leave the report of the time before as it was, also for the clients to whom they are done. */
const KEEP_THE_PAST: readonly Step[0][] = [
  'a site fails',
  'add a site',
  'delete a site',
  'hand a site on',
  'take a site that was left',
  'rename',
];

let runs = 0;

async function live(drawn: readonly Shape[], steps: readonly Step[]): Promise<void> {
  const agency = new Agency(`run${(runs += 1)}`, drawn);
  await agency.open();
  for (const step of steps) await agency.take(step);
  await agency.close();
}

const USUAL: Shape = { record: 'implied', has: 'everything', rows: 'its group', sites: 'new' };

const KNOWN: Record<string, [Shape[], Step[]]> = {
  'a site leaves a hand-picked list, and its client is removed': [
    [{ ...USUAL, rows: 'a list' }, USUAL],
    [
      ['hand a site on', 0, 0],
      ['a site fails', 1, 2],
      ['remove', 0, 0],
      ['take a site that was left', 0, 0],
      ['a site fails', 0, 3],
    ],
  ],
  'clients with only a page share a maintenance window': [
    [
      { ...USUAL, has: 'only a page' },
      { ...USUAL, has: 'only a page' },
    ],
    [],
  ],
  'a site gets its first group': [
    [{ ...USUAL, sites: 'had no group' }, USUAL],
    [
      ['delete a site', 0, 1],
      ['rename', 0, 0],
      ['rename', 1, 0],
      ['hand a site on', 0, 0],
      ['hand a site on', 1, 2],
    ],
  ],
  'a client without monitors is removed, and its name is used again': [
    [{ ...USUAL, sites: 'none' }, USUAL],
    [
      ['remove', 0, 0],
      ['arrive', 0, 1],
      ['delete its parts and sites', 0, 0],
      ['arrive', 0, 1],
    ],
  ],
  'declared clients select everything': [
    [
      { ...USUAL, record: 'with a group', rows: 'a list' },
      { ...USUAL, record: 'without a group', sites: 'had no group' },
    ],
    [
      ['hand a site on', 0, 0],
      ['a site fails', 1, 2],
      ['rename', 0, 0],
      ['hand a site on', 1, 0],
      ['remove with its sites', 1, 0],
    ],
  ],
  'sites join a client that has no part left': [
    [USUAL, USUAL],
    [
      ['delete its parts', 1, 0],
      ['hand a site on', 0, 1],
      ['add a site', 1, 0],
      ['the host fails', 0, 0],
    ],
  ],
};

const lacksPoppler = spawnSync('pdftotext', ['-v']).error !== undefined;

describe.skipIf(because('poppler-utils is not installed', lacksPoppler))(
  'nothing that is done to one client changes what another receives',
  { timeout: 1_800_000 },
  () => {
    test.each(Object.entries(KNOWN))('%s', (_name, known) => live(...known));

    test('whatever the clients have, and whatever is done', async () => {
      const step = fc.tuple(fc.constantFrom(...ACTIONS), fc.nat(5), fc.nat(5));
      const drawn = fc.array(shapes, { minLength: 3, maxLength: 3 });
      const steps = fc.array(step, { minLength: 8, maxLength: 12 });
      await fc.assert(fc.property(drawn, steps, live), {
        numRuns: isLongRun ? 20 : 1,
        endOnFailure: true,
      });
    });
  },
);
